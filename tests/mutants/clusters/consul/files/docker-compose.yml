services:
  consul1:
    image: hashicorp/consul:1.8.7
    container_name: consul1
    command: agent
    restart: always
    volumes:
    - ./common.json:/consul/config/common.json:ro
    - ./server1.hcl:/consul/config/server.hcl:ro
    - data1:/consul/data
    ports:
    - 127.0.0.1:18500:8500
    networks:
      consul:
        ipv4_address: 192.168.93.11

  consul2:
    image: hashicorp/consul:1.8.7
    container_name: consul2
    command: agent
    restart: always
    volumes:
    - ./common.json:/consul/config/common.json:ro
    - ./server2.hcl:/consul/config/server.hcl:ro
    - data2:/consul/data
    ports:
    - 127.0.0.1:28500:8500
    networks:
      consul:
        ipv4_address: 192.168.93.12

  consul3:
    image: hashicorp/consul:1.8.7
    container_name: consul3
    command: agent
    restart: always
    volumes:
    - ./common.json:/consul/config/common.json:ro
    - ./server3.hcl:/consul/config/server.hcl:ro
    - data3:/consul/data
    ports:
    - 127.0.0.1:38500:8500
    networks:
      consul:
        ipv4_address: 192.168.93.13

networks:
  consul:
    ipam:
      driver: default
      config:
      - subnet: 192.168.93.0/24

volumes:
  data1: {}
  data2: {}
  data3: {}
