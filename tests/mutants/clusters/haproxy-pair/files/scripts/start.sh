#!/bin/sh
set -e
rm -f /run/keepalived.pid /run/vrrp.pid
haproxy -D -f /usr/local/etc/haproxy/haproxy.cfg -p /run/haproxy.pid
exec keepalived --dont-fork --log-console -f /etc/keepalived/keepalived.conf
