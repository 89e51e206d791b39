# What `hacc diff` says of a change of a service is done as it says, while a client of tests/lab/databases writes.
# shellcheck shell=bash disable=SC2154

# shellcheck source=tests/lab/lib/changes.sh
. "$here/lib/changes.sh"

changes() {
	local site=$work/$piece
	# Every service of the piece gets it: the Sentinels and etcd too.
	sed -i 's/^    attach .*/&\n    env "LAB" "one"/' "$site/piece.kdl"
	applied variable
	check "$piece: variable: every server has it" everywhere '{{range .Config.Env}}{{println .}}{{end}}' LAB=one
	# Their members are in their data, and `hacc diff` leaves them to the operator; the image of Patroni is built.
	case $piece in patroni | mongodb) return ;; esac

	docker tag "$image" "${image%:*}:1.1"
	sed -i "s|$image|${image%:*}:1.1|" "$site/topo.kdl"
	echo one >"$site/note.txt"
	sed -i '0,/^    attach .*/s//&\n    files "note.txt"/' "$site/piece.kdl"
	applied image
	check "$piece: image: every server runs it" everywhere '{{.Config.Image}}' "${image%:*}:1.1"

	echo two >"$site/note.txt"
	applied file
	check "$piece: file: the last server has it" [ "$(docker exec lab-db3 cat /etc/hacc/files/note.txt)" = two ]

	sed -i 's/^    node "{{name}}3".*/&\n    node "{{name}}4"\n    node "{{name}}5"/; 0,/ needs=2/s// needs=3/' "$site/piece.kdl"
	applied added
	check "$piece: added: five members" members 5

	sed -i '/^    node "{{name}}[45]"/d; s/ needs=3/ needs=2/' "$site/piece.kdl"
	applied removed
	check "$piece: removed: three members" members 3
	docker volume rm lab-db4-data lab-db5-data >/dev/null
}

# applied NAME: compares, builds, and does the steps.
applied() {
	local plan=$work/plan.json from commands containers command seconds
	(cd "$site" && "$hacc" diff --format json >"$plan") || [ $? -eq 1 ] || die "$1 cannot be compared"
	build "$1"
	check "$piece: $1: one server at a time" one_at_a_time "$plan"
	from=$(confirmed)
	while IFS=$'\t' read -r -u 9 _ commands containers; do
		while IFS= read -r -u 7 command; do
			check "$piece: $1: $command" by_hand "$command"
		done 7< <(tr '\037' '\n' <<<"$commands")
		# shellcheck disable=SC2086 # words
		[ -z "${containers// /}" ] || healthy $containers || bad "$piece: $1: $containers is healthy"
	done 9< <(steps_of "$plan")
	check "$piece: $1: writes go on" goes_on "$bound"
	seconds=$(outage "$from")
	printf 'seconds: %s: %s: the longest time without a write %s\n' "$piece" "$1" "$seconds"
	check "$piece: $1: the client writes again within $bound s" awk "BEGIN { exit !($seconds < $bound) }"
}

by_hand() {
	(cd "$out" && DOCKER_BUILDKIT=0 COMPOSE_DOCKER_CLI_BUILD=0 sh -c "${1/#docker compose/$compose}") </dev/null >"$work/log" 2>&1 ||
		{ cat "$work/log"; return 1; }
}

# one_at_a_time PLAN: there are steps; each changes one service, and waits for a server that it starts.
one_at_a_time() {
	python3 -c 'import json, sys
steps = json.load(open(sys.argv[1]))["steps"]
waits = lambda step: step["healthy"] or not any(" up -d " in command for command in step["commands"])
sys.exit(not steps or not all(len(step["services"]) == 1 and waits(step) for step in steps))' "$1"
}

# everywhere FORMAT LINE: what `docker inspect` says of each server has this line.
everywhere() {
	local name
	for name in $(docker ps --format '{{.Names}}' | grep '^lab-db'); do
		docker inspect -f "$1" "$name" | grep -Fx -- "$2" >/dev/null || return
	done
}

# members N: the server with the writes counts so many, within 30 s.
members() {
	for _ in $(seq 30); do
		[ "$(in_client members 2>/dev/null)" != "$1" ] || return 0
		sleep 1
	done
	return 1
}

# As docs/databases.md says for Redis.
other_password() {
	local site=$work/$piece
	sed -i 's/^secret "db-password" .*/secret "db-password" "AnotherPasswordOfTheLab2"/' "$site/topo.secrets"
	build 'another password'
	check "$piece: another password: all are recreated together" by_hand 'docker compose up -d --force-recreate'
	docker exec "lab-$piece-client" sed -i '1i PASSWORD=AnotherPasswordOfTheLab2' /tmp/client
	until_ready 120 >/dev/null || true
	check "$piece: another password: a client reads its $last writes with it" [ "$(in_client "count $last")" -ge "$last" ]
}
