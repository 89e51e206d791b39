# One broker serves all clients. It dies, another one takes over; the first one comes back, and waits.
# shellcheck shell=bash disable=SC2154

scenario() {
	local first second
	settled 300 && load_begin || return 0
	first=$(serving)
	verdict 'one broker serves all clients' one "$first"
	# shellcheck disable=SC2086 # a word, as the line before shows
	the_failure crash $first
	sleep 5
	second=$(serving)
	verdict 'another one takes over' other "$first" "$second"
	settled 120 || true
	# Clients that connect now go to the one that serves.
	verdict 'a new client' amqp --message
	verdict "$first is back, and waits" one "$second"
	load_end all "$(after_check 1)" 0
	verdict 'the others waited all the time' one "$second"
}

# serving: the brokers with connections through the balancer.
serving() {
	local container
	for container in $(containers broker); do
		[ "$(docker exec "$container" timeout 60 rabbitmqctl --quiet list_connections --no-table-headers pid 2>/dev/null | grep -c "rabbit@$(docker inspect -f '{{.Config.Hostname}}' "$container")\\." || true)" -eq 0 ] ||
			printf '%s\n' "$container"
	done
}

one() { printf '%s\n' "$1"; [ -n "$1" ] && [ "$(wc -w <<<"$1")" -eq 1 ] && { [ -z "$(serving)" ] || [ "$(serving)" = "$1" ]; }; }
other() { printf '%s, then %s\n' "$1" "$2"; [ "$1" != "$2" ] && [ "$(wc -w <<<"$2")" -eq 1 ]; }
