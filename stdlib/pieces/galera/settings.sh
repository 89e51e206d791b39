# shellcheck shell=bash disable=SC2154
# Tries the settings of the next build, and compares those of the running server with its start. For `configure`.

# MariaDB only warns when it replaces a value, or completes a name.
try_server_settings() {
	local complaints status=0
	{ echo '[mysqld]' && server_settings TRY_; } >"$1/my.cnf"
	mariadbd --defaults-file="$1/my.cnf" --user=mysql --datadir="$1" --skip-log-error --help --verbose >/dev/null 2>"$1/log" || status=$?
	complaints=$(grep -iE "unknown (variable|option|suffix)|while setting|adjusted to|option prefix|ambiguous|wasn't recognized|invalid|was removed|cannot take" "$1/log") || :
	[[ $status == 0 && -z $complaints ]] || die "MariaDB does not take a setting as it is written: ${complaints:-$(tail -n 3 "$1/log")}"
}

# Galera reads its options only when it starts a cluster. This one has no data, and listens on a free port of 127.0.0.1.
try_provider_settings() {
	local options trial
	options=$(provider_settings TRY_)
	[[ $options ]] || return 0
	[[ ${TRY_gcache__size:-0} =~ ^[0-9]+[KMGTkmgt]?$ ]] || die 'gcache.size needs a number, with K, M, G or T'
	: >"$1/log"
	timeout -s KILL 60 mariadbd --no-defaults --user=mysql --datadir="$1" --socket="$1/socket" --pid-file="$1/pid" --skip-networking \
		--innodb-buffer-pool-size=16M --innodb-log-file-size=8M --binlog-format=ROW --wsrep-on --wsrep-provider="$library" \
		--wsrep-cluster-address=gcomm:// --wsrep-node-address=127.0.0.1 \
		--wsrep-provider-options="${options}gcache.size=1M;gmcast.listen_addr=tcp://127.0.0.1:0" >"$1/log" 2>&1 &
	trial=$!
	while kill -0 "$trial" 2>/dev/null && ! grep -q 'New COMPONENT' "$1/log"; do sleep 0.2; done
	{ kill -KILL -- "-$trial" && wait "$trial"; } 2>/dev/null || :
	grep -q 'New COMPONENT' "$1/log" || die "Galera refuses one of $options $(grep -m 2 ERROR "$1/log")"
}

try_settings() (
	compgen -v TRY_ >/dev/null || exit 0
	folder=$(mktemp -d)
	trap 'rm -rf "$folder"' EXIT
	chown mysql: "$folder"
	try_server_settings "$folder"
	try_provider_settings "$folder"
)

# A server that gets the default wsrep_mode with its next start would fail the clients of such tables.
check_engines() {
	local tables
	[[ ! -v TRY_wsrep_mode ]] && ! grep -qi '^OPTIONS=.*wsrep[-_]mode' /etc/hacc/environment || return 0
	[[ $(sql <<<"SHOW GLOBAL VARIABLES WHERE variable_name = 'wsrep_mode' AND value NOT LIKE '%DISALLOW_LOCAL_GTID%'") ]] || return 0
	tables=$(sql <<<"SELECT CONCAT(table_schema, '.', table_name) FROM information_schema.tables
		WHERE table_schema NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema') AND engine != 'InnoDB' LIMIT 5" | paste -sd' ')
	[[ -z $tables ]] || die "after this change, MariaDB would refuse writes to tables that Galera does not replicate: $tables." \
		'Copy their rows into InnoDB tables, on the server that has them, and drop them. To keep them, and lose their rows at a failover, write: set "wsrep_mode" ""'
}

# Prints a statement for each setting of the topology that can change while the server runs, with its present value.
present_settings() {
	local names
	# From MariaDB 11.4 on, each option of Galera is a variable too.
	names=$(compgen -v SET_ | sed 's/^SET_//; s/\(.*\)__/wsrep_provider_\1_/' | paste -sd,) || :
	sql <<<"SELECT CONCAT('SET GLOBAL ', LOWER(variable_name), ' = ', IF(variable_type RLIKE 'INT|DOUBLE', global_value, QUOTE(global_value)), ';')
		FROM information_schema.system_variables
		WHERE read_only = 'NO' AND FIND_IN_SET(LOWER(variable_name), '$names,innodb_flush_log_at_trx_commit,wsrep_mode')"
}

# The server has converted units and words at its start, so its own values are the ones to compare with.
remember_settings() {
	present_settings >"$run/settings.next"
	mv "$run/settings.next" "$run/settings"
}

# Prints the statements that restore the settings.
changed_settings() {
	local present
	[[ -e $run/settings ]] || return 0
	present=$(present_settings)
	grep -vxFf <(echo "$present") "$run/settings" || :
}
