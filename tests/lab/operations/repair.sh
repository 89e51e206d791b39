# status names dead members, an edited file, definitions that differ and a missing replica. apply repairs them, and restarts nothing else.
# shellcheck shell=bash disable=SC2154

break_and_repair() {
	local before file sum
	before=$(started) file=$(haproxy_cfg lb3)
	sum=$(at "$(host_of lb3)" sha256sum "$file")
	kill_member mq3
	kill_member lb2
	at "$(host_of lb3)" sed -i 's/ inter [0-9]*ms / inter 9s /' "$file"
	verdict 'status names the members and the file' reports 1 mq3=stopped lb2=stopped mq1=healthy edited-file
	packaged "$(host_of lb2)" || at "$(host_of lb2)" docker rm "$cluster-lb2" >/dev/null
	verdict 'apply repairs them' applies
	verdict 'the file is restored' test "$sum" = "$(at "$(host_of lb3)" sha256sum "$file")"

	inside mq1 rabbitmqctl --quiet clear_policy short
	inside mq1 rabbitmqctl --quiet add_user stray unused >/dev/null
	verdict 'status names an undeclared user' reports 1 undeclared
	verdict 'and a missing policy' grep -E '"message".*policy.*short' "$work/said"
	verdict 'apply restores the policy' applies
	verdict 'and leaves the user to the operator' inside mq1 rabbitmqctl --quiet delete_user stray
	inside mq1 rabbitmq-queues delete_member orders rabbit@mq3 >/dev/null
	verdict 'status names a queue with two members' reports 1 replicas
	verdict 'apply adds the third' applies
	verdict 'no other member has restarted' restarted "$before" . lb2 mq3
}

scenario() {
	# As for the scenario kill-both.
	under_load 14 break_and_repair
	converged
}
