services:
  api:
    build: ./api
    restart: always
    ports: ["8300:8300"]
  lb:
    image: haproxy:3.2.6
    restart: always
    volumes: [./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro]
    ports: ["80:80"]
