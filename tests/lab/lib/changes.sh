# What `hacc diff` says of a change, done as it says.
# shellcheck shell=bash disable=SC2154

# change PLAN EDIT: edits the topology with sed, compares, and builds; PLAN gets the steps.
change() { compare "$@" && rebuild; }

compare() {
	local site
	site=$(dirname "$topology")
	cp -p "$topology" "$site/before.kdl"
	cp -p "${topology%.kdl}.lock" "$site/before.lock"
	cp -p "${topology%.kdl}.secrets" "$site/before.secrets"
	sed -i "$2" "$topology"
	as_user env -i PATH="$PATH" "$work/hacc" diff "$site/before.kdl" "$topology" --format json >"$1" || [ $? -eq 1 ] || { no "compared"; return 1; }
}

rebuild() {
	build_tree || { no "built" "$(tail -n 3 "$work/build.log")"; return 1; }
	read_tree
}

read_tree() { own_shares "$tree" && python3 "$here/lib/tree.py" "$tree" "$(compose_of current)" "$only" >"$facts"; }

# follow PLAN NAME [LIST]: its steps, or those of another list, one by one.
follow() {
	local host commands healthy command container
	while IFS=$'\t' read -r -u 9 host commands healthy; do
		while IFS= read -r -u 7 command; do
			verdict "$2: $command" by_hand "$host" "$command"
		done 7< <(tr '\037' '\n' <<<"$commands")
		for container in $healthy; do
			within 240 healthy "$container" >/dev/null || no "$2: $container is healthy" "$(health "$container")"
		done
	done 9< <(steps_of "$1" "${3-}")
}

# steps_of PLAN [LIST]: host, commands and containers to wait for, a step a line.
steps_of() {
	python3 -c 'import json, sys
for step in json.load(open(sys.argv[1])).get(sys.argv[2], []):
    print(step["host"], "\x1f".join(step["commands"]), " ".join(step["healthy"]) or " ", sep="\t")' "$1" "${2:-steps}"
}

# same_definitions CONTAINER: the broker exports those of the topology; prints those that differ.
# `rabbitmqctl export_definitions` of 3.10.8 fails on the global parameter that holds the hash of the last import.
same_definitions() {
	docker exec "$1" rabbitmqctl eval 'ok = file:write_file("/tmp/exported.json",
		rabbit_json:encode(maps:remove(global_parameters, rabbit_definitions:all_definitions()))).' >/dev/null || return
	docker exec "$1" cat /tmp/exported.json | python3 "$here/lib/definitions.py" "$(folder_of "$1")/definitions.json"
}
