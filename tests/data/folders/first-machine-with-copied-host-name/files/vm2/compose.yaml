services:
  broker:
    image: rabbitmq:4.3.0
    restart: always
    hostname: broker2
    environment: { RABBITMQ_ERLANG_COOKIE: Hq4nVb8sLw2Xc7RkTz5mPd9G }
    ports: ["4369:4369", "25672:25672"]
