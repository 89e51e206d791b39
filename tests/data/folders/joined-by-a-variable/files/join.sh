#!/bin/bash
set -e
rabbitmq-server -detached
rabbitmqctl await_startup
if [ -n "$JOIN" ]; then
    rabbitmqctl stop_app
    rabbitmqctl join_cluster "rabbit@$JOIN"
    rabbitmqctl start_app
fi
tail -f /dev/null
