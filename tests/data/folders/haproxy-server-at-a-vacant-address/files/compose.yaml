services:
  lb:
    image: haproxy:3.2.9
    restart: unless-stopped
    volumes:
      - ./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro
    networks:
      back:
        ipv4_address: 10.77.0.5
  web1:
    image: registry.example.com/shop/web:2.4.1
    restart: unless-stopped
    networks:
      back:
        ipv4_address: 10.77.0.11
  web2:
    image: registry.example.com/shop/web:2.4.1
    restart: unless-stopped
    networks:
      back:
        ipv4_address: 10.77.0.12
networks:
  back:
    ipam:
      config:
        - subnet: 10.77.0.0/24
          ip_range: 10.77.0.128/25
