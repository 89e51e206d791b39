mq1:
  image: rabbitmq:4.2.1
  ports: ["5672:5672"]
mq2:
  image: rabbitmq:4.2.1
  ports: ["5672:5672"]
