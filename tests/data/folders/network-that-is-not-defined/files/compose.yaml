services:
  mq:
    image: rabbitmq:4.2.1
    hostname: mq
    networks: [backend]
networks:
  back:
