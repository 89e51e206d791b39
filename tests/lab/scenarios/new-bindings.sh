# A federation learns of every binding that is made while a broker boots.
# shellcheck shell=bash disable=SC2154

# shellcheck source=tests/lab/lib/links.sh
. "$here/lib/links.sh"

scenario() {
	local container
	settled 600 || return 0
	for container in centres-s2 centres-s3; do
		# A link that restarts reads all bindings anyway.
		! link_status "$container" federation >/dev/null || continue
		docker exec centres-s1 rabbitmqctl eval 'Events = fun(Kind) -> rabbit_misc:r(<<"/">>, Kind, <<"events">>) end,
			register(lab_binder, spawn(fun Bind() ->
				Key = <<"lab.", (integer_to_binary(erlang:unique_integer([positive])))/binary>>,
				catch rabbit_binding:add({binding, Events(exchange), Key, Events(queue), []}, <<"lab">>),
				receive stop -> ok after 100 -> Bind() end
			end)).' >/dev/null
		docker restart -t 60 "$container" >/dev/null
		verdict "$container is healthy again" within 300 healthy "$container"
		verdict 'bindings were made until then' docker exec centres-s1 rabbitmqctl eval 'lab_binder ! stop.'
		verdict 'the upstream has them all' within 60 has_all_bindings
	done
}

has_all_bindings() {
	local made copied
	made=$(lab_bindings centres-s1) copied=$(lab_bindings centres-n1)
	echo "$copied of $made"
	[ "$made" -gt 0 ] && [ "$copied" -eq "$made" ]
}

# lab_bindings CONTAINER: how many of the scenario's bindings its cluster has.
lab_bindings() { docker exec "$1" timeout 60 rabbitmqctl --quiet list_bindings routing_key | grep -c '^lab\.'; }
