#!/bin/bash
if systemctl is-active --quiet nginx; then
    exit 1
fi
