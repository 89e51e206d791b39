services:
  rabbit1:
    image: rabbitmq:3.10.8-management
    hostname: rabbit1
    restart: unless-stopped
    env_file: rabbitmq.env
    volumes:
      - ./config/rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf:ro
      - ./config/definitions.json:/etc/rabbitmq/definitions.json:ro
      - ./config/enabled_plugins:/etc/rabbitmq/enabled_plugins:ro
      - rabbit1-data:/var/lib/rabbitmq

  rabbit2:
    image: rabbitmq:3.10.8-management
    hostname: rabbit2
    restart: unless-stopped
    env_file: rabbitmq.env
    volumes:
      - ./config/rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf:ro
      - ./config/definitions.json:/etc/rabbitmq/definitions.json:ro
      - ./config/enabled_plugins:/etc/rabbitmq/enabled_plugins:ro
      - rabbit2-data:/var/lib/rabbitmq

  rabbit3:
    image: rabbitmq:3.10.8-management
    hostname: rabbit3
    restart: unless-stopped
    env_file: rabbitmq.env
    volumes:
      - ./config/rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf:ro
      - ./config/definitions.json:/etc/rabbitmq/definitions.json:ro
      - ./config/enabled_plugins:/etc/rabbitmq/enabled_plugins:ro
      - rabbit3-data:/var/lib/rabbitmq

  haproxy:
    image: haproxy:2.6.12
    restart: unless-stopped
    volumes:
      - ./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro
    ports:
      - "5672:5672"
      - "127.0.0.1:15672:15672"
    depends_on:
      - rabbit1
      - rabbit2
      - rabbit3

  worker:
    image: lab/application:1.0
    environment:
      - AMQP_URL=amqp://orders:Gx7harbourLamp@haproxy:5672/shop
    depends_on:
      haproxy:
        condition: service_started

volumes:
  rabbit1-data:
  rabbit2-data:
  rabbit3-data:
