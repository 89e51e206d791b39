# The packets of ssh are dropped during a step. apply gives up, status knows nothing of that host, and the next run finishes.
# shellcheck shell=bash disable=SC2154

drop_ssh() { nsenter -t "$(pid_of "$lab-m2")" -n iptables "$1" INPUT -p tcp --dport 22 -j DROP; }

cut_and_continue() {
	local before
	: >"$work/said"
	(within 600 grep -qE '^\[[0-9/]+\] m2: .*mq2' "$work/said" >/dev/null && sleep 2 && drop_ssh -I) &
	verdict 'apply fails, and names the host' exits '[12]' 'note: .*m2' apply --yes
	wait $! || { no 'the connection was cut'; return; }
	before=$(started)
	verdict 'status: its members are unknown' reports 1 unreachable mq2=unknown lb2=unknown
	verdict 'apply does not begin without the host' exits 2 m2 apply --yes
	verdict 'and stops nothing' restarted "$before" '^..[13]'
	drop_ssh -D
	verdict 'the next run finishes' applies
}

scenario() {
	need_machines
	change_brokers
	under_load 5 cut_and_continue
	converged
}
