services:
  mq:
    image: rabbitmq:3.13.7-management
    restart: always
    hostname: mq
    volumes:
      - ./rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf:ro
      - ./definitions.json:/etc/rabbitmq/definitions.json:ro
