FROM rabbitmq:4.2.1
ENV RABBITMQ_ERLANG_COOKIE=Hq8nW2cVt6LpX9dKb3RzM7yEf5SaG4uT
COPY rabbitmq.conf /etc/rabbitmq/
