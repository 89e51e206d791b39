services:
  web:
    image: traefik/whoami:v1.10.1
    restart: always
    deploy:
      replicas: 3
  lb:
    image: haproxy:3.2.6
    restart: always
    volumes: [./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro]
    ports: ["8000:8000"]
