services:
  consul1:
    image: hashicorp/consul:1.18
    restart: unless-stopped
    command: agent
    volumes:
      - ./consul/server1.json:/consul/config/server.json:ro
      - consul1-data:/consul/data
  consul2:
    image: hashicorp/consul:1.18
    restart: unless-stopped
    command: agent
    volumes:
      - ./consul/server2.json:/consul/config/server.json:ro
      - consul2-data:/consul/data
  consul3:
    image: hashicorp/consul:1.18
    restart: unless-stopped
    command: agent
    volumes:
      - ./consul/server3.json:/consul/config/server.json:ro
      - consul3-data:/consul/data
  catalog:
    image: registry.example.com/catalog:3.1
    restart: unless-stopped
    environment:
      CONSUL_HTTP_ADDR: consul1:8500
volumes:
  consul1-data:
  consul2-data:
  consul3-data:
