services:
  rabbitmq:
    image: rabbitmq:4.2.1-management
    restart: unless-stopped
    environment:
      RABBITMQ_ERLANG_COOKIE: Hq8nW2cVt6LpX9dKb3RzM7yEf5SaG4uT
    volumes:
      - ./rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf:ro
    network_mode: host
