services:
  mq1:
    image: rabbitmq:4.2.1-management
    hostname: mq1
    restart: unless-stopped
    environment:
      RABBITMQ_ERLANG_COOKIE: Zk3vQ9wLx7TbR2mYc8HdN5sPa4UeJ6gF
    volumes:
      - ./rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf:ro
  mq2:
    image: rabbitmq:4.2.1-management
    hostname: mq2
    restart: unless-stopped
    environment:
      RABBITMQ_ERLANG_COOKIE: Zk3vQ9wLx7TbR2mYc8HdN5sPa4UeJ6gF
    volumes:
      - ./rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf:ro
  mq3:
    image: rabbitmq:4.2.1-management
    hostname: mq3
    restart: unless-stopped
    environment:
      RABBITMQ_ERLANG_COOKIE: Zk3vQ9wLx7TbR2mYc8HdN5sPa4UeJ6gF
    volumes:
      - ./rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf:ro
  lb:
    image: haproxy:3.2.9
    restart: unless-stopped
    volumes:
      - ./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro
