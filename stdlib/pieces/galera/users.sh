# shellcheck shell=bash disable=SC2154
# The declared databases and users, for `configure`.
#
# mysql.hacc_declared lists those that hacc has created; no others are changed or dropped. A row is written before its
# object, and deleted after it, so an interrupted run can be repeated. `revision` changes whenever a user loses access.

# In the order of SHOW GRANTS.
declare -A privileges=(
	[owner]='ALL PRIVILEGES'
	[read-write]='SELECT, INSERT, UPDATE, DELETE, CREATE TEMPORARY TABLES, LOCK TABLES, EXECUTE, SHOW VIEW'
	[read-only]='SELECT, SHOW VIEW'
)
# `wanted` and `found` hold the statements that define each user. The keys of the others are `KIND NAME`.
declare -A wanted=() found=() existing=() owned=()
databases=()

# Sets `name` to that of the database or user in the name of a variable.
decode() {
	name=${1#*_}
	name=${name//_1/-}
	name=${name//_0/_}
}

read_wanted() {
	local variable name entry hash hashes login passwords=()
	local -A second=()
	for variable in "${!HACC_SECOND_@}"; do
		entry=${variable%_PASSWORD}
		[[ $entry == "$variable" ]] || second[${!entry}]=$(hash_of "${!variable}")
	done
	for variable in "${!PASSWORD_@}"; do passwords+=("${!variable}"); done
	hashes=$(hash_of "${passwords[@]}")
	for variable in "${!PASSWORD_@}"; do
		read -r hash
		decode "$variable"
		login="BY PASSWORD '$hash'"
		[[ ${second[$name]:-$hash} == "$hash" ]] || login="VIA mysql_native_password USING '$hash' OR mysql_native_password USING '${second[$name]}'"
		wanted[$name]="CREATE USER \`$name\`@\`%\` IDENTIFIED $login${REQUIRE:+ REQUIRE $REQUIRE}"
	done <<<"$hashes"
	for variable in "${!ACCESS_@}"; do
		decode "$variable"
		databases+=("$name")
		for entry in ${!variable}; do
			# In a grant, `_` is a wildcard.
			wanted[${entry%=*}]+=$'\n'"GRANT ${privileges[${entry#*=}]} ON \`${name//_/\\_}\`.* TO \`${entry%=*}\`@\`%\`"
		done
	done
}

read_found() {
	local rows line name kind revision queries='' plain="RLIKE '^[A-Za-z0-9_-]+\$'"
	existing=() owned=() found=()
	rows=$(sql <<<"SELECT 'user', user FROM global_priv WHERE host = '%' AND user $plain;
		SELECT 'database', schema_name FROM information_schema.schemata WHERE schema_name $plain; SHOW TABLES LIKE 'hacc_declared'")
	while read -r kind name; do existing[$kind${name:+ $name}]=1; done <<<"$rows"
	[[ ${existing[hacc_declared]-} ]] || return 0
	# A declared name can become that of database=.
	rows=$(sql <<<"SELECT kind, name, revision FROM hacc_declared WHERE name != '$DATABASE' AND name $plain")
	[[ $rows ]] || return 0
	while read -r kind name revision; do
		owned[$kind $name]=$revision
		[[ $kind == user && ${existing[user $name]-} ]] || continue
		queries+="SELECT '=$name'; SHOW CREATE USER \`$name\`@'%'; SHOW GRANTS FOR \`$name\`@'%';"
	done <<<"$rows"
	rows=$(sql <<<"$queries")
	while IFS= read -r line; do
		case $line in
		=*) name=${line#=} ;;
		*' GRANT OPTION'*) found[$name]+=$line$'\n' ;;
		'' | 'GRANT USAGE ON *.* '* | *' TO PUBLIC') ;;
		*) found[$name]+=$line$'\n' ;;
		esac
	done <<<"$rows"
}

# Whether the first text has every line of the second.
includes() {
	local line
	while IFS= read -r line; do
		[[ -z $line || $'\n'$1$'\n' == *$'\n'"$line"$'\n'* ]] || return 1
	done <<<"$2"
}

without_passwords() { sed -E "s/ IDENTIFIED (BY PASSWORD|VIA mysql_native_password USING)( '\*[0-9A-F]{40}'| OR mysql_native_password USING)+//" <<<"$1"; }
hashes_in() { grep -oE '\*[0-9A-F]{40}' <<<"$1"; }

# Calls a function with each difference: WHAT NAME.
compare_users() {
	local name
	for name in "${!owned[@]}"; do
		[[ $name != 'user '* || ${wanted[${name#* }]-} ]] || "$1" revoked "${name#* }"
	done
	for name in "${databases[@]}"; do
		[[ ${existing[database $name]-} ]] || "$1" no-database "$name"
	done
	for name in "${!wanted[@]}"; do
		if [[ -z ${existing[user $name]-} ]]; then
			"$1" no-user "$name"
		elif [[ -z ${owned[user $name]-} ]]; then
			"$1" foreign "$name"
		elif ! includes "${wanted[$name]}" "${found[$name]}"; then
			if [[ $(without_passwords "${wanted[$name]}" | sort) == "$(without_passwords "${found[$name]%$'\n'}" | sort)" ]]; then
				"$1" password "$name"
			else
				"$1" changed "$name"
			fi
		elif ! includes "${found[$name]}" "${wanted[$name]}"; then
			"$1" no-grant "$name"
		fi
	done
}

describe_user() {
	case $1 in
	revoked) echo "drift the user $2 is no longer declared" ;;
	no-database | no-user) echo "drift the ${1#no-} $2 is missing" ;;
	foreign) echo "drift the user $2 is declared, but hacc has not created it" ;;
	*) echo "drift the user $2 has another password or other rights than declared" ;;
	esac
}

repair_user() {
	local statements=${wanted[$2]-}
	statements=${statements//$'\n'/;}
	case $1 in
	revoked) sql <<<"DROP USER IF EXISTS \`$2\`@'%'; DELETE FROM hacc_declared WHERE kind = 'user' AND name = '$2'" ;;
	no-database) sql <<<"REPLACE hacc_declared VALUES ('database', '$2', UUID()); CREATE DATABASE IF NOT EXISTS \`$2\`" ;;
	no-user | changed) sql <<<"REPLACE hacc_declared VALUES ('user', '$2', UUID()); CREATE OR REPLACE ${statements#CREATE };" ;;
	# The user keeps its rights meanwhile, and its sessions if it only gains a password.
	password)
		includes "$(hashes_in "$statements")" "$(hashes_in "${found[$2]}")" || sql <<<"REPLACE hacc_declared VALUES ('user', '$2', UUID())"
		statements=${statements%%;*}
		sql <<<"ALTER ${statements#CREATE }"
		;;
	no-grant) sql <<<"${statements#*;}" ;;
	foreign) foreign=$2 ;;
	esac
}

