#!/bin/bash
if ! pgrep -x nginx; then
    exit 1
fi >/dev/null
exit 0
