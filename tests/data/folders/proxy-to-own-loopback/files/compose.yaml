services:
  lb:
    image: haproxy:3.2
    ports: ["80:8080"]
    volumes: ["./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro"]
