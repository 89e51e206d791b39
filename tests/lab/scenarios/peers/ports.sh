# Brokers and balancers on the same hosts hand port 5672 to each other, and then swap their ports.
# shellcheck shell=bash disable=SC2154
net=172.30.177

prepare() { :; }

# cluster BALANCERS-PORT LINE-OF-THE-BROKERS
cluster() {
	describe m1 m2 m3 <<-END
		secret "cookie" generate=32
		secret "app" generate=24
		rabbitmq "mq" version="3.10.8" cookie="cookie" memory="1GiB" {
		    attach "lan"
		    $2
		    plugin "rabbitmq_mqtt"
		    node "mq1" on="m1"
		    node "mq2" on="m2"
		    node "mq3" on="m3"
		    vhost "/" { user "app" password="app" configure=".*" write=".*" read=".*"; }
		}
		haproxy "lb" version="2.6.12" {
		    attach "lan"
		    node "lb1" on="m1"
		    node "lb2" on="m2"
		    node "lb3" on="m3"
		    listen "amqp" port=$1 to="mq/amqp"
		}
	END
}

# In the network of a machine. Its own root may not see the processes of other users' sockets.
beside() { nsenter -t "$(docker inspect -f '{{.State.Pid}}' "$lab-$1")" -n "${@:2}"; }

# serves HOST PORT PROGRAM: that program has the port, and a message is confirmed there.
serves() {
	beside "$1" ss -Hltnp "sport = :$2" | grep "$3" &&
		AMQP_PASSWORD=$(HOME=$home "$work/hacc" secret get app "$topology") \
			beside m4 python3 "$here/amqp.py" "$net.1${1#m}" "$2" app --message --within 30
}

# settled_at BALANCERS-PORT BROKERS-PORT
settled_at() {
	local host
	for host in m1 m2 m3; do
		verdict "the balancer of $host serves at $1" serves "$host" "$1" haproxy
		verdict "the broker of $host serves at $2" serves "$host" "$2" beam
	done
	verdict 'm3 listens as its firewall.txt says' within 20 as_listed m3
	verdict 'status' within 30 reports 0
}

scenario() {
	cluster 5600 ''
	begin 'rabbitmq:3.10.8-management haproxy:2.6.12' beam.smp

	cluster 5672 'port "amqp" 5673; port "management" 15680; port "mqtt" 1884'
	verdict 'apply gives port 5672 to the balancers' applies
	settled_at 5672 5673

	cluster 5673 ''
	verdict 'apply swaps the ports' applies
	settled_at 5673 5672
}
