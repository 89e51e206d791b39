services:
  mq1:
    ports: ["5672:5672"]
  lb:
    ports: !override ["5670:5672"]
