services:
  kv:
    image: hashicorp/consul:1.21.5
    restart: always
    command: agent -server -bootstrap-expect=1
  client:
    image: hashicorp/consul:1.21.5
    restart: always
    command: agent
    volumes: [./client.hcl:/consul/config/client.hcl:ro]
