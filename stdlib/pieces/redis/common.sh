# shellcheck shell=sh disable=SC2034
# Functions for the scripts of the servers and of the Sentinels.

export REDISCLI_AUTH="$PASSWORD"
# Sentinels lack the first list. A container of an earlier release can lack either until it is recreated.
servers=$(echo "${SERVERS:-}" | tr , ' ')
sentinels=$(echo "${SENTINELS:-}" | tr , ' ')
majority=$(($(echo "$sentinels" | wc -w) / 2 + 1))
listen=$(echo "${LISTEN:-0.0.0.0}" | tr , ' ')
# Exists once the other servers have listed this container, or have had no objection.
was_member=/tmp/was-member
# The hashes of all passwords, while one replaces the others.
rotation=/data/password-change

log() { echo "redis: $*" >&2; }
die() { log "$@"; exit 1; }

# cli HOST PORT [COMMAND…]: without a command, it reads commands from the standard input. Passwords go that way.
cli() {
    cli_host=$1 cli_port=$2
    shift 2
    timeout "${patience:-2}" redis-cli -h "$cli_host" -p "$cli_port" "$@" 2>/dev/null
}

# apply HOST PORT COMMAND…: fails unless the reply is OK.
apply() {
    case $(cli "$@") in OK*) ;; *) return 1 ;; esac
}

# server_state HOST: "STATE MASTER PRIORITY OFFSET CONTENT AOF", or "unknown" without an answer or while it loads.
# STATE: a master is `serving` or, without a replica, `alone`; a replica is `linked` or `unlinked`.
server_state() {
    cli "$1" 6379 info | awk -F '[:\r]' '
        { info[$1] = $2 }
        /^db[0-9]+:|^number_of_functions:[1-9]/ { data = 1 }
        /^aof_rewrite_(in_progress|scheduled):1/ { rewriting = 1 }
        END {
            if (info["loading"] != "0" || !("# Keyspace" in info)) { print "unknown"; exit }
            if (info["role"] == "master") state = (info["min_slaves_good_slaves"] > 0 ? "serving" : "alone") " - -"
            else {
                linked = info["master_link_status"] == "up" && info["master_last_io_seconds_ago"] <= 2
                state = (linked ? "linked" : "unlinked") " " info["master_host"] " " info["slave_priority"]
            }
            print state, info["master_repl_offset"], (data ? "data" : "empty"), (rewriting ? "rewriting" : "stored")
        }'
}

# title TIME: Redis shows it to the other servers. It has the list of servers, and when this one last stored data.
title() {
    echo "{title} {listen-addr}${1:+ stored $1}${SERVERS:+ of $SERVERS}"
}

# The state of each, one a line, without the server in the variable `except`.
other_servers() (
    for server in $servers; do
        case $server in "$ADDRESS" | "${except:-}") ;; *) server_state "$server" & ;; esac
    done
    wait
)

# A line for each Sentinel: "ADDRESS names MASTER EPOCH FLAGS", "ADDRESS empty" or "ADDRESS unknown".
sentinel_states() (
    for sentinel in $sentinels; do
        # During a failover, only the first reply has the new master.
        printf 'sentinel %s %s\n' get-master-addr-by-name "$GROUP" master "$GROUP" | cli "$sentinel" 26379 | awk -v at="$sentinel" '
            NR == 1 { master = $0 }
            { field[previous] = $0; previous = $0 }
            /No such master/ { empty = 1 }
            END {
                if (master != "" && "config-epoch" in field) print at, "names", master, field["config-epoch"], field["flags"]
                else print at, (empty ? "empty" : "unknown")
            }' &
    done
    wait
)

# agreed_master STATES [VOTES]: the server that so many Sentinels name, by default a majority, if none names another.
agreed_master() {
    echo "$1" | awk -v needed="${2:-$majority}" '
        $2 == "names" { master = $3; votes[master]++; all++ }
        END { if (all >= needed && votes[master] == all) print master }'
}

# What a Sentinel needs to know besides the master's address.
sentinel_settings() {
    printf '%s\n' "auth-pass $PASSWORD" 'down-after-milliseconds 3000' 'failover-timeout 15000' 'parallel-syncs 1'
}

# configure_empty_sentinels STATES MASTER
configure_empty_sentinels() {
    for sentinel in $(echo "$1" | awk '$2 == "empty" { print $1 }'); do
        log "the Sentinel $sentinel has no configuration: it will monitor $2"
        printf '%s\n' "sentinel monitor $GROUP $2 6379 $majority" "sentinel set $GROUP $(sentinel_settings | tr '\n' ' ')" |
            patience=10 cli "$sentinel" 26379 >/dev/null
    done
}

check_password() {
    case $1 in
    '' | *[[:space:]\"]*) die "HAProxy's check cannot send a password that is empty or has a space or a quote: change the secret $GROUP-password" ;;
    esac
}

# password_rule PASSWORD: the ACL rule that accepts it.
password_rule() {
    echo "#$(printf %s "$1" | sha256sum | cut -c 1-64)"
}

# password_rules PASSWORD: for this one, that of the container, and those of an unfinished change.
password_rules() {
    {
        password_rule "$1"
        password_rule "$PASSWORD"
        # The limit of a day keeps a restored volume from bringing a password back.
        find "$rotation" -mtime -1 -exec cat {} + 2>/dev/null || :
    } | tr ' ' '\n' | sort -u | xargs
}

# The line of a configuration that sets the passwords.
default_user() {
    echo "user default on ~* &* +@all $(password_rules "$PASSWORD")"
}

# run_redis CONFIGURATION [OPTION…]: the image's entry point changes to the user redis, and loads the bundled modules.
run_redis() {
    unset PASSWORD REDISCLI_AUTH
    cd /data || exit
    command -v docker-entrypoint.sh >/dev/null || exec redis-server "$@"
    # The entry point leaves the owners alone in a folder with files that it does not know.
    if [ "$(id -u)" = 0 ] && id redis >/dev/null 2>&1; then
        find /data "${1%/*}" ! -user redis -exec chown -h redis:redis {} +
    fi
    exec docker-entrypoint.sh redis-server "$@"
}
