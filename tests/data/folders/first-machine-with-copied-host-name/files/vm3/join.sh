#!/bin/sh
set -e
docker compose exec broker rabbitmqctl stop_app
docker compose exec broker rabbitmqctl join_cluster rabbit@broker1
docker compose exec broker rabbitmqctl start_app
