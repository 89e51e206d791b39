services:
  lb1:
    build: ./image
    hostname: lb1
    command: /usr/local/scripts/start.sh
    restart: unless-stopped
    cap_add:
      - NET_ADMIN
    sysctls:
      - net.ipv4.ip_nonlocal_bind=1
    volumes:
      - ./lb1/haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro
      - ./lb1/keepalived.conf:/etc/keepalived/keepalived.conf:ro
      - ./scripts:/usr/local/scripts:ro
    ports:
      - "8404:8404"
    networks:
      shop:
        ipv4_address: 172.28.5.11

  lb2:
    build: ./image
    hostname: lb2
    command: /usr/local/scripts/start.sh
    restart: unless-stopped
    cap_add:
      - NET_ADMIN
    sysctls:
      - net.ipv4.ip_nonlocal_bind=1
    volumes:
      - ./lb2/haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro
      - ./lb2/keepalived.conf:/etc/keepalived/keepalived.conf:ro
      - ./scripts:/usr/local/scripts:ro
    ports:
      - "8405:8404"
    networks:
      shop:
        ipv4_address: 172.28.5.12

  web1:
    image: lab/application:1.0
    restart: unless-stopped
    expose:
      - "9000"
    networks:
      shop:
        ipv4_address: 172.28.5.21

  web2:
    image: lab/application:1.0
    restart: unless-stopped
    expose:
      - "9000"
    networks:
      shop:
        ipv4_address: 172.28.5.22

networks:
  shop:
    driver: bridge
    ipam:
      config:
        - subnet: 172.28.5.0/24
