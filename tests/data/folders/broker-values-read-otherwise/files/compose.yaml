services:
  mq:
    image: rabbitmq:management
    restart: always
    hostname: mq
    environment:
      - RABBITMQ_ERLANG_COOKIE
    volumes:
      - ./rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf:ro
