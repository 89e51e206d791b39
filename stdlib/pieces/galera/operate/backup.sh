# shellcheck shell=bash disable=SC2154,SC2016
set -o pipefail
export LC_ALL=C
options=(--skip-ssl --default-character-set=utf8mb4 --max-allowed-packet=1G)
own="NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema', '#mysql50#lost+found', '#mysql50#.sst')"
accounts="mysql.user WHERE NOT (host = 'localhost' AND user IN ('root', 'mysql', 'mariadb.sys'))"
divider='-- hacc backup: users, roles and grants'

# Its reads wait until this server has applied all confirmed writes.
sql() { mariadb "${options[@]}" --loose-skip-print-query-on-error --init-command='SET wsrep_sync_wait = 1' -NBr "$@"; }

list_databases() {
    sql -e "SELECT schema_name FROM information_schema.schemata WHERE schema_name $own" >"$work/databases"
    mapfile -t databases <"$work/databases"
}

# Prints `accounts` without the users of the blocks `database`.
undeclared() {
    local marks
    marks=$(sql -e "SHOW TABLES FROM mysql LIKE 'hacc_declared'") || return
    echo "$accounts${marks:+ AND NOT (host = '%' AND BINARY user IN (SELECT name FROM mysql.hacc_declared WHERE kind = 'user'))}"
}

# Those of `mariadb-dump --system=users` would also set the passwords of users that exist.
dump_accounts() {
    local accounts=$accounts
    # Declared users come from the topology, so a restore brings back none that was revoked.
    accounts=$(undeclared)
    sql -e "SELECT CONCAT('CREATE ROLE IF NOT EXISTS ', QUOTE(user), ' WITH ADMIN root@localhost;') FROM $accounts AND is_role = 'Y' AND user != 'PUBLIC'"
    sql -e "SELECT CONCAT('SHOW CREATE USER ', QUOTE(user), '@', QUOTE(host), ';') FROM $accounts AND is_role = 'N'" |
        sql | sed 's/^CREATE USER/& IF NOT EXISTS/; s/$/;/'
    sql -e "SELECT CONCAT('SHOW GRANTS FOR ', QUOTE(user), IF(is_role = 'Y', '', CONCAT('@', QUOTE(host))), ';') FROM $accounts" |
        sql | sed -E 's/ IDENTIFIED (BY|VIA) .*( WITH GRANT OPTION)/\2/; s/ IDENTIFIED (BY|VIA) .*//; s/$/;/'
}

