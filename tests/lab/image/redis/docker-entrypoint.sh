#!/bin/bash
# Same contract as the entry point of the official redis image: servers and Sentinels run as the user redis, and servers load the modules.
set -eu

case ${1-} in
-* | *.conf) set -- redis-server "$@" ;;
esac
case "${1##*/} ${*:2} " in
'redis-sentinel '* | 'redis-server'*' --sentinel '*) role=sentinel ;;
'redis-server '*) role=server ;;
*) role='' ;;
esac

# has_only FOLDER TEST…: owners are repaired only in a folder without unknown files.
has_only() { [ -z "$(find "$1" -mindepth 1 -maxdepth 1 ! \( "${@:2}" \))" ]; }

if [ -n "$role" ] && [ "$(id -u)" = 0 ]; then
	if [ "$role" = server ] && has_only . -name '*.rdb' -o -name appendonlydir; then chown -R redis . || true; fi
	if [ -f "${2-}" ] && has_only "$(dirname "$2")" -name "${2##*/}"; then chown redis "$(dirname "$2")" "$2" || true; fi
	exec setpriv --reuid redis --regid redis --clear-groups --no-new-privs --inh-caps=-all --bounding-set=-all "$0" "$@"
fi
[ "$(umask)" != 0022 ] || umask 0077
if [ "$role" = server ]; then
	echo 'Starting Redis Server'
	for module in /usr/local/lib/redis/modules/*.so; do set -- "$@" --loadmodule "$module"; done
fi
exec "$@"
