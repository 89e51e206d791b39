services:
  stats:
    image: bitnamilegacy/rabbitmq:3.13.7
    restart: always
    environment:
      - RABBITMQ_ERL_COOKIE
      - RABBITMQ_NODE_NAME=rabbit@stats
      - RABBITMQ_USERNAME=shop
  disc1:
    image: bitnamilegacy/rabbitmq:3.13.7
    restart: always
    environment:
      - RABBITMQ_ERL_COOKIE
      - RABBITMQ_NODE_NAME=rabbit@disc1
      - RABBITMQ_USERNAME=store
      - RABBITMQ_CLUSTER_NODE_NAME=rabbit@stats
  disc2:
    image: bitnamilegacy/rabbitmq:3.13.7
    restart: always
    environment:
      - RABBITMQ_ERL_COOKIE
      - RABBITMQ_NODE_NAME=rabbit@disc2
      - RABBITMQ_USERNAME=shop
      - RABBITMQ_CLUSTER_NODE_NAME=rabbit@stat
