services:
  mq1:
    image: rabbitmq:3.13.7-management
    restart: always
    hostname: mq1
    environment:
      - RABBITMQ_ERLANG_COOKIE
    volumes:
      - ./rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf:ro
  mq2:
    image: rabbitmq:3.13.7-management
    restart: always
    hostname: mq2
    environment:
      - RABBITMQ_ERLANG_COOKIE
    volumes:
      - ./rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf:ro
    command: sh -c "rabbitmq-server & sleep 20 && rabbitmqctl stop_app && rabbitmqctl join_cluster rabbit@mq1 && rabbitmqctl start_app && wait"
  mq3:
    image: rabbitmq:3.13.7-management
    restart: always
    hostname: mq3
    environment:
      - RABBITMQ_ERLANG_COOKIE
    volumes:
      - ./rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf:ro
    command: sh -c "rabbitmq-server & sleep 20 && rabbitmqctl stop_app && rabbitmqctl join_cluster rabbit@mq11 && rabbitmqctl start_app && wait"
