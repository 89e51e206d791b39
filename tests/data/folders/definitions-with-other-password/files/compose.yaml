services:
  mq1:
    image: rabbitmq:4.3.0
    restart: always
    hostname: mq1
    environment: { RABBITMQ_ERLANG_COOKIE: Hq4nVb8sLw2Xc7RkTz5mPd9G }
    volumes: [./rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf:ro, ./mq1/definitions.json:/etc/rabbitmq/definitions.json:ro]
  mq2:
    image: rabbitmq:4.3.0
    restart: always
    hostname: mq2
    environment: { RABBITMQ_ERLANG_COOKIE: Hq4nVb8sLw2Xc7RkTz5mPd9G }
    volumes: [./rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf:ro, ./mq2/definitions.json:/etc/rabbitmq/definitions.json:ro]
  mq3:
    image: rabbitmq:4.3.0
    restart: always
    hostname: mq3
    environment: { RABBITMQ_ERLANG_COOKIE: Hq4nVb8sLw2Xc7RkTz5mPd9G }
    volumes: [./rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf:ro, ./mq3/definitions.json:/etc/rabbitmq/definitions.json:ro]
