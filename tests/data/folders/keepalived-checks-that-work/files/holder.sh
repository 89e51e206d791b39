#!/bin/bash
fail() {
    echo "$*" >&2
    exit 1
}
curl -sf -m 2 https://localhost:6443/ || fail local
if ip addr | grep -q 192.168.10.100; then
    curl -sf -m 2 https://192.168.10.100:6443/ || fail vip
fi
