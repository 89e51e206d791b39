# shellcheck shell=sh disable=SC2154
# The users and settings of the topology, and how a member differs from them. Needs common.sh and tls.sh.

# Only a server has this variable.
if [ -n "${EVICTION:-}" ]; then role=server own_port=$port; else role=sentinel own_port=$sentinel_port; fi
# Marks the users of the topology. A selector without commands allows nothing.
mark='(~hacc:declared'
# The settings that this server has last accepted.
accepted=/data/settings

own() { cli 127.0.0.1 "$own_port" "$@"; }

is_declared() (read_configuration && eval "[ -n \"\${$1:-}\" ]")

# Redis has other units than a topology.
bytes() {
    echo "$1" | awk '{ n = $0; sub(/[A-Za-z]+$/, "", n); unit = toupper(substr($0, length(n) + 1, 1))
        for (i = index("KMGT", unit); i > 0; i--) n *= ($0 ~ /iB$/ ? 1024 : 1000); printf "%.0f", n }'
}

# The settings that follow the limit of the container, also while its files are newer.
memory_settings() {
    maxmemory=0
    # The rest is for buffers, and for pages that change while a child process saves the data.
    [ -z "${MEMORY_LIMIT:-}" ] || [ -n "${MEMORY:-}" ] || maxmemory=$(($(bytes "$MEMORY_LIMIT") * 3 / 4))
    [ -z "${MEMORY:-}" ] || maxmemory=$(bytes "$MEMORY")
    printf '%s\n' "maxmemory $maxmemory" "maxmemory-policy $EVICTION"
}

# is_over_limit BYTES: whether the data in the text of INFO exceed a limit that is lower than the present one. It prints the sizes.
is_over_limit() {
    tr -d '\r' | awk -F : -v limit="$1" '{ info[$1] = $2 } END {
        used = info["used_memory"] - info["mem_not_counted_for_evict"]
        if (!limit || used <= limit || info["maxmemory"] + 0 && info["maxmemory"] + 0 <= limit) exit 1
        printf "this server holds %.0f MiB, and its new limit is %.0f MiB\n", used / 1048576, limit / 1048576 }'
}

declared_settings() {
    declared '(DEFAULT|SET)_[0-9A-Z_]+' | case $(redis-server --version) in *' v=6.'*) sed '/^maxmemory-clients /d' ;; *) cat ;; esac
}

