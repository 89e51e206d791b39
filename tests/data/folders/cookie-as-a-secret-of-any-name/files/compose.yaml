services:
  mq1:
    image: rabbitmq:4.2.1-management
    hostname: mq1
    restart: unless-stopped
    volumes:
      - ./rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf:ro
    secrets:
      - source: new
        target: /var/lib/rabbitmq/.erlang.cookie
  mq2:
    image: rabbitmq:4.2.1-management
    hostname: mq2
    restart: unless-stopped
    volumes:
      - ./rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf:ro
    secrets:
      - source: new
        target: /var/lib/rabbitmq/.erlang.cookie
  mq3:
    image: rabbitmq:4.2.1-management
    hostname: mq3
    restart: unless-stopped
    volumes:
      - ./rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf:ro
    secrets:
      - source: old
        target: /var/lib/rabbitmq/.erlang.cookie
secrets:
  old:
    file: secrets/old
  new:
    file: secrets/cookie.txt
