broker:
  image: rabbitmq:4.2.1
