# Two commands lead from ssh access to a confirmed message. A stranger tries the ports, and listens. Each machine is powered off. Then the everyday commands.
# shellcheck shell=bash disable=SC2154,SC2034

files_on() { on "$1" find /home/deploy /etc /srv -xdev -newer /etc/apt -not -path '*/.docker/*'; }
official_images() { give_image "$1" rabbitmq:4.3.6-management && give_image "$1" haproxy:3.2.26; }

# overhear: all packets between the hosts, while a client logs in and publishes.
overhear() {
	local listener
	in_network private timeout 20 python3 -c '
import socket, sys
link = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(3))
while True:
    sys.stdout.buffer.write(link.recv(65536))' >"$work/packets" &
	listener=$!
	# shellcheck disable=SC2119 # no options
	load_begin && load_end all 5 0
	wait "$listener" || true
	verdict 'a capture has traffic' test "$(stat -c %s "$work/packets")" -gt 500000
	verdict 'but no password and no name of a queue' says 0 grep -acF -e "$password" -e app.lab-quorum "$work/packets"
}

scenario() {
	local name before
	wire 3
	each_machine official_images
	before=$(files_on m1)
	verdict 'init reads the machines' exits 0 . init --host m1 --host m2 --host m3
	verdict 'and changes no file there' says "$before" files_on m1
	verdict 'apply ends with the addresses' exits 0 '10\.77\.3\.11:5671' apply --yes
	password=$(secret app-password) queue_prefix=app. authority=$work/authority.pem
	operator url --authority | sed -n '/BEGIN/,/END/p' >"$authority"
	provider_balancer amqp
	verdict 'the private side reaches only ssh and the entry' says '22 5671' open_ports private 10.77.1.11
	verdict 'and the outside only ssh' says 22 open_ports outside 198.18.1.11
	overhear
	for name in m1 m2 m3; do
		loses_nothing "$name"
		comes_back "$name"
	done
	verdict 'after a reboot, the same ports' says '22 5671' open_ports private 10.77.1.11
	on m2 nft delete table inet "hacc-$(cluster_name)"
	verdict 'status misses deleted rules' reports '[01]' firewall
	verdict 'apply loads them again' applies
	verdict 'and they hold' says '22 5671' open_ports private 10.77.2.11
	verdict 'logs' exits 0 'Server startup complete' logs mq1 --tail 1000
	verdict 'exec' exits 0 '^failed[[:space:]]+0$' exec mq --client -- list_queues
	# shellcheck disable=SC2119 # no options
	if load_begin; then
		the_failure verdict 'restart with an empty disk' exits 0 . restart mq2 --empty-disk --yes --irreversible
		load_end all 14 0
	fi
	verdict 'another apply has nothing to do' nothing_to_do
	destroyed
}
