# While one broker of three is cut off, apply stops no other.
# shellcheck shell=bash disable=SC2154

# isolate MACHINE -I|-D: its broker is cut off from the others, which no restart repairs.
isolate() {
	local chain
	for chain in 'INPUT ! -i' 'OUTPUT ! -o'; do
		# shellcheck disable=SC2086 # chain is words
		nsenter -t "$(pid_of "$lab-$1")" -n iptables "$2" $chain lo -p tcp -m multiport --ports 25672 -j REJECT --reject-with tcp-reset || return
	done
}

refused() {
	local before
	before=$(started)
	isolate m3 -I
	verdict 'status names the broker' within 90 reports 1 mq3=unhealthy
	verdict 'the host of mq1 must not fail now' exits 1 '^  no: ' status --without m1
	verdict 'drain refuses it' exits 2 'would have 1 of 3 members' drain m1 --yes --timeout 20
	change_brokers
	verdict 'apply does not get past it' exits '[12]' mq3 apply --yes --timeout 45
	verdict 'the other brokers were not stopped' restarted "$before" '^mq[12]'
	isolate m3 -D
	verdict 'with the broker back, apply finishes' applies
}

scenario() {
	need_machines
	# As for the scenario cut-broker.
	under_load 65 refused
	converged
}
