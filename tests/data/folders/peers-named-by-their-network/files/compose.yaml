services:
  mq1:
    image: rabbitmq:3.13.7-management
    restart: always
    hostname: mq1
    environment:
      - RABBITMQ_ERLANG_COOKIE
      - RABBITMQ_USE_LONGNAME=true
      - RABBITMQ_NODENAME=rabbit@mq1.shop_default
    volumes:
      - ./rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf:ro
  mq2:
    image: rabbitmq:3.13.7-management
    restart: always
    hostname: mq2
    environment:
      - RABBITMQ_ERLANG_COOKIE
      - RABBITMQ_USE_LONGNAME=true
      - RABBITMQ_NODENAME=rabbit@mq2.shop_default
    volumes:
      - ./rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf:ro
  mq3:
    image: rabbitmq:3.13.7-management
    restart: always
    hostname: mq3
    environment:
      - RABBITMQ_ERLANG_COOKIE
      - RABBITMQ_USE_LONGNAME=true
      - RABBITMQ_NODENAME=rabbit@mq3.shop_default
    volumes:
      - ./rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf:ro
