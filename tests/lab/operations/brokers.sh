# A broker is removed and added again. No other member restarts, and its data go only with consent.
# shellcheck shell=bash disable=SC2154

has_data() {
	if packaged "$host"; then at "$host" test -d /var/lib/rabbitmq/mnesia/rabbit@mq3; else
		at "$host" docker volume ls -q | grep "^$cluster-.*mq3"
	fi
}
has_no_data() { ! has_data; }

remove_and_add() {
	local before host data
	before=$(started) host=$(host_of mq3)
	if packaged "$host"; then data=data/$host/mq3; else data=volume/$host/$cluster-mq3-data; fi
	sed -i 's|node "mq3"|// &|' "$topology"
	# From RabbitMQ 4.2 on, two brokers are an error.
	echo 'allow "even-brokers" reason="mq3 returns"' >>"$topology"
	verdict 'the removal needs its own consent' exits 1 'pass --irreversible' apply --yes
	verdict 'apply removes mq3' applies --irreversible
	verdict 'its data wait for consent' grep 'NOT DONE' "$work/said"
	verdict 'and still exist' has_data
	verdict 'two brokers remain' as_declared
	verdict 'consent deletes the data' applies --destroy "$data"
	verdict 'they are gone' has_no_data
	sed -i -e 's|// \(node "mq3"\)|\1|' -e '/^allow "even-brokers"/d' "$topology"
	verdict 'apply adds mq3' applies
	verdict 'no other member has restarted' restarted "$before" . mq3
}

scenario() {
	under_load 5 remove_and_add
	converged
}
