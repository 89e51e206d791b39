services:
  sessions:
    image: memcached:1.6.38
    restart: always
  lb:
    image: haproxy:3.2.6
    restart: always
    volumes: [./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro]
    ports: ["11211:11211", "3000:3000"]
