# A second cluster takes over. What it had not fetched stays in the first one: late if that comes back, lost with its disk.
# shellcheck shell=bash disable=SC2154

# shellcheck source=tests/lab/lib/links.sh
. "$here/lib/links.sh"

scenario() {
	local first second
	first=$(entry 1) second=$(entry 2)
	settled 600 || return 0
	way_begin warm --from "$first" --to "$second" --publish orders --queue orders --count 100 || return 0
	way_end 'a consumer of the standby gets what the first confirms' 0

	verdict '100 messages that no consumer takes' send "$first" orders 100
	verdict 'they are in the first cluster' within 60 holds warm-a1 orders 100
	docker kill warm-a1 >/dev/null
	verdict 'the first is dead: the standby has none of them' takes "$second" 0 10
	way_begin warm --from "$second" --to "$second" --publish orders --queue orders --count 100 || return 0
	way_end 'the standby serves alone' 0
	docker start warm-a1 >/dev/null
	settled 300 || return 0
	verdict 'the first is back: the standby delivers all 100' takes "$second" 100 60
	way_begin warm --from "$second" --to "$first" --publish orders --queue orders --count 100 || return 0
	way_end 'the first works as the standby of the second' 0

	verdict '100 more that no consumer takes' send "$first" orders 100
	docker rm -f warm-a1 >/dev/null
	docker volume rm warm-a1-data >/dev/null
	up vm --no-deps --no-build a1
	settled 300 || return 0
	verdict 'the first is back without its disk: the 100 are lost' takes "$second" 0 10
	way_begin warm --from "$first" --to "$second" --publish orders --queue orders --count 100 || return 0
	way_end 'and the link works again' 0
}

# takes ENTRY N SECONDS: a consumer there gets exactly so many of the messages of `send`, and waits that long for the first one.
# Where none comes, SECONDS must be below 15: each heartbeat of the broker begins the wait again.
takes() {
	AMQP_PASSWORD=$password python3 - "$here" "$user" "$@" <<-'END'
		import os, socket, sys
		sys.path.insert(0, sys.argv[1])
		from amqp import Connection
		user, entry, count, seconds = sys.argv[2:]
		host, port = entry.split(":")
		connection = Connection(host, int(port), user, os.environ["AMQP_PASSWORD"])
		connection.open_channel()
		connection.consume("orders", 50)
		connection.sock.settimeout(int(seconds))
		bodies = set()
		try:
		    while True:
		        delivery = connection.delivery()
		        if delivery is not None:
		            bodies.add(delivery[1])
		            connection.ack(delivery[0])
		            connection.sock.settimeout(8)
		except socket.timeout:
		    print(len(bodies), "messages")
		sys.exit(len(bodies) != int(count))
	END
}
