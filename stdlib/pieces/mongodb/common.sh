# shellcheck shell=bash disable=SC2034
# Paths and functions for the other scripts, which all run as root.

data=/data/db
# Exists only during a change of the key, while mongod has to accept both keys.
previous_key=$data/hacc-previous-key
# Emptied at each start.
runtime=/run/hacc
# Survives a restart, but not the container. Such a server does not add itself again: it may have been replaced.
was_member=/run/was-member
# The witness has none.
PASSWORD=${PASSWORD-}
# mongosh writes a log of each run to its home, which in the official image is the data volume.
export HOME=/root

log() {
	printf 'hacc: %s\n' "$*" >&2
}

die() {
	log "$@"
	exit 1
}

# new_value VARIABLE: a value is plain or in single quotes, and contains none.
new_value() {
	sed -n "s/^$1=//p" /etc/hacc/environment | tr -d "'"
}

# Call it in a subshell: mongod must not inherit the passwords of the users.
read_configuration() {
	# shellcheck source=/dev/null
	. /etc/hacc/configuration
}

# attempt ACTION: runs an action of replica-set.js once, for LIMIT seconds at most. If it fails, it prints why.
attempt() (
	read_configuration
	cd /etc/hacc/files || exit
	ACTION=$1 exec timeout "${LIMIT:-60}" mongosh --quiet --norc --nodb \
		--file connect.js --file members.js --file settings.js --file users.js --file replica-set.js 2>&1
)

# retry FAILURE COMMAND…: repeats a command until it succeeds, and exits after 5 minutes.
retry() {
	local deadline=$((SECONDS + 300)) reason
	until reason=$("${@:2}"); do
		[ $? -ne 3 ] || die "$1: $reason."
		((SECONDS < deadline)) || die "$1${reason:+: $reason}. Read the logs of the servers, and repeat this step when all are healthy."
		sleep 2
	done
}

# The parent of mongod starts it again, with new options and keys.
restart_mongod() {
	local server
	server=$(<"$data/mongod.lock")
	touch "$runtime/restart"
	kill "$server"
	retry 'mongod has not stopped for its restart' test ! -e "$runtime/restart"
}

# check_key KEY: exits unless mongod accepts it. mongod ignores spaces.
check_key() {
	local LC_ALL=C key=${1// /}
	[[ $key != *[^A-Za-z0-9+/=]* ]] && ((${#key} >= 6 && ${#key} <= 1024)) && return
	die "mongod cannot start with the secret $SET-key. Give it 6 to 1024 characters of A-Z, a-z, 0-9, +, / and =."
}
