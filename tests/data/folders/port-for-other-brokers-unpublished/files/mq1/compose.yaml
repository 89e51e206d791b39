services:
  rabbitmq:
    image: rabbitmq:4.2.1-management
    hostname: mq1
    restart: unless-stopped
    environment:
      RABBITMQ_ERLANG_COOKIE: Zk3vQ9wLx7TbR2mYc8HdN5sPa4UeJ6gF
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
