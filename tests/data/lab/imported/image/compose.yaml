# A proxy that runs as it is, because its image has files; replicas; arguments of a build.
services:
  gate:
    build: { context: ./gate, args: { EDITION: spring } }
    ports: ["127.0.0.1:28180:80"]
    depends_on: [web]
  web:
    image: lab/application:1.0
    hostname: shop
    environment: { PRICE: "5$$" }
    read_only: true
    deploy: { replicas: 2 }
