services:
  dotted:
    image: rabbitmq:3.13.7-management
    restart: always
    hostname: dotted
    environment:
      - RABBITMQ_NODENAME=rabbit@dotted.lan
  invalid:
    image: rabbitmq:3.13.7-management
    restart: always
    hostname: invalid
    environment:
      - RABBITMQ_NODENAME=mq.lan
  lost:
    image: rabbitmq:3.13.7-management
    restart: always
    hostname: lost
    environment:
      - RABBITMQ_NODENAME=rabbit@other
  local:
    image: rabbitmq:3.13.7-management
    restart: always
    hostname: local
    environment:
      - RABBITMQ_NODENAME=rabbit@localhost
  plain:
    image: rabbitmq:3.13.7-management
    restart: always
    hostname: plain
    environment:
      - RABBITMQ_NODENAME=shop
