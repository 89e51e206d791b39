#!/bin/sh
set -e
docker-entrypoint.sh rabbitmq-server -detached
sleep 10
rabbitmqctl stop_app
rabbitmqctl join_cluster "rabbit@$FIRST"
rabbitmqctl start_app
rabbitmqctl set_vhost_limits -p shop '{"max-connections": 256}'
tail -f /dev/null
