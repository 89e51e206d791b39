#!/bin/bash
STATE=$3
case $STATE in
    MASTER) echo "$(date) took the VIP" >> /var/log/vrrp.log ;;
    BACKUP|FAULT) echo "$(date) now $STATE" >> /var/log/vrrp.log ;;
esac
