#!/bin/bash
# The stats port answers as long as HAProxy runs.
if ! echo > /dev/tcp/127.0.0.1/8404; then
    echo "haproxy is down"
    exit 1
fi
exit 0
