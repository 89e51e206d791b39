# The whole cluster stops, and apply starts it with all its messages.
# shellcheck shell=bash disable=SC2154

stop_and_start() {
	verdict 'stop' exits 0 . stop --yes
	verdict 'nothing runs' test -z "$(started)"
	verdict 'status: the members are stopped' reports 1 {mq,lb}{1,2,3}=stopped
	verdict 'apply starts them' applies
}

scenario() {
	# As for the scenario stop-start.
	under_load 240 stop_and_start
	converged
}
