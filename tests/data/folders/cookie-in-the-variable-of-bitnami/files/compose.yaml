services:
  mq1:
    image: bitnamilegacy/rabbitmq:4.1.3
    restart: always
    environment:
      RABBITMQ_NODE_NAME: rabbit@mq1
      RABBITMQ_ERL_COOKIE: Zk3vQ9wLx7TbR2mYc8HdN5sPa4UeJ6gF
  mq2:
    image: bitnamilegacy/rabbitmq:4.1.3
    restart: always
    environment:
      RABBITMQ_NODE_NAME: rabbit@mq2
      RABBITMQ_ERL_COOKIE: Zk3vQ9wLx7TbR2mYc8HdN5sPa4UeJ6gF
      RABBITMQ_CLUSTER_NODE_NAME: rabbit@mq1
  mq3:
    image: bitnamilegacy/rabbitmq:4.1.3
    restart: always
    environment:
      RABBITMQ_NODE_NAME: rabbit@mq3
      RABBITMQ_ERL_COOKIE: Hq8nW2cVt6LpX9dKb3RzM7yEf5SaG4uT
      RABBITMQ_CLUSTER_NODE_NAME: rabbit@mq1
