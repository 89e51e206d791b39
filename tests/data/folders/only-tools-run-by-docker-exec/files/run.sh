#!/bin/sh
docker compose exec cache redis-cli ping
docker exec -it cache sh
docker exec -d other /opt/exporter
