services:
  mq1:
    image: rabbitmq:4.3.0
    restart: always
    hostname: mq1
    environment: { RABBITMQ_ERLANG_COOKIE: Hq4nVb8sLw2Xc7RkTz5mPd9G }
    volumes: [./rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf:ro]
  mq2:
    image: rabbitmq:4.3.0
    restart: always
    hostname: mq2
    environment: { RABBITMQ_ERLANG_COOKIE: Hq4nVb8sLw2Xc7RkTz5mPd9G }
    volumes: [./rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf:ro]
  mq3:
    image: rabbitmq:4.3.0
    restart: always
    hostname: mq3
    environment: { RABBITMQ_ERLANG_COOKIE: Hq4nVb8sLw2Xc7RkTz5mPd9G }
    volumes: [./rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf:ro]
  lb:
    image: haproxy:3.2.6
    restart: always
    volumes: [./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro]
    ports: ["5672:5672"]
