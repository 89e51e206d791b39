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
  mq3:
    image: rabbitmq:3.13.7-management
    restart: always
    hostname: mq3
    environment:
      - RABBITMQ_ERLANG_COOKIE
    volumes:
      - ./rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf:ro
