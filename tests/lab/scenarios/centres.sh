# Two centres: a shovel moves orders from the north to the south, and events reach both. Brokers and whole clusters restart meanwhile.
# shellcheck shell=bash disable=SC2154

# shellcheck source=tests/lab/lib/links.sh
. "$here/lib/links.sh"

# Releases with mirrored queues keep what a federation has not fetched in a classic queue: the policy that the finding asks for.
prepare() {
	grep -q link-queue-not-replicated "$work/build.log" || return 0
	local policy='policy "links" pattern="^federation: " apply-to="queues" { ha-mode "exactly"; ha-params 2; ha-sync-mode "automatic"; }'
	sed -i "s/^ *upstream .*/&\n        $policy/" "$topology"
	build_tree || die 'the topology does not build with the policy'
}

scenario() {
	local container north south side
	north=$(entry 1) south=$(entry 2)
	settled 600 || return 0

	# Before 3.9.13 every declared queue has one replica: what the finding asks for.
	if grep -q queue-type-too-new "$work/build.log"; then
		for container in n2 n3 s2 s3; do
			verdict "$container gets its replicas" within 120 docker exec "centres-$container" rabbitmq-queues grow "rabbit@$container" all
		done
	fi
	# The shovel starts before its queues are imported. It must not create them on the brokers that run by then.
	verdict 'the source of the shovel has three replicas' within 120 has_replicas centres-n1 backup_orders 3
	verdict 'its destination has three replicas' within 120 has_replicas centres-s1 moved 3

	way_begin quiet --from "$north" --to "$south" --publish backup_orders --queue moved --count 100 || return 0
	way_end 'the shovel moves each message once' 0
	# 300 orders, of which the queue keeps 100.
	way_begin overflow --from "$north" --to "$south" --publish orders --queue moved --count 300 || return 0
	way_end 'only what exceeds the length is moved' 0 100
	way_begin events --from "$north" --to "$south" --exchange events --queue events --count 100 || return 0
	way_end 'events of the north arrive once in the south' 0
	way_begin events --from "$south" --to "$north" --exchange events --queue events --count 100 || return 0
	way_end 'events of the south arrive once in the north' 0
	way_begin events --from "$north" --to "$north" --exchange events --queue events --count 100 || return 0
	way_end 'events of the north do not come back' 0

	verdict 'the probe finds the federation' federation_is true s
	way_begin events --from "$north" --to "$south" --exchange events --queue events --rate 20 || return 0
	docker exec centres-s1 rabbitmqctl eval '{ok, X} = rabbit_exchange:lookup(rabbit_misc:r(<<"/">>, exchange, <<"events">>)),
		rabbit_federation_exchange_link_sup_sup:stop_child(X).' >/dev/null
	verdict 'the probe misses a lost link' federation_is false s
	restart_federation s
	way_end 'events wait for the lost link' any

	for side in n s; do
		both_begin || continue
		for container in $(of_cluster $side); do
			docker restart -t 60 "$container" >/dev/null
			back "$container"
		done
		both_end "the brokers of $side restart one by one"
		both_begin || continue
		# shellcheck disable=SC2046 # words
		docker restart -t 60 $(of_cluster $side) >/dev/null
		# shellcheck disable=SC2046
		back $(of_cluster $side)
		within 30 federation_is true $side >/dev/null || restart_federation $side
		both_end "all brokers of $side restart"
		# Not the federation: a mirrored queue can lose messages when all its brokers are killed.
		way_begin shovel --from "$north" --to "$south" --publish backup_orders --queue moved || continue
		# shellcheck disable=SC2046
		crash $(of_cluster $side)
		sleep 5
		# shellcheck disable=SC2046
		back $(of_cluster $side)
		way_end "shovel: kill -9 of all brokers of $side" any
	done
	verdict 'all is well at the end' within 120 all_is_well
}

# has_replicas CONTAINER QUEUE N
has_replicas() { members_of "$1" "$2" | grep -cE ' (leader|follower)$' | grep -x "$3"; }

# federation_is true|false SIDE: whether any broker has the link, by that part of the probe of `hacc status`.
federation_is() {
	local part
	part=$(sed -n '/^{links,/,/^end},/p' "$here/../../stdlib/operate/probe-rabbitmq.erl")
	docker exec "centres-${2}1" rabbitmqctl eval "Get = fun proplists:get_value/2, Title = fun(What, _, _) -> What end, {_, Probe} = $part
		{All, []} = rpc:multicall(erlang, apply, [Probe, []]),
		lists:max([Runs || #{link := [\"the federation of exchange\", Runs]} <- lists:append(All)])." | grep -x "$1"
}

# restart_federation SIDE: as docs/guides/centres.md says for a link that RabbitMQ has lost.
restart_federation() {
	echo "     intervention: $1 has no link"
	docker exec "centres-${1}1" sh -c 'rabbitmqctl clear_policy -p / federate && rabbitmqctl import_definitions /etc/hacc/definitions.json' >/dev/null
}

# back CONTAINER…: brokers are healthy again, and the next one may stop.
back() {
	local container
	for container in "$@"; do
		within 300 healthy "$container" >/dev/null || no "$container is healthy again" "$(health "$container")"
	done
}

# both_begin, both_end WHAT: messages go from the north to the south through the shovel and through the federation.
both_begin() {
	way_begin events --from "$north" --to "$south" --exchange events --queue events --rate 20 || return
	second_pid=$load_pid
	way_begin shovel --from "$north" --to "$south" --publish backup_orders --queue moved --rate 20 && return
	kill -KILL "$second_pid"
	return 1
}
both_end() {
	kill -TERM "$second_pid"
	way_end "shovel: $1" any
	# shellcheck disable=SC2034 # way_end reads it
	way=$work/way/events load_pid=$second_pid second_pid=''
	way_end "federation: $1" any
}
