services:
  mq:
    image: rabbitmq:3.13.7-management
    restart: always
    hostname: mq
    environment:
      - RABBITMQ_DEFAULT_PASSWORD
      - RABBITMQ_USERNAME=shop
      - RABBITMQ_ERLANG_COKIE
      - RABBITMQ_HOST=mq
  old:
    image: rabbitmq:3.8.34
    restart: always
    hostname: old
    environment:
      - RABBITMQ_VM_MEMORY_HIGH_WATERMARK=0.5
