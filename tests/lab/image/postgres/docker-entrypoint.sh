#!/bin/sh
# As the official entry point, it runs the server as the user postgres, who gets the data. It creates no database: Patroni does that.
set -eu
case $1 in
-*) set -- postgres "$@" ;;
esac
[ "$1 $(id -u)" = 'postgres 0' ] || exec "$@"
mkdir -p "$PGDATA"
chmod 00700 "$PGDATA"
chown -R postgres "$PGDATA"
exec gosu postgres "$@"
