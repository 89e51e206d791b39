services:
  mq1:
    ports: ["5672:5672"]
  lb:
    ports: ["5672:5672"]
