services:
  cache:
    image: redis:7.4.6
    restart: always
    ports: ["127.0.0.1:9121:9121"]
