# shellcheck shell=sh disable=SC2086
# Asks a Redis server.
# The files of earlier releases lack connect.sh.
export REDISCLI_AUTH="$PASSWORD"
# shellcheck source=stdlib/pieces/redis/connect.sh
[ ! -e /etc/hacc/files/connect.sh ] || . /etc/hacc/files/connect.sh
info=$(timeout 5 redis-cli ${tls:-} -p "${PORT:-6379}" info 2>&1)
# A replica acknowledges once a second.
printf '%s\n' "$info" | awk -F '[:,=\r]' '
    /^NOAUTH/ { print "unavailable Redis refuses the password" }
    /max number of clients/ { print "unavailable Redis is at its limit of clients\nadvice close idle clients, or raise connections= of the piece" }
    /^redis_version:/ { print "release", $2 }
    /^role:master/ { print "role master\nprimary" }
    /^role:slave/ { print "role replica" }
    /^slave[0-9]+:.*state=online.*lag=[0-3][^0-9]/ { print "replica", $3 }
    /^master_link_status:down/ { print "unhealthy it has no link to a master" }
    /^slave_priority:0/ { print "unhealthy it cannot be promoted until it has caught up" }'

[ "$HACC_AS_CLIENT" = yes ] || exit 0
case $info in *role:master*)
    # Redis checks this command like any write, but an empty value creates and changes no key.
    reply=$(timeout 4 redis-cli ${tls:-} -p "${PORT:-6379}" setrange hacc-status 0 '' 2>&1)
    case $reply in [0-9]* | WRONGTYPE*) ;; *) echo "unavailable writes fail: ${reply:-no reply within 4 s}" ;; esac
    ;;
esac
printf '%s\n' "$info" | awk '
    /^rdb_last_bgsave_status:err/ { print "warning its last snapshot has failed: read its log" }
    /^aof_last_bgrewrite_status:err/ { print "warning its AOF grows, because the last rewrite has failed: read its log" }
    /^evicted_clients:[1-9]/ { print "note it has closed clients whose buffers exceeded maxmemory-clients" }
    /^client_output_buffer_limit_disconnections:[1-9]/ { overflowed = 1 }
    /^slave[0-9]+:/ && !/state=online/ { copies = 1 }
    END { if (overflowed && copies) print "warning a replica copies all data, and a buffer has overflowed before: if that repeats, raise client-output-buffer-limit" }'
case $(cat /proc/sys/vm/overcommit_memory 2>/dev/null) in
0 | 2) echo 'note snapshots and new replicas can fail when memory is short: set vm.overcommit_memory=1 on the host' ;;
esac
# A container of an earlier release lacks the variable, also while it has newer files.
[ -z "${DOWN_AFTER:-}" ] || timeout 5 /etc/hacc/files/configure drift 2>/dev/null ||
    echo 'uncompared the users and settings were not compared with the topology'
