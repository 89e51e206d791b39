# shellcheck shell=sh disable=SC2086
# usage: switchover [ADDRESS]
# Makes a replica the master, by default any. After a plain stop, the Sentinels would first wait for this server.
export REDISCLI_AUTH="$PASSWORD"
# shellcheck source=stdlib/pieces/redis/connect.sh
. /etc/hacc/files/connect.sh
target=${1:-} port=${PORT:-6379}
cli() { timeout 3 redis-cli ${tls:-} -p "$port" "$@" 2>/dev/null; }
sentinel() { cli -h "$sentinel" -p "${SENTINEL_PORT:-26379}" sentinel "$1" "$GROUP"; }
die() { echo "$*" >&2; exit 1; }

# within SECONDS PAUSE COMMAND
within() {
    end=$(($(date +%s) + $1))
    until "$3"; do
        [ "$(date +%s)" -le "$end" ] || return
        sleep "$2"
    done
}

# A Sentinel reads the priorities only every 10 s.
find_sentinel() {
    for sentinel in $(echo "$SENTINELS" | tr , ' '); do
        case $(sentinel ckquorum) in OK*) ;; *) continue ;; esac
        sentinel master | grep -qx master && sentinel replicas | awk -v target="$target" -v replicas=" $replicas" '
            { field[previous] = $0 }
            previous == "slave-priority" && field["flags"] == "slave" && index(replicas, " " field["ip"] " ") {
                found += target == "" ? $0 > 0 : field["ip"] == target && $0 == 1
            }
            { previous = $0 }
            END { exit !found }' && return
    done
    return 1
}

# The master learns their offsets only once a second.
caught_up() {
    for replica in $replicas; do
        [ "$(cli -h "$replica" role | sed -n 5p)" -ge "$offset" ] 2>/dev/null || return
    done
}

# The Sentinel notices its own promotion up to 1 s later.
promoted() {
    for master in $replicas; do
        case $(cli -h "$master" role) in master*) return ;; esac
    done
    return 1
}

announced() { [ "$(sentinel get-master-addr-by-name | head -n 1)" = "$master" ]; }

# reprioritize OLD NEW: a server that was fenced meanwhile stays fenced.
reprioritize() {
    [ "$(cli -h "$target" config get replica-priority | tail -n 1)" != "$1" ] || cli -h "$target" config set replica-priority "$2" >/dev/null
}

[ "$(cli role | head -n 1)" = master ] || exit 0
replicas=$(cli info replication | awk -F '[:,=]' '/^slave[0-9]+:.*state=online/ { printf "%s ", $3 }')
[ -n "$replicas" ] || die 'this master has no replica'
if [ -n "$target" ]; then
    # Only for this moment: the Sentinels rank the priority above newer data.
    trap 'reprioritize 1 100' EXIT
    trap 'exit 1' HUP INT TERM
    reprioritize 100 1
fi
within 15 0.3 find_sentinel || die 'no Sentinel has a quorum and a replica that it can promote'
# SENTINEL FAILOVER alone loses the writes that this server confirms meanwhile.
[ "$(cli client pause 60000 write)" = OK ] || die 'Redis has not paused its writes'
offset=$(cli role | sed -n 2p)
if ! within 2 0.05 caught_up; then
    cli client unpause
    die 'the replicas have not caught up'
fi
reply=$(sentinel failover)
case $reply in NOGOODSLAVE*) cli client unpause; die "the Sentinel refuses: $reply" ;; esac
# Without a reply a failover may have begun, so only the stop or the time limit ends the pause.
within 15 0.05 promoted || die "the Sentinels have promoted no replica: $reply"
for replica in $replicas; do
    [ "$replica" = "$master" ] || cli -h "$replica" replicaof "$master" "$port" >/dev/null &
done
case $(cli replicaof "$master" "$port") in OK*) ;; *) die "Redis does not follow $master" ;; esac
printf '%s\n' 'client kill type normal' 'client unpause' | cli >/dev/null
wait
within 15 0.2 announced || die "the Sentinels do not name $master"
