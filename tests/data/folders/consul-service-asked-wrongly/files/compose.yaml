services:
  consul:
    image: hashicorp/consul:1.21.4
    restart: always
    command: agent -server -bootstrap-expect=1 -client=0.0.0.0
    volumes:
      - ./consul/billing.hcl:/consul/config/billing.hcl:ro
  web:
    image: nginx:1.28.0
    restart: always
    depends_on: [consul]
    volumes:
      - ./nginx.conf:/etc/nginx/nginx.conf:ro
