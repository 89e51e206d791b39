#!/bin/sh
# As the official entry point, it runs the server as the user mysql, who gets the data. It creates no database: the piece does that itself.
set -eu
case $1 in
-*) set -- mariadbd "$@" ;;
esac
[ "$1 $(id -u)" = 'mariadbd 0' ] || exec "$@"
chown -R mysql /var/lib/mysql
exec gosu mysql "$@"
