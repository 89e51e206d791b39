services:
  lb:
    image: haproxy:3.2.26
    restart: always
    networks: [front]
    volumes: ["./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro"]
  web:
    image: nginx:1.30.6
    restart: always
    networks: [back]
networks: { front: {}, back: {} }
