#!/bin/bash
n=`ps -ef | grep nginx | grep -v grep | wc -l`
if [ $n -eq 0 ]; then
    systemctl stop keepalived
fi
