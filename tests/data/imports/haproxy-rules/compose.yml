services:
  lb:
    image: haproxy:3.0.11
    ports: ["80:80", "127.0.0.1:8404:8404"]
    volumes: [./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro]
  web1: { image: "registry.example/web:1.4.0", environment: { INSTANCE: web1, MODE: live } }
  web2: { image: "registry.example/web:1.4.0", environment: { INSTANCE: web2, MODE: live } }
  api: { image: "registry.example/api:1.4.0" }
