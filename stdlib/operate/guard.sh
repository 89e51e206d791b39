#!/bin/bash
# Written by hacc. `hacc destroy` removes it.
# Stops the members of this host that have missed a change. The other hosts name them.
# usage: guard hold|watch TOPOLOGY HOST JOURNAL PORT PEER…
#   hold   before the members start: closes their ports
#   watch  from then on: stops them, and opens the ports again
set -uf
export LC_ALL=C PATH=$PATH:/usr/sbin:/sbin
mode=$1 topology=$2 host=$3 journal=$4 port=$5 peers=("${@:6}")
table="inet hacc-${topology}_outdated"

# Prints a word for each outdated container, unit and port. What was noted before this host got its journal is over.
outdated() {
    local peer serial
    serial=$(sed -nE 's/.*"serial": *([0-9]+).*/\1/p' "$journal" 2>/dev/null)
    for peer in "${peers[@]}"; do
        # shellcheck disable=SC2016  # for the inner shell
        timeout 2 bash -c 'head -c 65536 <"/dev/tcp/$0/$1"' "$peer" "$port" 2>/dev/null &
    done | awk -v topology="$topology" -v host="$host" -v serial="${serial:-none}" '
        $1 == topology && $2 == host && serial != "none" && $3 >= serial + 0 { for (n = 4; n <= NF; n++) print $n }' | sort -u
}

hold() {
    local ports
    ports=$(outdated | sed -nE 's/^port:([0-9]+)$/\1/p' | paste -sd ,)
    [[ -z $ports ]] || nft -f - <<<"table $table { chain prerouting { type filter hook prerouting priority -150; fib daddr type local tcp dport { $ports } drop; }; }"
}

stop_outdated() {
    local word
    for word in $(outdated); do
        case $word in
        container:"$topology"-*)
            # Before Docker has started, this waits for it.
            [[ $(docker ps -q --filter "name=^${word#*:}\$" --filter "label=com.docker.compose.project=$topology-$host") ]] || continue
            echo "stopping ${word#*:}, which has missed a change: run hacc apply"
            docker stop "${word#*:}" >/dev/null &
            ;;
        unit:haproxy | unit:nginx | unit:keepalived | unit:consul | unit:rabbitmq-server) systemctl stop "${word#*:}" & ;;
        esac
    done
    wait
}

case $mode in
hold) hold ;;
watch)
    stop_outdated
    nft "delete table $table" 2>/dev/null
    # A host that was only cut off returns without a boot.
    while sleep 5; do stop_outdated; done
    ;;
esac
