# shellcheck shell=bash disable=SC2154
# Which machines may join, and which server gets the clients. For `configure`.

admitted=${ADMITTED-}${ADMITTED_WITNESS:+,$ADMITTED_WITNESS}

# MariaDB has this table from 10.10 on. Without rows, it admits every address.
# A bootstrap empties it on one server only. A replicated row would then fail on the others, so each server keeps its own.
with_allowlist() {
	[[ -z $admitted || ${OPTIONS-} == *wsrep[-_]allowlist* ]] || sql <<<"SET wsrep_on = OFF, sql_log_bin = 0; /*M!101000 $1 */"
}

admit_members() { with_allowlist "INSERT IGNORE INTO wsrep_allowlist VALUES ('${admitted//,/\'), (\'}')"; }
forget_others() { with_allowlist "DELETE FROM wsrep_allowlist WHERE NOT FIND_IN_SET(ip, '$admitted')"; }

report_members() {
	with_allowlist "SELECT 'drift mysql.wsrep_allowlist differs from the members' FROM wsrep_allowlist
		HAVING NOT GROUP_CONCAT(ip ORDER BY BINARY ip) <=> '$(tr , '\n' <<<"$admitted" | LC_ALL=C sort -u | paste -sd,)'"
}

# HAProxy chooses again only when its server fails a check, so `answer` lets those fail for some seconds.
yield_to_preferred() {
	local member now answer former=''
	[[ ! -e $run/preferred ]] || former=$(<"$run/preferred")
	if [[ ${PREFERRED:-$NODE} == "$NODE" ]]; then
		rm -f "$run/preferred"
		return
	fi
	for member in ${ADMITTED//,/ }; do
		answer=$(ask "$member:$STATE_PORT")
		[[ $answer == *' 200 OK'*$'\n'"name $PREFERRED"$'\n'* ]] || continue
		# Clients with short connections are not always visible: only those of the preferred server show that it is chosen.
		[[ $answer == *$'\nclients 0\n'* ]] || grep -q '^clients [1-9]' "$run/response" || return 0
		# HAProxy has to see a server that has just started.
		sleep 2
		IFS=. read -r now _ </proc/uptime
		echo $((now + 25)) >"$run/yield"
		sleep 3
		for _ in {1..7}; do
			if grep -q '^clients [1-9]' "$run/response"; then sleep 1; fi
		done
		# Another primary= has reloaded HAProxy, whose old process keeps its sessions and runs no checks.
		if [[ $former != "$PREFERRED" ]] && grep -q '^clients [1-9]' "$run/response"; then
			end_sessions
			sleep 3
		fi
		echo 0 >"$run/yield"
		echo "$PREFERRED" >"$run/preferred"
	done
}
