# Two linked clusters: messages that are published in one and consumed in the other, while something fails.
# shellcheck shell=bash disable=SC2154

# entry N: the N-th port that the edge publishes.
entry() { awk -F '\t' -v n="$1" '$1 == "entry" && ++i == n { print $3 ":" $4 }' "$facts"; }

# way_begin NAME OPTION…: a publisher and a consumer (client/links.py); a message has arrived when this returns.
way_begin() {
	local name=$1
	shift
	way=$work/way/$name
	mkdir -p "$way"
	rm -f "$way"/*
	case " $* " in *' --count '*) : >"$way/counts" ;; esac
	AMQP_PASSWORD=$password python3 "$here/client/links.py" --user "$user" --state "$way/state" --out "$way/out" "$@" 2>"$way/errors" &
	load_pid=$!
	while [ ! -s "$way/state" ]; do
		if ! kill -0 "$load_pid" 2>/dev/null; then
			no "$name: a message arrives" "$(tail -n 1 "$way/errors")"
			whereabouts
			load_pid=''
			return 1
		fi
		sleep 0.1
	done
}

# way_end WHAT MOST [LEAST]: no confirmed message is lost, and at most MOST arrive twice ("any": seen, not judged); at least LEAST stay at home.
way_end() {
	local code=0 confirmed lost duplicated foreign said most=$2 stays=${3:-0}
	# With --count, the client ends by itself.
	[ -e "$way/counts" ] || kill -TERM "$load_pid" 2>/dev/null || true
	wait "$load_pid" || code=$?
	load_pid=''
	[ "$code" -eq 0 ] || { no "$1: the account is written" "$(tail -n 1 "$way/errors")"; return; }
	IFS=$'\t' read -r confirmed lost duplicated foreign <"$way/out"
	said="$confirmed confirmed, $lost not arrived, $duplicated twice"
	if [ "$lost" -ne "$stays" ]; then
		no "$1" "$said, expected $stays not to arrive"
		sed 's/^/     /' "$way/errors"
		whereabouts
	elif [ "$foreign" -ne 0 ]; then no "$1" "$foreign of nobody"
	elif [ "$most" != any ] && [ "$duplicated" -gt "$most" ]; then no "$1" "$said"
	else ok "$1" "$said"; fi
	row "$current" "$(releases_of_tree)" - - - "$confirmed" "$((lost - stays))" "$duplicated" "$1"
}

# whereabouts: tells lost messages from those that wait for a link, or that no binding routes.
whereabouts() {
	local broker
	for broker in $(containers broker); do
		echo "     $broker: $(lengths "$broker" | paste -sd ' '); federation links: $(link_status "$broker" federation)"
		echo "       shovels: $(link_status "$broker" shovel 2>/dev/null)"
		dropped "$broker" | sed 's/^/       dropped: /' || true
		replicas "$broker" | sed 's/^/       replica: /' || true
		docker exec "$broker" timeout 60 rabbitmqctl --quiet list_bindings --no-table-headers source_name destination_name routing_key |
			awk -F '\t' '$1 { print "       binding: " $1 " to " $2 " with \"" $3 "\"" }' || true
		# Later steps of the scenario push these lines out of the last words.
		docker logs --since 10m "$broker" 2>&1 | grep -E '[Ss]hovel|queue |\[(error|warning)\] <[0-9.]*> [^ ]' | tail -n 30 | cut -c1-300 | sed 's/^/       log: /' || true
	done
}

# dropped CONTAINER: its counters of unroutable and dead-lettered messages since its boot, from RabbitMQ 3.9 on.
dropped() {
	docker exec "$1" timeout 60 rabbitmqctl eval '[{Name, N} || Counters <- maps:values(rabbit_global_counters:overview()),
		{Name, N} <- maps:to_list(Counters), N > 0, re:run(atom_to_list(Name), "unroutable|dead_lettered") =/= nomatch].' 2>/dev/null
}

# replicas CONTAINER: what its replica of each quorum queue holds. `list_queues` shows statistics, and 0 where it has none.
replicas() {
	docker exec "$1" timeout 60 rabbitmqctl eval '[begin
		{Name, _} = Leader = amqqueue:get_pid(Q),
		Held = case catch ra:local_query({Name, node()}, fun rabbit_fifo:overview/1) of
			{ok, {_, Overview}, Leads} -> {maps:with([num_messages, num_checked_out, num_consumers], Overview), {leader, Leads}};
			Other -> Other
		end,
		io:format("~w, registered ~w~n", [Held, Leader])
	end || Q <- rabbit_amqqueue:list(), amqqueue:get_type(Q) == rabbit_quorum_queue], ok.' | grep -vx ok
}

# releases_of_tree: the releases of RabbitMQ, from the first cluster to the last.
releases_of_tree() {
	containers broker | xargs docker inspect -f '{{.Config.Image}}' | sed 's/.*:\([0-9.]*\).*/\1/' | sort -Vu | paste -sd / -
}

# of_cluster PREFIX: the brokers whose names begin so.
of_cluster() { containers broker | grep -- "-$1[0-9]*\$"; }

# link_status CONTAINER shovel|federation: the states of its links.
link_status() {
	docker exec "$1" timeout 60 rabbitmqctl --quiet "$2_status" --formatter json | python3 -c 'import json, sys
links = json.load(sys.stdin)
states = [str(link.get("state", link.get("status"))) for link in links]
print(len(states), *states)
sys.exit(not states or any(state != "running" for state in states))'
}

# send ENTRY QUEUE N: so many messages, each confirmed.
send() {
	AMQP_PASSWORD=$password python3 - "$here" "$user" "$@" <<-'END'
		import os, sys
		sys.path.insert(0, sys.argv[1])
		from amqp import Connection
		user, entry, queue, count = sys.argv[2:]
		host, port = entry.split(":")
		connection = Connection(host, int(port), user, os.environ["AMQP_PASSWORD"])
		connection.open_channel()
		for n in range(int(count)):
		    connection.publish(queue, f"sent-{n}".encode())
		connection.close()
	END
}

lengths() { docker exec "$1" timeout 60 rabbitmqctl --quiet list_queues --no-table-headers name messages; }
empty() { lengths "$1" | awk '{ print; n += $2 } END { exit n > 0 }'; }
holds() { lengths "$1" | awk -v name="$2" -v n="$3" '$1 == name { print; found = $2 == n } END { exit !found }'; }
