# A cluster on this machine's Docker, with HTTP clients. The caller sets $here and $cluster.
# shellcheck shell=bash disable=SC2154,SC2034 # the libraries set and read these variables

# shellcheck source=tests/programs/lib/common.sh
. "$here/../programs/lib/common.sh"
[ "$(id -u)" -eq 0 ] || die 'must run as root'
need_docker
compose=$(compose_of current)
hacc=${HACC:-${CARGO_TARGET_DIR:-$here/../../target}/debug/hacc}
[ -x "$hacc" ] || die "no $hacc: run cargo build"
[ -z "$(docker ps -aq --filter "name=^$cluster-")" ] || die "containers $cluster-… exist already"
work=$(mktemp -d /var/tmp/hacc-lab.XXXXXX)
run_as=root reach=--local home=$work/home topology=$work/site/topo.kdl
for name in lab operator; do
	# shellcheck source=/dev/null
	. "$here/lib/$name.sh"
done

remove_cluster() {
	docker ps -aq --filter "name=^$cluster-" | xargs -r docker rm -f --volumes
	docker volume ls -q --filter "name=^$cluster-" | xargs -r docker volume rm
	docker network ls -q --filter "name=^$cluster-" | xargs -r docker network rm
} >/dev/null

finish() {
	local code=$?
	jobs -p | xargs -r kill 2>/dev/null || true
	remove_cluster
	rm -rf "$work"
	exit "$code"
}
trap finish EXIT
mkdir -p "$home" "$work/site"
install -m 0755 "$hacc" "$work/hacc"
give_compose
"$here/images" --release sid haproxy nginx application

declare -A clients
# start_clients NAME ARGUMENT…: those of client/web.py.
start_clients() {
	python3 "$here/client/web.py" "${@:2}" >"$work/clients-$1" 2>&1 &
	clients[$1]=$!
}

# stop_clients WHAT CODE: a verdict for each, which is ok with this exit code.
stop_clients() {
	local name code
	sleep 1
	kill "${clients[@]}"
	for name in "${!clients[@]}"; do
		code=0
		wait "${clients[$name]}" || code=$?
		if [ "$code" -eq "$2" ]; then ok "$1: $name" "$(cat "$work/clients-$name")"; else no "$1: $name" "$(cat "$work/clients-$name")"; fi
	done
	clients=()
}

conclude() {
	printf '%s passed, %s failed\n' "$passed" "$failed"
	[ "$failed" -eq 0 ]
}
