services:
  mq1:
    image: shop/rabbitmq:4.4.1
    hostname: mq1
    restart: always
    env_file: mq.env
    networks: [a, b]
    volumes: ["mq1:/var/lib/rabbitmq"]
  mq2:
    image: shop/rabbitmq:4.4.1
    hostname: mq2
    restart: always
    env_file: mq.env
    networks: [b, c]
    volumes: ["mq2:/var/lib/rabbitmq"]
  mq3:
    image: shop/rabbitmq:4.4.1
    hostname: mq3
    restart: always
    env_file: mq.env
    networks: [c, a]
    volumes: ["mq3:/var/lib/rabbitmq"]
networks: { a: {}, b: {}, c: {} }
volumes: { mq1: {}, mq2: {}, mq3: {} }
