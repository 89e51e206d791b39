services:
  s1: {image: acme/shop:1.4.2, ports: ["${PORT}:80"]}
