#!/bin/sh
set -eu
keepalived --dont-fork --log-console &
exec haproxy -f /usr/local/etc/haproxy/haproxy.cfg
