# For tests/lab/observed. A running cluster with firewalls, a second holder of its VIP, and a holder without servers.
# shellcheck shell=bash disable=SC2154

serves() { on other python3 -c "import urllib.request as r; print(r.urlopen('http://$entry_address:8080', timeout=3).status)"; }

scenario() {
	local host
	balancers
	verdict 'the cluster runs' exits 0 generation apply --yes
	firewall m3 input "ip saddr $lan.11 tcp dport 8080 reject with tcp reset"
	verdict 'status names source, target and port' finds ".m1. cannot reach $lan.13:8080 on .m3."
	no_firewall m3
	host=$(host_of "$(holder)")
	firewall "$host" input "iif != lo ip daddr $entry_address drop"
	verdict 'and a VIP that is not delivered' finds "cannot reach $entry_address:8080 on .$host."
	no_firewall "$host"
	is_well

	# The second round has another holder.
	for _ in 1 2; do
		host=$(host_of "$(holder)")
		on other ip addr add "$entry_address/24" dev eth0
		verdict "$host sees a stranger with the VIP" finds "$(mac_of other).* answers for it too"
		on other ip addr del "$entry_address/24" dev eth0
		verdict 'and that it has left' reports 0
		firewall "$host" output 'tcp dport 8000 reject with tcp reset'
		verdict 'status names a balancer without servers' within 60 finds 'has no server'
		verdict 'drain allows its host' exits 0 'is drained' drain "$host" --yes
		verdict 'the VIP serves' within 20 serves
		no_firewall "$host"
		verdict 'undrain' exits 0 'is back' undrain "$host" --yes
	done
	is_well
}
