# mq1 moves to m4 while m1 is cut off. Then m1 is connected again, boots, and boots after mq1 has left the topology.
# shellcheck shell=bash disable=SC2154
net=172.30.171

prepare() { :; }
health_of() {
	if [ "$1" = "$with_docker" ]; then on "$1" docker exec peers-mq1 /etc/hacc/health; else on "$1" hacc-rabbitmq-health; fi
}
all_healthy() { for host; do health_of "$host" || return; done; }
waits() { [[ $(health_of m1) == *'moved or removed'* ]]; }
unconnected() { [ -z "$(on m1 ss -Htn state established '( dport = :25672 or sport = :25672 )')" ] && all_healthy "$@"; }

scenario() {
	describe m1 m2 m3 <<-END
		secret "cookie" generate=32
		rabbitmq "mq" version="3.10.8" cookie="cookie" memory="1GiB" {
		    attach "lan"
		    node "mq1" on="m1"
		    node "mq2" on="m2"
		    node "mq3" on="m3"
		}
	END
	begin rabbitmq:3.10.8-management beam.smp
	verdict 'mq1 notes its address' within 30 on m1 sh -c 'ls /var/lib/rabbitmq/mnesia/*/hacc-address || ls /var/lib/docker/volumes/*/_data/mnesia/*/hacc-address'
	on m2 systemctl --no-block restart rabbitmq-server
	verdict 'a member stops' within 90 on m2 sh -c '! hacc-rabbitmq-health'
	verdict 'and may start again' within 300 all_healthy m2

	on m1 ip link set eth0 down
	sed -i "/^host \"m1\"/d; /^host \"m3\"/{p; s/m3/m4/g; s/$net.13/$net.14/}; s/on=\"m1\"/on=\"m4\"/" "$topology"
	sleep 30
	verdict 'apply moves mq1' applies --irreversible --lost m1
	on m1 ip link set eth0 up
	verdict 'm1 is connected again: its broker ends, and waits' within 120 waits
	verdict 'the others are healthy' within 120 all_healthy m2 m3 m4
	machine_goes m1 && machine_comes m1
	verdict 'm1 boots: its broker waits' within 120 waits
	verdict 'and disturbs no other' throughout 30 unconnected m2 m3 m4

	machine_goes m1
	sed -i '/"m4"/d' "$topology"
	verdict 'apply removes mq1' applies --irreversible
	machine_comes m1
	verdict 'm1 boots: its broker waits' within 120 waits
	on m1 find /var/lib -name hacc-address -delete
	verdict 'without its note it starts' within 120 on m1 pgrep -f 'rabbit boot'
}