# dump_data OPTION…
dump_data() {
    local history
    list_databases
    # MariaDB cannot dump a history that is ordered by transactions.
    history=$(sql -e "SELECT '--loose-dump-history' FROM information_schema.columns WHERE generation_expression = 'ROW START' AND data_type = 'bigint' HAVING COUNT(*) = 0")
    mariadb-dump "${options[@]}" --system=servers --replace
    # Galera limits the size of a transaction, and does not support LOCK TABLES.
    [[ ${#databases[@]} == 0 ]] || mariadb-dump "${options[@]}" --single-transaction --routines --events --hex-blob ${history:+"$history"} \
        --no-autocommit=0 --skip-add-locks --skip-disable-keys "$@" --databases -- "${databases[@]}"
    printf '%s\n' "$divider"
}

dump() {
    dump_data
    dump_accounts
}

# A view whose table was dropped would fail the dump. It becomes a comment.
salvage() {
    local ignored broken="FROM information_schema.views WHERE table_schema $own
        AND (table_schema, table_name) NOT IN (SELECT table_schema, table_name FROM information_schema.columns)"
    sql -e "SELECT CONCAT('--ignore-table=', table_schema, '.', table_name) $broken" >"$work/ignored"
    mapfile -t ignored <"$work/ignored"
    dump_data "${ignored[@]}"
    dump_accounts
    sql -e "SELECT CONCAT('invalid view ', table_schema, '.', table_name, ': ', view_definition) $broken" | sed 's/^/-- /'
}

contents() {
    sql information_schema -e "SELECT CONCAT('table ', table_schema, '.', table_name) FROM tables WHERE table_schema $own LIMIT 3;
        SELECT CONCAT('routine ', routine_schema, '.', routine_name) FROM routines WHERE routine_schema $own LIMIT 3;
        SELECT CONCAT('event ', event_schema, '.', event_name) FROM events LIMIT 3"
}

# Counts the objects and rows of a dump. Each row has a line.
inventory() {
    awk '/^DELIMITER / { in_program = $2 != ";" }
        in_program && !/^(CREATE|\/\*![0-9]+ CREATE)/ { next }
        in_program { if (match($0, / (PROCEDURE|FUNCTION|TRIGGER|EVENT|PACKAGE BODY|PACKAGE) /)) print 1, "programs of the kind" substr($0, RSTART, RLENGTH) "in " database; next }
        /^INSERT INTO / { inserts = 1; if (/ VALUES *$/) next }
        inserts { rows[table]++; inserts = !/;$/; next }
        sub(/^-- Current Database: /, "") { database = $0; if (!seen[$0]++) print 1, "database " $0 }
        sub(/^-- (Table structure for table|Sequence structure for) /, "") { print 1, "table " (table = database "." $0) }
        sub(/^-- Final view structure for view /, "") { print 1, "view " database "." $0 }
        /^CREATE (USER|ROLE) IF NOT EXISTS / { sub(/;$/, ""); print 1, "account " $6 }
        END { for (table in rows) printf "%.0f rows of %s\n", rows[table], table }'
}

# Runs all statements of its input, also after an error, and prints the errors.
attempt() {
    { cat && echo "SELECT 'hacc: end';"; } | sql --comments --force --skip-reconnect >"$work/output" 2>&1 || :
    grep -a '^ERROR' "$work/output" || :
    grep -qx 'hacc: end' "$work/output" || echo 'ERROR: mariadb has ended early'
}

# statements sequences|tables|views: one part of the dump, with the settings at its start.
statements() {
    awk -v wanted="$1" -v divider="$divider" -v refused="$refused" -v notes="$work/converted" '
        $0 == divider { exit }
        /^DELIMITER / { in_program = $2 != ";" }
        part == "" && /^-- Current Database: / { part = "tables" }
        !in_program && /^-- Final view structure for view / { part = "views" }
        !in_program && /^-- Table structure for table / { table = substr($0, 30); converts = 0 }
        !in_program && wanted == "tables" && refused != "" && $0 ~ "^[)] ENGINE=(" refused ")[ ;]" && (converts = sub(/=[A-Za-z]+/, "=InnoDB")) {
            # InnoDB refuses these options. A comment follows them, and can have any text.
            at = index($0 " COMMENT=", " COMMENT="); head = substr($0, 1, at - 1)
            gsub(/ (ROW_FORMAT|PAGE_CHECKSUM|TRANSACTIONAL|KEY_BLOCK_SIZE)=[A-Z0-9]+/, "", head)
            $0 = head substr($0, at)
            print "note the table " table " now has the engine InnoDB, because Galera would not replicate its rows" >>notes
        }
        converts && /^[ (]*(SUB)?PARTITION / { gsub(/ ENGINE = [A-Za-z]+/, " ENGINE = InnoDB") }
        /;$/ { converts = 0 }
        part == "" || part == wanted || !in_program && (/^USE / || wanted == "sequences" && /^CREATE (DATABASE|SEQUENCE) /)' "$work/backup"
}

# Views outlast the user that defined them, but cannot be created without it. It exists, locked, until the load ends.
lend_definers() {
    sed -nE 's/^(\/\*!50013|CREATE) DEFINER=(`[^`]*`@`[^`]*`) .*/\2/p' "$work/backup" | sort -u | while IFS= read -r definer; do
        if ! sql -e "SHOW GRANTS FOR $definer" >/dev/null 2>&1; then
            sql -e "CREATE USER $definer ACCOUNT LOCK"
            echo "; DROP USER IF EXISTS $definer" >>"$work/.settings"
            sql -e "GRANT SELECT, EXECUTE ON *.* TO $definer"
            note "views or routines have the definer $definer, which does not exist"
        fi
    done
}

list_logins() { sql -e "SELECT CONCAT(QUOTE(user), '@', QUOTE(host)) FROM $accounts AND is_role = 'N'" | sort; }

# An earlier restore may have locked them.
unlock_saved_logins() {
    # shellcheck disable=SC2016 # the quotes of SQL
    sed -nE '/ ACCOUNT LOCK/d; s/^CREATE USER IF NOT EXISTS ((`[^`]*`)+@(`[^`]*`)+).*/ALTER USER \1 ACCOUNT UNLOCK;/p' "$work/accounts" | attempt >/dev/null
}

# Those that only the backup has.
lock_new_logins() {
    list_logins | comm -13 "$work/logins" - | while IFS= read -r login; do
        sql -e "SET sql_mode = ''; ALTER USER $login ACCOUNT LOCK"
        note "the user $login $locked"
    done
}

# Takes out of $work/accounts the grants that existing accounts lack: they may have been revoked.
# Not in a new cluster, which has no data, and only the accounts of the topology.
keep_rights() {
    local signs others
    others=$(undeclared)
    signs=$(contents)
    signs+=$(sql -e "SELECT 1 FROM $others AND NOT (host = '%' AND user = '$DATABASE')")
    [[ $signs ]] || return 0
    sql -e "SELECT 'PUBLIC' UNION ALL SELECT CONCAT('\`', REPLACE(user, '\`', '\`\`'), IF(is_role = 'Y', '', CONCAT('\`@\`', host)), '\`') FROM mysql.user" >"$work/present"
    dump_accounts >>"$work/present"
    mv "$work/accounts" "$work/saved"
    awk -v kept="$kept" -v output="$work/accounts" '
        FILENAME == ARGV[1] { exists[$0]; next }
        !($0 in exists) && /^(GRANT|SET DEFAULT ROLE) / && match($0, /^([^`\047]|`[^`]*`|\047[^\047]*\047)* (TO|FOR) /) {
            name = substr($0, RLENGTH + 1)
            # Some releases quote the grantee of PROXY as a text.
            if (name ~ /^\047/) gsub(/\047/, "`", name)
            if (match(name, /^(PUBLIC|(`[^`]*`)+(@(`[^`]*`)+)?)/) && (name = substr(name, 1, RLENGTH)) in exists) {
                if (!seen[$0]++ && !/^GRANT USAGE ON \*\.\* TO [^ ]*;$/) print "note the account " name " " kept " " $0
                next
            }
        }
        { print >output }' "$work/present" "$work/saved" >&3
}

load() {
    sed -n "/^$divider\$/,\$p" "$work/backup" >"$work/accounts"
    [[ -s $work/accounts ]] || refuse 'the file is not a whole dump of hacc'
    inventory <"$work/backup" >"$work/expected"
    [[ $HACC_OLD_LOGINS ]] || keep_rights
    # The engines whose rows this server would refuse.
    refused=$(sql -e "SELECT engine FROM information_schema.global_variables,
            (SELECT 'MyISAM' AS engine UNION SELECT 'Aria' UNION SELECT 'MEMORY' UNION SELECT 'CSV' UNION SELECT 'ARCHIVE') AS engines
        WHERE variable_name = 'wsrep_mode' AND variable_value LIKE '%DISALLOW_LOCAL_GTID%' AND NOT LOCATE(UPPER(engine), variable_value)" | paste -sd'|')
    # As text, a row can be larger than the packet that wrote it. Events would change rows before they are counted.
    # The file undoes that, also for a load that was killed.
    [[ ! -s $work/.settings ]] || sql <"$work/.settings"
    sql -e "SELECT CONCAT('SET GLOBAL max_allowed_packet = ', @@global.max_allowed_packet, IF(@@event_scheduler = 'ON', ', event_scheduler = ON', ''))" >"$work/.settings"
    trap 'sql <"$work/.settings" && rm "$work/.settings"' EXIT
    sed 's/= [0-9][0-9]*/= 1073741824/; s/= ON/= OFF/' "$work/.settings" | sql
    list_databases
    for name in "${databases[@]}"; do sql -e "SET foreign_key_checks = 0; DROP DATABASE \`${name//\`/\`\`}\`"; done
    # A table can use a sequence of a later database. A view needs its definer, whose grants need the tables and routines.
    list_logins >"$work/logins"
    { cat "$work/accounts" && statements sequences; } | attempt >/dev/null
    if [[ $HACC_OLD_LOGINS ]]; then unlock_saved_logins; else lock_new_logins; fi
    statements tables | attempt >"$work/errors"
    [[ ! -e $work/converted ]] || cat "$work/converted" >&3
    sql -e "CREATE DATABASE IF NOT EXISTS \`$DATABASE\`"
    # MariaDB keeps the grants on a dropped table, column or routine, and a default role that was revoked. It refuses to set them again.
    attempt <"$work/accounts" | sed -E '/^ERROR (1054|1146|1305|1959) /d' >>"$work/errors"
    lend_definers
    statements views | attempt >>"$work/errors"
    head -n 4 "$work/errors"
    salvage | inventory >"$work/arrived"
    require_arrived
    [[ ! -s $work/errors ]]
}

settings() {
    sql information_schema -e "SELECT CONCAT(LOWER(variable_name), '=', variable_value) FROM global_variables WHERE variable_name IN (
            'lower_case_table_names', 'innodb_page_size', 'innodb_strict_mode', 'innodb_default_row_format', 'wsrep_provider', 'wsrep_max_ws_size', 'wsrep_mode');
        SELECT DISTINCT CONCAT('plugin_load_add=', plugin_library) FROM plugins WHERE plugin_library IS NOT NULL"
}

temporary() {
    DATABASE=mysql
    install -d -o mysql /run/mysqld "$work/server"
    printf '[mysqld]\n%s\n' "$1" | install -m 644 /dev/stdin /etc/mysql/conf.d/hacc.cnf
    mariadb-install-db --user=mysql --datadir="$work/server" --skip-test-db --skip-name-resolve
    mariadbd --user=mysql --datadir="$work/server" --innodb-flush-log-at-trx-commit=0 --binlog-format=ROW --innodb-autoinc-lock-mode=2 \
        --wsrep-on=ON --wsrep-cluster-address=gcomm:// --wsrep-node-address=127.0.0.1 &
}

answers() { sql -e 'SELECT 1 FROM mysql.user'; }
