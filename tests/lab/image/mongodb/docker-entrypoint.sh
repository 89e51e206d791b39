#!/bin/sh
# As the official entry point, it runs MongoDB's programs as the user mongodb, and gives that user the data of mongod. It creates no users.
set -eu
case $1 in
-*) set -- mongod "$@" ;;
esac
case $(id -u):$1 in
0:mongod) chown -R mongodb /data/db /data/configdb ;;
0:mongo*) ;;
*) exec "$@" ;;
esac
exec gosu mongodb "$@"
