#!/bin/sh
# waits for the broker
sleep 5
exec /srv/worker
