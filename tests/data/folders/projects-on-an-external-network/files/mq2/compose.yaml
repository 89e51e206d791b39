services:
  rabbitmq:
    image: rabbitmq:4.2.1-management
    hostname: mq2
    restart: unless-stopped
    environment:
      RABBITMQ_ERLANG_COOKIE: Zk3vQ9wLx7TbR2mYc8HdN5sPa4UeJ6gF
    volumes:
      - ../rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf:ro
    networks: [mq]
networks:
  mq:
    external: true
