# The first installation: when apply ends, the cluster serves.
# shellcheck shell=bash disable=SC2154

scenario() {
	verdict 'status: not installed' reports 1 not-installed
	verdict 'a dry run shows the plan' exits 0 mq1 apply --dry-run
	verdict 'and starts nothing' test -z "$(started)"
	verdict 'apply installs' applies
	read_password
	verdict 'a confirmed message through the VIP' amqp --within 10 --message
	converged
	verdict 'status names the holder of the VIP' reports 0 "vip=$(holder)"
}
