services:
  mq1:
    image: rabbitmq:3.13.7-management
    restart: always
    hostname: mq1
    environment:
      - RABBITMQ_ERLANG_COOKIE
      - RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS=-rabbit cluster_nodes {['rabbit@mq1','rabbit@mq2','rabbit@mq4'],disc}
  mq2:
    image: rabbitmq:3.13.7-management
    restart: always
    hostname: mq2
    environment:
      - RABBITMQ_ERLANG_COOKIE
      - RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS=-rabbit cluster_nodes {['rabbit@mq1','rabbit@mq2','rabbit@mq4'],disc}
  mq3:
    image: rabbitmq:3.13.7-management
    restart: always
    hostname: mq3
    environment:
      - RABBITMQ_ERLANG_COOKIE
      - RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS=-rabbit cluster_nodes {['rabbit@mq1','rabbit@mq2','rabbit@mq4'],disc}