# Notes the users with which this server's sessions are in line.
remember_users() {
	local name
	for name in "${!owned[@]}"; do
		[[ $name != 'user '* ]] || echo "${name#* } ${owned[$name]}"
	done >"$run/users"
}

create_records() {
	[[ $(sql <<<"SHOW TABLES LIKE 'hacc_declared'") ]] || sql <<<"CREATE TABLE IF NOT EXISTS hacc_declared (kind VARCHAR(8), name VARCHAR(64),
		revision CHAR(36) NOT NULL DEFAULT 'adopted', PRIMARY KEY (kind, name)) ENGINE = InnoDB COLLATE ascii_bin"
}

apply_users() {
	local foreign='' name revision
	read_wanted
	read_found
	[[ ${#databases[@]} == 0 || ${existing[hacc_declared]-} ]] || create_records
	compare_users repair_user
	read_found
	# Another server can have made the change, but each has to end its own sessions.
	touch "$run/users"
	while read -r name revision; do
		[[ ${owned[user $name]-} == "$revision" ]] || end_sessions "$name"
	done <"$run/users"
	remember_users
	[[ -z $foreign ]] || die "the user $foreign exists, but hacc has not created it. Declare another name." \
		"Or let hacc replace its password and rights: INSERT INTO mysql.hacc_declared (kind, name) VALUES ('user', '$foreign')"
}

report_users() {
	local name
	read_wanted
	read_found
	compare_users describe_user
	for name in "${!existing[@]}"; do
		[[ $name != 'user '* || $name == "user $DATABASE" || ${owned[$name]-}${wanted[${name#* }]-} ]] || echo "note the $name is not declared"
	done
}

drop_database() {
	read_wanted
	read_found
	[[ " ${databases[*]} " != *" $1 "* ]] || die "the database $1 is declared again"
	if [[ ${owned[database $1]-} ]]; then
		sql <<<"DROP DATABASE IF EXISTS \`$1\`; DELETE FROM hacc_declared WHERE kind = 'database' AND name = '$1'"
	elif [[ ${existing[database $1]-} ]]; then
		echo "galera: the database $1 stays, because no block \`database\` has created it. Drop it yourself." >&2
	fi
}
