services:
  named:
    image: rabbitmq:3.13.7-management
    restart: always
    hostname: named
    environment:
      - RABBITMQ_ERLANG_COOKIE
    volumes:
      - ./rabbitmq.conf:/etc/rabbitmq/rabbit.conf:ro
  part:
    image: rabbitmq:3.13.7-management
    restart: always
    hostname: part
    environment:
      - RABBITMQ_ERLANG_COOKIE
    volumes:
      - ./rabbitmq.conf:/etc/rabbitmq/conf.d/20-own.conf:ro
  moved:
    image: rabbitmq:3.13.7-management
    restart: always
    hostname: moved
    environment:
      - RABBITMQ_CONFIG_FILE=/config/mq
    volumes:
      - ./rabbitmq.conf:/config/mq.conf:ro
  locked:
    image: rabbitmq:3.13.7-management
    restart: always
    hostname: locked
    volumes:
      - ./.erlang.cookie:/var/lib/rabbitmq/.erlang.cookie:ro
