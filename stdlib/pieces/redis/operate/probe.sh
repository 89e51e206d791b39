# shellcheck shell=sh
# Asks a Redis server. docs/guides/own-database.md describes the output.
export REDISCLI_AUTH="$PASSWORD"
info=$(timeout 5 redis-cli info 2>&1)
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

case $HACC_AS_CLIENT/$info in yes/*role:master*)
    # Redis checks this command like any write, but an empty value creates and changes no key.
    reply=$(timeout 4 redis-cli setrange hacc-status 0 '' 2>&1)
    case $reply in [0-9]* | WRONGTYPE*) ;; *) echo "unavailable writes fail: ${reply:-no reply within 4 s}" ;; esac
    ;;
esac
