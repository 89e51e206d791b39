#!/bin/sh
pgrep mysqld || systemctl stop keepalived
