# shellcheck shell=sh
# Asks a Sentinel. docs/guides/own-database.md describes the output.
export REDISCLI_AUTH="$PASSWORD"
printf '%s\n' info "sentinel ckquorum $GROUP" | timeout 8 redis-cli -p 26379 | awk -F '[:,=\r]' -v group="$GROUP" '
    /^redis_version:/ { print "role sentinel\nrelease", $2 }
    /^master[0-9]+:/ && $3 == group { print "cluster the master", $7 }
    /^NOQUORUM/ { print "unhealthy it reaches too few Sentinels for a failover" }
    /^ERR No such master/ { print "unhealthy it monitors no master" }'
