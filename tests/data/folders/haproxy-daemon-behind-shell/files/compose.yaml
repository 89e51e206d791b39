services:
  lb:
    image: haproxy:3.0
    restart: always
    volumes:
      - ./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro
    command: sh -c "sleep 5; haproxy -f /usr/local/etc/haproxy/haproxy.cfg"
