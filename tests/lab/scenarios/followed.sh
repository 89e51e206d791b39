# nginx follows the registrations, also while one server of Consul is dead or does not respond.
# shellcheck shell=bash disable=SC2154
# shellcheck source=tests/lab/lib/registry.sh
. "$here/lib/registry.sh"
# shellcheck source=tests/lab/lib/consul.sh
. "$here/lib/consul.sh"

scenario() {
	local container server
	for container in $(everything); do
		verdict "$container is healthy" within 120 healthy "$container"
	done
	for _ in 1 2 3 4 5; do follows 'all is well' 5; done
	# Before the kills, which would move nginx's connections away from that server.
	for server in $(containers server); do
		docker pause "$server" >/dev/null
		follows "$server does not respond" 30 "$server"
		docker unpause "$server" >/dev/null
		verdict "$server responds" within 90 answers "$server"
	done
	for server in $(containers server); do
		docker kill "$server" >/dev/null
		follows "$server is killed" 30 "$server"
		docker start "$server" >/dev/null
		verdict "$server is back" within 90 answers "$server"
	done
}

# follows WHAT SECONDS [ABSENT]: an instance that goes on running is deregistered, and registered again.
follows() {
	local instance server address client
	instance=$(instances | tail -n 1) server=$(containers server | grep -vx "${3-}" | head -n 1)
	address=$(docker inspect -f '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' "$server")
	client=(python3 "$here/client/follow.py" "http://$address:8500/v1/kv/$(of_register path "$instance")"
		"http://$(docker port "$(containers edge)" 80/tcp | head -n 1)/HOSTNAME" "$(docker exec "$instance" printenv HOSTNAME)")
	within 60 kv "$server" get "$(of_register path "$instance")" >/dev/null || { no "$1: $instance is registered"; return; }
	verdict "$1: it disappears" "${client[@]}" disappears "$2" docker stop "$instance-register"
	verdict "$1: it appears" "${client[@]}" appears "$2" docker start "$instance-register"
}
