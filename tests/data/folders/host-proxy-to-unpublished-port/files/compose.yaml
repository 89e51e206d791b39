services:
  web1:
    image: traefik/whoami:v1.10.1
    restart: always
    ports: ["127.0.0.1:8001:80"]
  web2:
    image: traefik/whoami:v1.10.1
    restart: always
  sessions:
    image: memcached:1.6.38
    restart: always
  lb:
    image: haproxy:3.2.6
    restart: always
    volumes: [./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro]
    network_mode: host
