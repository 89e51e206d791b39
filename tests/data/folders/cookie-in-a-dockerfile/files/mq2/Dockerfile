FROM rabbitmq:4.2.1
ENV RABBITMQ_ERLANG_COOKIE=Zk3vQ9wLx7TbR2mYc8HdN5sPa4UeJ6gF
COPY rabbitmq.conf /etc/rabbitmq/
