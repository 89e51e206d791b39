# For tests/lab/observed. Before a first start: blocked ports, and a VIP that is in use.
# shellcheck shell=bash disable=SC2154,SC2016

untouched() { for host in m1 m2 m3; do on "$host" test ! -e /home/deploy/hacc -a ! -e /root/hacc -a ! -e /var/lib/hacc || return; done; }

scenario() {
	balancers
	printf '%s\n' 'secret "cookie" generate=32' \
		'rabbitmq "mq" version="3.10.8" cookie="cookie" { attach "lan"; node "mq1" on="m1"; node "mq2" on="m2"; node "mq3" on="m3"; }' >>"$topology"
	firewall m2 input "ip saddr $lan.11 tcp dport { 25672, 8080 } drop; ip saddr $lan.13 tcp dport 4369 reject with icmpx admin-prohibited"
	verdict 'a dropped port between brokers is refused' exits 2 ".m1. cannot reach $lan.12:25672" apply --yes
	verdict 'so is a rejected one' grep ".m3. cannot reach $lan.12:4369" "$work/said"
	verdict 'a port for clients is a warning' grep "^warning: .m1. cannot reach $lan.12:8080" "$work/said"
	verdict 'no open path is named' test "$(grep -c 'cannot reach' "$work/said")" = 3
	no_firewall m2
	verdict 'with open ports, there is a plan' exits 0 'start mq1' apply --dry-run

	balancers
	on other ip addr add "$entry_address/24" dev eth0
	firewall other input "ip daddr $entry_address drop"
	verdict 'the VIP of a silent stranger is refused' exits 2 "is in use.*$(mac_of other)" apply --yes
	no_firewall other
	sed -i '/"m[23]"/d' "$topology"
	verdict 'also by a login without privileges' exits 2 "is in use.*$(mac_of other)" apply --yes
	on other ip addr del "$entry_address/24" dev eth0
	verdict 'which does not trust the ARP cache' exits 0 'start lb1' apply --dry-run
	balancers
	on m3 ip addr add "$entry_address/24" dev eth0
	verdict 'an address of an own host is refused' exits 2 "is in use.*$(mac_of m3)" apply --yes
	on m3 ip addr del "$entry_address/24" dev eth0
	verdict 'the refusals have changed nothing' untouched
	verdict 'a free VIP is taken' applies
	is_well 'status: healthy, although ~/.bashrc prints'
}
