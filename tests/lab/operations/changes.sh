# One change for each kind of step restarts exactly the members that need it. ../scenarios/changes.sh has more, for one host.
# shellcheck shell=bash disable=SC2154

# changed NAME BOUND [MEMBER…]: applies the edited topology; these members restart.
changed() {
	local before current=change-$1
	before=$(started)
	verdict "$1: status reports the change" reports 1 not-applied
	under_load "$2" verdict "$1: apply" applies
	verdict "$1: no other restart than needed" restarted "$before" . "${@:3}"
}

last_step_names() { grep -E '^\[[0-9]+/.*lb[0-9]' "$work/said" | tail -n 1 | grep -F "$1"; }

scenario() {
	local active
	change_policy
	change_balancers
	changed reload 5
	change_brokers
	changed setting 5 mq{1,2,3}
	active=$(holder)
	raise 'open-files='
	changed balancers 5 lb{1,2,3}
	verdict 'balancers: the holder of the VIP was last' last_step_names "$active"
	raise 'vrid='
	# The one balancer that keeps running only reloads.
	changed vrid 90 lb{2,3}
	cp "${topology%.kdl}.secrets" "$work/$current.secrets"
	raise '"cookie-'
	changed cookie 90 mq{1,2,3}
	converged
}
