# shellcheck shell=sh disable=SC2086
# Asks a Sentinel.
# The files of earlier releases lack connect.sh.
export REDISCLI_AUTH="$PASSWORD"
# shellcheck source=stdlib/pieces/redis/connect.sh
[ ! -e /etc/hacc/files/connect.sh ] || . /etc/hacc/files/connect.sh
printf '%s\n' info "sentinel ckquorum $GROUP" | timeout 8 redis-cli ${tls:-} -p "${SENTINEL_PORT:-26379}" | awk -F '[:,=\r]' -v group="$GROUP" '
    /^redis_version:/ { print "role sentinel\nrelease", $2 }
    /^master[0-9]+:/ && $3 == group { print "cluster the master", $7 }
    /^NOQUORUM/ { print "unhealthy it reaches too few Sentinels for a failover" }
    /^ERR No such master/ { print "unhealthy it monitors no master" }'

[ "$HACC_AS_CLIENT" = yes ] || exit 0
# A container of an earlier release lacks the variable, also while it has newer files.
[ -z "${DOWN_AFTER:-}" ] || timeout 5 /etc/hacc/files/configure drift 2>/dev/null ||
    echo 'uncompared the users and settings were not compared with the topology'
