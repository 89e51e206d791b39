FROM rabbitmq:4.4.1
COPY *.conf /etc/rabbitmq/
