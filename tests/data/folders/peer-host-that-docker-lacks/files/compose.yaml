services:
  mq1:
    image: rabbitmq:3.13.7-management
    restart: always
    hostname: mq1
    environment:
      - RABBITMQ_ERLANG_COOKIE
    volumes:
      - ./rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf:ro
  mq2:
    image: rabbitmq:3.13.7-management
    restart: always
    hostname: mq2
    environment:
      - RABBITMQ_ERLANG_COOKIE
    volumes:
      - ./rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf:ro
  third:
    image: rabbitmq:3.13.7-management
    restart: always
    hostname: mq3.lan
    environment:
      - RABBITMQ_ERLANG_COOKIE
    volumes:
      - ./rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf:ro
