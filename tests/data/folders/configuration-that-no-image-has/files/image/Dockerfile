FROM rabbitmq:4.4.1
