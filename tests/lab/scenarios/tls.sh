# Clients speak TLS with brokers through HAProxy, brokers with each other; a renewed certificate needs no restart.
# shellcheck shell=bash disable=SC2154

scenario() {
	local container before
	for container in $(containers broker); do
		verdict "$container has joined over TLS" within 240 joined "$container"
		verdict "$container speaks TLS with the others" speaks_tls "$container"
	done
	verdict 'AMQP over TLS up to the broker' over_tls 5671 --within 60 --message
	verdict 'AMQP over TLS that HAProxy ends and begins again' over_tls 5673 --within 60 --message
	if AMQP_PASSWORD=$password python3 "$here/amqp.py" 127.0.0.1 5671 "$user" >/dev/null 2>&1; then
		no 'the port with TLS takes no plain text'
	else
		ok 'the port with TLS takes no plain text'
	fi
	before=$(everything | xargs docker inspect -f '{{.State.StartedAt}}')
	renew
	for port in 5671 5673; do
		verdict "port $port shows the renewed certificate" within 30 shows "$port" renewed.pem
		verdict "AMQP over TLS at port $port" over_tls "$port" --message
	done
	if [ "$before" = "$(everything | xargs docker inspect -f '{{.State.StartedAt}}')" ]; then
		ok 'nothing was started anew'
	else
		no 'nothing was started anew'
	fi
}

over_tls() {
	local port=$1
	shift
	AMQP_PASSWORD=$password python3 "$here/amqp.py" --authority "${topology%/*}/ca.pem" "$@" 127.0.0.1 "$port" "$user"
}

speaks_tls() {
	docker exec "$1" rabbitmqctl eval 'init:get_argument(proto_dist).' | grep inet_tls
}

# The certificate and its key are replaced beside the topology; what `hacc diff` says is done.
renew() {
	local container
	cp "${topology%/*}/renewed.pem" "${topology%/*}/mq.pem"
	cp "${topology%/*}/renewed.key" "${topology%/*}/mq.key"
	build_tree || die "$(cat "$work/build.log")"
	for container in $(containers broker); do
		docker exec "$container" /etc/hacc/start files
		docker exec "$container" rabbitmqctl eval 'ssl:clear_pem_cache().' >/dev/null
	done
	for container in $(containers balancer); do
		docker exec "$container" sh -c 'kill -HUP 1'
	done
}

# shows PORT FILE: the certificate of the file is the one that is shown there.
shows() {
	python3 - "$1" "${topology%/*}/$2" <<-'END'
		import ssl, sys
		shown = ssl.get_server_certificate(("127.0.0.1", int(sys.argv[1])))
		sys.exit(0 if shown.split() == open(sys.argv[2]).read().split() else "another certificate")
	END
}
