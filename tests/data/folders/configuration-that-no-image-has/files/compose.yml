services:
  mq:
    image: rabbitmq:4.4.1
    hostname: mq
    restart: always
    environment:
      RABBITMQ_ERLANG_COOKIE: oC3vNd8LqYx2RtKeWz7uHb5J
      RABBITMQ_DEFAULT_USER: shop
      RABBITMQ_DEFAULT_PASS: wJ6mTq9ZsEr4KpVx
    volumes: [data:/var/lib/rabbitmq]
volumes:
  data:
