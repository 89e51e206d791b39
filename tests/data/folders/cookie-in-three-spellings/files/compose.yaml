services:
  mq1:
    image: rabbitmq:3.13.7-management
    restart: always
    hostname: mq1
    environment:
      - RABBITMQ_ERLANG_COOKIE=Zt7kQw2LmX9vBn4RsHc6YpJd
    volumes:
      - ./rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf:ro
  mq2:
    image: rabbitmq:3.13.7-management
    restart: always
    hostname: mq2
    environment:
      - RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS=-setcookie Zt7kQw2LmX9vBn4RsHc6YpJd
      - RABBITMQ_CTL_ERL_ARGS=-setcookie Zt7kQw2LmX9vBn4RsHc6YpJd
    volumes:
      - ./rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf:ro
  mq3:
    image: rabbitmq:3.13.7-management
    restart: always
    hostname: mq3
    volumes:
      - ./rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf:ro
    command: sh -c "umask 077; echo Zt7kQw2LmX9vBn4RsHc6YpJd > /var/lib/rabbitmq/.erlang.cookie; exec docker-entrypoint.sh rabbitmq-server"
