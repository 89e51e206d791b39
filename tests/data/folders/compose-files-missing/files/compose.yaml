services:
  s1: {build: ./imag}
  s2: {build: {context: image, dockerfile: Dockerfil}}
  s3: {build: image}
  s4: {image: acme/shop:1.4.2, env_file: shp.env}
  s5: {image: acme/shop:1.4.2, volumes: ["./scrits:/scripts:ro"]}
