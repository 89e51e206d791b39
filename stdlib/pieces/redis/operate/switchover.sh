# shellcheck shell=sh
# Makes a replica the master. After a plain stop, the Sentinels would first wait for this server.
export REDISCLI_AUTH="$PASSWORD"
cli() { timeout 3 redis-cli "$@" 2>/dev/null; }
sentinel() { cli -h "$sentinel" -p 26379 sentinel "$1" "$GROUP" | head -n 1; }
die() { echo "$*" >&2; exit 1; }

# within SECONDS COMMAND
within() {
    end=$(($(date +%s) + $1))
    until "$2"; do
        [ "$(date +%s)" -le "$end" ] || return
        sleep 0.1
    done
}

caught_up() {
    [ -n "$offset" ] && cli info replication | awk -F '[:,=]' -v offset="$offset" '
        /^slave[0-9]+:/ { replicas++; behind += $9 < offset }
        END { exit behind || !replicas }'
}

promoted() {
    master=$(sentinel get-master-addr-by-name)
    [ -n "$master" ] && [ "$master" != "$ADDRESS" ]
}

[ "$(cli role | head -n 1)" = master ] || exit 0
for sentinel in $(echo "$SENTINELS" | tr , ' ') ''; do
    [ -n "$sentinel" ] || die 'no Sentinel has a quorum'
    case $(sentinel ckquorum) in OK*) break ;; esac
done
# SENTINEL FAILOVER alone loses the writes that this server confirms meanwhile.
[ "$(cli client pause 60000 write)" = OK ] || die 'Redis has not paused its writes'
offset=$(cli role | sed -n 2p)
if ! within 2 caught_up; then
    cli client unpause
    die 'the replicas have not caught up'
fi
# Without a reply a failover may have begun, so only the stop or the time limit ends the pause.
reply=$(sentinel failover)
within 15 promoted || die "the Sentinels have promoted no replica: $reply"
[ "$(cli replicaof "$master" 6379)" = OK ] || die "Redis does not follow $master"
cli client kill type normal
cli client unpause
