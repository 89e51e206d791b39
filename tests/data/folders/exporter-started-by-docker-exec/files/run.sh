#!/bin/sh
docker exec -d shop-cache-1 sh -c "/opt/exporter --listen :9121"
