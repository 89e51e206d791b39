# A rollback brings back the generation before, and status then reports that the topology differs.
# shellcheck shell=bash disable=SC2154

there_and_back() {
	cp "$topology" "$work/before.kdl"
	change_policy
	change_balancers
	verdict 'apply' applies
	verdict 'the change has arrived' as_declared
	verdict 'the generations are listed' exits 0 '[0-9]' rollback --list
	verdict 'rollback' exits 0 '^applied' rollback --yes
	verdict 'status: the topology is not applied' reports 1 not-applied
	cp "$work/before.kdl" "$topology"
}

scenario() {
	under_load 5 there_and_back
	converged
}