# selector ACCESS KEYS CHANNELS: what a user may do in one database.
selector() {
    # Functions and cached scripts belong to the whole server.
    writes='+@all -@admin -@dangerous -function -script +script|load +script|exists'
    case $1/$2 in
    read-only/*) commands='+@read +@pubsub -@write -@dangerous -publish -spublish +watch +eval_ro +evalsha_ro +fcall_ro' ;;
    read-write/*) commands=$writes ;;
    'owner/*') commands="$writes +keys +sort +sort_ro +restore +flushdb +flushall +swapdb +function +script|flush +script|kill" ;;
    owner/*) commands="$writes +keys +sort +sort_ro +restore" ;;
    esac
    printf '(~%s &%s %s)\n' "$2" "$3" "$commands"
}

# Lines for a configuration. Redis does not replicate users, so each member gets them from here.
declared_users() (
    read_configuration
    [ -n "${USER_1:-}" ] || return 0
    number=1 rules='+@transaction -@dangerous +info +role +time'
    if [ "$role" = sentinel ]; then
        rules='-@dangerous +role &* +subscribe +psubscribe +unsubscribe +punsubscribe'
        for command in get-master-addr-by-name master masters replicas slaves sentinels myid; do rules="$rules +sentinel|$command"; done
    fi
    {
        while eval "name=\${USER_$number:-}" && [ -n "$name" ]; do
            echo "$name on $(eval "password_rule \"\$USER_${number}_PASSWORD\"") +@connection $rules"
            number=$((number + 1))
        done
        declared 'GRANT_[0-9_]+' | while read -r name access keys channels; do printf '%s ' "$name" && selector "$access" "$keys" "$channels"; done
        number=1
        while first=$(eval "echo \"\${HACC_SECOND_$number:-}\"") && [ -n "$first" ]; do
            echo "$first second $(eval "password_rule \"\$HACC_SECOND_${number}_PASSWORD\"")"
            number=$((number + 1))
        done
    } | awk -v mark="$mark" '
        $2 == "second" { rules = all[$1]; sub(/#[0-9a-f]+/, $3, rules); all[$1 ".hacc-next"] = rules; next }
        { name = $1; $1 = ""; all[name] = all[name] $0 }
        END { for (name in all) print "user " name all[name], mark ")" }'
)

# Also those that have left the topology: they get their defaults back.
setting_names() {
    [ "$role" = sentinel ] || printf '%s\n' "$1" | cat - "$accepted" 2>/dev/null | awk 'NF && $1 != "user" && !seen[$1]++ { printf "%s ", $1 }'
}

# state NAMES CLIENT…: a line for each user but `default`, and "NAME","VALUE" for each of these settings. Fails without an answer.
state() {
    state_names=$1
    shift
    state_users=$("$@" acl list) || return
    case $state_users in user\ *) ;; *) return 1 ;; esac
    # shellcheck disable=SC2086  # words
    state_values=$([ -z "$state_names" ] || printf 'config get %s\n' $state_names | "$@" --csv) || return
    case $state_values in ERROR*) return 1 ;; esac
    printf '%s\n' "$state_users" "$state_values" | sed '/^user default /d; /^$/d'
}

# trial LINES NAMES: the state of an empty Redis with this configuration. Only Redis knows what it accepts, and how it prints that.
trial() (
    folder=$(mktemp -d) || exit
    trap 'kill -KILL "$process" 2>/dev/null || :; rm -rf "$folder"' EXIT
    printf '%s\n' 'port 0' "unixsocket $folder/socket" "dir $folder" "$(tls_settings)" "$1" >"$folder/redis.conf"
    case $role in server) mode='' ;; *) mode=--sentinel ;; esac
    run_redis "$folder" "$folder/redis.conf" $mode >"$folder/log" 2>&1 </dev/null &
    process=$!
    unset REDISCLI_AUTH
    until [ -S "$folder/socket" ] && state "$2" timeout 30 redis-cli -s "$folder/socket" 2>/dev/null; do
        kill -0 "$process" 2>/dev/null ||
            die "Redis refuses its configuration: $(grep -vE 'overcommit|^$| \* ' "$folder/log" | tail -n 4 | sed -E 's/#[0-9a-f]{64}/#…/')"
        sleep 0.1
    done
)

# Sets `names`, and `wanted` to the state that the topology asks for.
read_wanted() {
    names='' wanted=''
    [ "$role" = server ] || is_declared USER_1 || return 0
    # Each probe asks, and a trial starts many processes.
    cache=$(cat /etc/hacc/configuration "$accepted" 2>/dev/null | sha256sum)
    cache=/tmp/redis-wanted-${cache%% *}
    if [ -e "$cache" ]; then
        { read -r names && wanted=$(cat); } <"$cache"
        return
    fi
    lines=$(declared_users; [ "$role" = sentinel ] || { memory_settings; declared_settings; })
    names=$(setting_names "$lines")
    wanted=$(trial "$lines" "$names") || return
    for name in $(! is_declared SET_1 || declared 'SET_[0-9]+' | cut -d ' ' -f 1); do
        case $wanted in *"\"$name\","*) ;; *) log "Redis has no setting $name"; return 1 ;; esac
    done
    (umask 077 && printf '%s\n' "$names" "$wanted" >"$cache.$$" && mv "$cache.$$" "$cache") || :
}

# After `read_wanted`, prints "KIND NAME [WANTED]" for each difference of this member.
# KIND: setting; for users missing, password, rights, removed, undeclared, or taken (declared, but created by hand).
differences() {
    found=$(state "$names" own) || return
    printf '%s\n' "$found" = "$wanted" | awk -v mark="$mark" '
        function logins(line, words, count, n, all) {
            count = split(line, words, " ")
            for (n = 3; n <= count; n++) if (words[n] ~ /^(#|nopass$)/) all = all words[n]
            return all
        }
        $0 == "=" { is_wanted = 1 }
        !is_wanted { has[$0] = 1; if ($1 == "user") user[$2] = $0; next }
        $1 == "user" { was = user[$2]; delete user[$2] }
        $0 in has { next }
        $1 == "user" { $1 = was == "" ? "missing" : !index(was, mark) ? "taken" : logins(was) != logins($0) ? "password" : "rights"; print }
        /^"/ { sub(/^"/, "setting "); sub(/",/, " "); print }
        END { for (name in user) print (index(user[name], mark) ? "removed" : "undeclared"), name }'
}

check_settings() { ! is_declared SET_1 || read_wanted; }

accept_settings() {
    declared_settings >"$accepted.new" && mv "$accepted.new" "$accepted"
}
