# Debian's docker-registry, over HTTP and with a login. Its files are in $work/registry.
# shellcheck shell=bash disable=SC2154

registry_pids=()

# registry_program: its path. The package is only unpacked: an installed one would start a service on every address.
registry_program() {
	local folder=$cache/docker-registry part
	if [ ! -x "$folder/usr/bin/docker-registry" ]; then
		mkdir -p "$cache"
		part=$(mktemp -d "$folder.XXXXXX")
		(cd "$part" && apt-get download -qq docker-registry && dpkg -x ./*.deb root && mv -T root "$folder") >/dev/null 2>&1 || true
		rm -rf "$part"
	fi
	[ -x "$folder/usr/bin/docker-registry" ] || die 'apt cannot download docker-registry'
	printf '%s\n' "$folder/usr/bin/docker-registry"
}

# start_registry ADDRESS:PORT [WORD…]: the words precede the program, such as `nsenter -t PID -n`; they must end in an exec.
# All registries of a run have the same images and the same login, so that one on loopback can fill one in another network.
start_registry() {
	local address=$1 folder=$work/registry program
	shift
	program=$(registry_program) || exit
	if [ ! -f "$folder/htpasswd" ]; then
		mkdir -p "$folder/images"
		(umask 077 && od -An -tx1 -N12 /dev/urandom | tr -d ' \n' >"$folder/password")
		# The registry reads only bcrypt.
		perl -e 'print "lab:", crypt(<STDIN>, q($2y$04$) . "l" x 21 . "e"), "\n"' <"$folder/password" >"$folder/htpasswd"
	fi
	cat >"$folder/$address.yml" <<-END
		version: 0.1
		storage: {filesystem: {rootdirectory: "$folder/images"}}
		http: {addr: "$address"}
		auth: {htpasswd: {realm: lab, path: "$folder/htpasswd"}}
	END
	"$@" "$program" serve "$folder/$address.yml" </dev/null >"$folder/$address.log" 2>&1 3>&- &
	registry_pids+=($!)
	for _ in $(seq 100); do
		! grep -q 'listening on' "$folder/$address.log" || return 0
		sleep 0.1
	done
	die "the registry does not start: $(tail -n 1 "$folder/$address.log")"
}

stop_registries() {
	[ ${#registry_pids[@]} -gt 0 ] || return 0
	kill "${registry_pids[@]}" 2>/dev/null || true
	wait "${registry_pids[@]}" 2>/dev/null || true
	registry_pids=()
}

# registry_login ADDRESS:PORT [WORD…]: the words precede `docker`, such as `ssh m1`; they must pass standard input on.
registry_login() {
	local said
	said=$("${@:2}" docker login --username lab --password-stdin "$1" <"$work/registry/password" 2>&1) || die "no login to $1: $said"
}

# free_port: a TCP port of loopback.
free_port() { python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])'; }
