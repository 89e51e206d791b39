services:
  s1: {image: acme/shop:1.4.2, volumes: ["./a1.conf:/a.conf"]}
  s2: {image: acme/shop:1.4.2, volumes: ["./a2.conf:/a.conf"]}
  s3: {image: acme/shop:1.4.2, volumes: ["./a3.conf:/a.conf"]}
  s4: {image: acme/shop:1.4.2, volumes: ["./data2:/data"]}
