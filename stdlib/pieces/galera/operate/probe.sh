# shellcheck shell=sh
# Asks MariaDB.
if [ -n "${WITNESS_PORT-}" ]; then
    echo 'role witness'
    [ -e /run/galera/synced ] || echo 'unhealthy it is not in a primary component'
    exit 0
fi

IFS=. read -r began _ </proc/uptime
sql() { timeout 5 mariadb --skip-ssl -NB "$@" 2>&1; }

# Every server accepts writes. Only the stop of one with clients causes a failover.
sql -e "SHOW GLOBAL VARIABLES LIKE 'version'; SHOW GLOBAL STATUS LIKE 'wsrep%';
    SELECT 'clients', COUNT(*) FROM information_schema.processlist WHERE host LIKE '%:%' AND host NOT RLIKE '^(127[.]|localhost)'" |
    awk -F '\t' -v compares="$HACC_AS_CLIENT" '
    /^ERROR.*(1040|Too many connections)/ { print "unavailable MariaDB is at its limit of connections\nadvice close idle clients, or raise connections= of the piece" }
    { status[$1] = $2 }
    END {
        if (!("wsrep_cluster_status" in status)) exit 1
        sub(/-.*/, "", status["version"])
        print "release", status["version"]
        print "role", tolower(status["wsrep_local_state_comment"])
        if (status["wsrep_cluster_status"] != "Primary") { print "unhealthy it is not in a primary component"; exit 1 }
        print "cluster the cluster", status["wsrep_cluster_state_uuid"], "of size", status["wsrep_cluster_size"]
        if (status["clients"] > 0) print "primary"
        if (compares && status["wsrep_local_state"] == 2) print "uncompared the users and settings of a donor are not compared with the topology"
        exit status["wsrep_local_state"] != 4
    }' && [ -n "$HACC_AS_CLIENT" ] || exit 0

# Containers of earlier releases have no configuration.
if [ -e /etc/hacc/configuration ]; then
    # A probe has 15 s.
    IFS=. read -r now _ </proc/uptime
    left=$((began + 13 - now))
    timeout $((left > 1 ? left : 1)) /etc/hacc/files/configure report 2>/dev/null || echo 'uncompared the users and settings could not be compared with the topology'
fi &
trap wait EXIT
sql -e "SET max_statement_time = 1;
    SELECT CONCAT('warning Galera does not replicate the rows of ', MIN(CONCAT(table_schema, '.', table_name)),
        IF(COUNT(*) > 1, CONCAT(' and ', COUNT(*) - 1, ' more'), ''), ': copy them into InnoDB tables')
    FROM information_schema.tables WHERE table_schema NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema') AND table_type = 'BASE TABLE'
        AND engine IN ('MyISAM', 'Aria', 'MEMORY', 'CSV', 'ARCHIVE') AND NOT FIND_IN_SET(CONCAT('REPLICATE_', engine), @@wsrep_mode) HAVING COUNT(*) > 0" | grep '^warning ' &

set -- -h 127.0.0.1 -P "${SQL_PORT:-3306}"
[ -z "${TLS_VERIFY-}" ] || set -- "$@" --ssl --skip-ssl-verify-server-cert
if [ "${TLS_VERIFY-}" = required ]; then
    own=/run/galera/certificate.pem
    if ! openssl verify -purpose sslclient -CAfile /run/galera/authority.pem -untrusted $own $own >/dev/null 2>&1; then
        echo 'note no login was tried: the certificate of the servers is not valid for a client'
        exit 0
    fi
    set -- "$@" --ssl-cert=$own --ssl-key=/run/galera/key.pem
fi
# Like a commit, this read waits for the other servers.
export MYSQL_PWD="$APP_PASSWORD"
reply=$(sql "$@" -u "$DATABASE" -D "$DATABASE" -e 'SET wsrep_sync_wait = 1; SELECT @@read_only' | tail -n 1)
case $reply in
0 | OFF) ;;
ERROR\ 1040*) printf '%s\n' "unavailable a query of the user $DATABASE fails: $reply" 'advice close idle clients, or raise connections= of the piece' ;;
ERROR\ 104[459]* | ERROR\ 1698*) printf '%s\n' "unavailable a query of the user $DATABASE fails: $reply" 'advice the login or its database was changed outside the topology: undo that, or load a backup with hacc restore' ;;
'' | ERROR*) echo "unavailable a query of the user $DATABASE fails: ${reply:-no reply within 5 s}" ;;
*) echo 'unavailable read_only is set' ;;
esac
