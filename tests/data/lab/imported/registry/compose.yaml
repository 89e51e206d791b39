# Native settings of Consul, and paths of nginx as words.
services:
  kv:
    image: hashicorp/consul:1.8.7
    command: agent -server -bootstrap-expect=1 -client=0.0.0.0
    volumes: [./consul.json:/consul/config/consul.json:ro]
  web: { image: "lab/application:1.0", environment: { WHO: web } }
  gate:
    image: nginx:1.26.3
    ports: ["127.0.0.1:28180:80"]
    volumes: [./nginx.conf:/etc/nginx/nginx.conf:ro]
    depends_on: [kv, web]
