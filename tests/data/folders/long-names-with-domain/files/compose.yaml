services:
  mq1:
    image: rabbitmq:4.3.0
    restart: always
    hostname: mq1.shop.internal
    environment: { RABBITMQ_ERLANG_COOKIE: Hq4nVb8sLw2Xc7RkTz5mPd9G, RABBITMQ_USE_LONGNAME: "true" }
    volumes: [./rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf:ro]
