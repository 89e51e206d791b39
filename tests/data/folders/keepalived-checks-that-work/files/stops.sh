#!/bin/bash
if [ `ps -C nginx --no-header | wc -l` -eq 0 ]; then
    /usr/sbin/nginx
    sleep 1
    pidof nginx || killall keepalived
fi
exit 0
