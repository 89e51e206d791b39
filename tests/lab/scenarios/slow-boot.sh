# A broker without replicas joins, and needs 25 s more to boot, as on an overloaded host. RabbitMQ looks for missing replicas after
# 10 s and skips it. The queues must get their replicas soon after the boot, and not an hour later.
# shellcheck shell=bash disable=SC2154

scenario() {
	local first slow
	settled 60 && load_begin || return 0
	first=$(containers broker | head -n 1) slow=$(containers broker | tail -n 1)
	# A new queue makes RabbitMQ look for missing replicas too.
	sleep 12
	verdict "$slow gives up its replicas" docker exec "$first" timeout 120 rabbitmq-queues shrink "$(node_of "$slow")"
	the_failure verdict "$slow has joined, and its boot is held" hold_boot "$slow"
	sleep 25
	if replicated "$first" >/dev/null; then no 'a replica is missing meanwhile'; else ok 'a replica is missing meanwhile'; fi
	verdict 'its boot continues' evaluate "$slow" 'sys:resume(rabbit_sup).'
	verdict 'the queues get their replicas' within 90 replicated "$first"
	load_end all 5 0
	settled 60 || true
}

evaluate() { docker exec "$1" timeout 120 rabbitmqctl --quiet eval "$2"; }

node_of() { evaluate "$1" 'node().' | tr -d "'"; }

# The last phase of a boot starts the listeners below rabbit_sup, and so waits while that is suspended.
hold_boot() {
	evaluate "$1" 'rabbit:stop(),
		spawn(fun() -> group_leader(whereis(init), self()), rabbit:start() end),
		(fun Wait() -> rabbit_boot_state:get() =:= core_started orelse begin timer:sleep(1), Wait() end end)(),
		sys:suspend(rabbit_sup, 60000).'
}
