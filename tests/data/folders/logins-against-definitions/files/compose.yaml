services:
  mq:
    image: rabbitmq:3.13.7-management
    restart: always
    hostname: mq
    volumes:
      - ./rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf:ro
      - ./definitions.json:/etc/rabbitmq/definitions.json:ro
  right:
    image: registry.example/shop:1.0.0
    restart: always
    environment:
      - URL=amqp://app:wJ6mTq9ZsEr4@mq/shop/messages
  old:
    image: registry.example/shop:1.0.0
    restart: always
    environment:
      - URL=pyamqp://app:wJ6mTq9ZsEr5@mq/shop
  root:
    image: registry.example/shop:1.0.0
    restart: always
    environment:
      - URL=amqp://app:wJ6mTq9ZsEr4@mq
  dotnet:
    image: registry.example/shop:1.0.0
    restart: always
    environment:
      - Bus__Host=mq
      - Bus__UserName=apq
