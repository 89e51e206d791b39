# nginx follows the registrations, also while one server of Consul is dead or does not respond.
# shellcheck shell=bash disable=SC2154
# shellcheck source=tests/lab/lib/registry.sh
. "$here/lib/registry.sh"
# shellcheck source=tests/lab/lib/consul.sh
. "$here/lib/consul.sh"

scenario() {
	local container
	for container in $(everything); do
		verdict "$container is healthy" within 120 healthy "$container"
	done
	for _ in 1 2 3 4 5; do follows 'all is well' 5; done
	# Pauses first: a kill moves nginx's connections to another server.
	each_server pause unpause follows_after
	each_server pause unpause stays_after
	each_server kill start follows_after
	each_server kill start stays_after
}

# each_server FAULT REPAIR CHECK: the first two are commands of Docker.
each_server() {
	local server
	for server in $(containers server); do
		"$3" "$1" "$server"
		docker "$2" "$server" >/dev/null
		verdict "$server is back" within 90 answers "$server"
	done
}

# follows_after FAULT SERVER
follows_after() {
	docker "$1" "$2" >/dev/null
	follows "$1 $2" 30 "$2"
}

# stays_after FAULT SERVER: all instances go on running.
stays_after() {
	verdict "$1 $2: the instances stay or return" follow "$2" "$(instances)" stays 40 docker "$1" "$2"
	# Without any registration, nginx would use the declared instances.
	verdict "$1 $2: Consul has them" has_all "$2"
}

# follows WHAT SECONDS [ABSENT]: an instance that goes on running is deregistered, and registered again.
follows() {
	local instance
	instance=$(instances | tail -n 1)
	within 60 kv "$(other_server "${3-}")" get "$(of_register path "$instance")" >/dev/null || { no "$1: $instance is registered"; return; }
	verdict "$1: it disappears" follow "${3-}" "$instance" disappears "$2" docker stop "$instance-register"
	verdict "$1: it appears" follow "${3-}" "$instance" appears "$2" docker start "$instance-register"
}

# follow ABSENT INSTANCES EVENT SECONDS COMMAND…
follow() {
	local instance answers=''
	for instance in $2; do answers+="$(docker exec "$instance" printenv HOSTNAME) "; done
	python3 "$here/client/follow.py" "$(api "$1")/kv/$(of_register path "$instance")" \
		"http://$(docker port "$(containers edge)" 80/tcp | head -n 1)/HOSTNAME" "${answers% }" "${@:3}"
}

# has_all ABSENT: each instance is a healthy service.
has_all() {
	local count
	count=$(curl -sf -m 10 --noproxy '*' "$(api "$1")/health/service/web?passing" |
		python3 -c 'import json, sys; print(len({entry["Service"]["ID"] for entry in json.load(sys.stdin)}))')
	echo "$count instances"
	[ "$count" -eq "$(instances | wc -l)" ]
}

# api ABSENT: the URL of another server.
api() {
	echo "http://$(docker inspect -f '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' "$(other_server "$1")"):8500/v1"
}

other_server() {
	containers server | grep -vx "$1" | head -n 1
}
