services:
  rabbitmq:
    image: rabbitmq:4.2.1-management
    hostname: ${NODE}
    restart: unless-stopped
    environment:
      RABBITMQ_ERLANG_COOKIE: ${COOKIE}
    volumes:
      - ./rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf:ro
    ports:
      - "4369:4369"
      - "5672:5672"
      - "25672:25672"
    extra_hosts:
      - "mq1:10.20.0.11"
      - "mq2:10.20.0.12"
      - "mq3:10.20.0.13"
