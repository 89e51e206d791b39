# The members of a cluster of tests/lab/apply, seen without hacc: in containers of this machine or of another, or as packages.
# shellcheck shell=bash disable=SC2154,SC2016
# $cluster is the name of the topology. On machines, mqN and lbN run on mN.

hosts() { sed -n 's/^host "\([^"]*\)".*/\1/p' "$topology"; }
members() { sed -n "s/^ *node \"\\(${1-}[^\"]*\\)\".*/\\1/p" "$topology"; }
host_of() { if [ "$setup" = local ]; then echo vm; else echo "m${1: -1}"; fi; }
packaged() { grep -q "^host \"$1\".* runs=\"packages\"" "$topology"; }
units_of() { case $1 in mq*) echo rabbitmq-server ;; *) echo haproxy keepalived ;; esac; }

# at HOST COMMAND…: as root.
at() { if [ "$setup" = local ]; then "${@:2}" </dev/null; else on "$@"; fi; }

# inside MEMBER COMMAND…
inside() {
	local host
	host=$(host_of "$1")
	if packaged "$host"; then at "$host" "${@:2}"; else at "$host" docker exec "$cluster-$1" "${@:2}"; fi
}

# started: a line `MEMBER TIME` for each container and each unit that runs.
started() {
	local host member
	for host in $(hosts); do
		if packaged "$host"; then
			for member in "mq${host#m}" "lb${host#m}"; do
				at "$host" sh -c 'for unit in $1; do
					! systemctl -q is-active "$unit" || echo "$0 $(systemctl show --value -p InvocationID "$unit")"
				done' "$member" "$(units_of "$member")"
			done
		else
			at "$host" sh -c 'docker ps -q --filter "name=^$0-" | xargs -r docker inspect -f "{{.Name}} {{.State.StartedAt}}"' "$cluster" |
				sed "s|^/$cluster-||"
		fi
	done
}

# kill_member MEMBER: neither Docker nor systemd starts it again.
kill_member() {
	local host
	host=$(host_of "$1")
	if packaged "$host"; then
		at "$host" sh -c 'systemctl kill --signal KILL $0; systemctl stop $0' "$(units_of "$1")"
	else
		at "$host" docker kill "$cluster-$1" >/dev/null
	fi
}

# haproxy_cfg MEMBER: the path on its host.
haproxy_cfg() {
	if packaged "$(host_of "$1")"; then echo /etc/haproxy/haproxy.cfg; else
		at "$(host_of "$1")" docker inspect -f '{{range .Mounts}}{{if eq .Destination "/etc/hacc"}}{{.Source}}{{end}}{{end}}/haproxy.cfg' "$cluster-$1"
	fi
}

holder() {
	local member
	for member in $(members lb); do
		! inside "$member" ip -o -4 addr show 2>/dev/null | grep -F " $entry_address/" >/dev/null || printf '%s\n' "$member"
	done
}

# number_after TEXT: in the topology. raise TEXT: adds one to it, so that a scenario has a change however often it runs.
number_after() { sed -n "s/.*$1\\([0-9][0-9]*\\).*/\\1/p" "$topology" | head -n 1; }
raise() { sed -i "s/\\($1\\)[0-9][0-9]*/\\1$(($(number_after "$1") + 1))/" "$topology"; }
change_brokers() { raise 'channel_max" '; }
change_balancers() { raise 'every="'; }
change_policy() { raise 'message-ttl '; }

release_of_tree() { sed -n 's/^rabbitmq .*version="\([^"]*\)".*/\1/p' "$topology"; }
kinds() { echo quorum; }

# as_declared: each broker runs with the release, members, setting and policy of the topology, and each balancer has its file.
as_declared() {
	local member is wanted
	wanted="{\"$(release_of_tree)\",$(members mq | wc -l),$(number_after 'channel_max" '),$(number_after 'message-ttl ')}"
	for member in $(members mq); do
		is=$(inside "$member" timeout 90 rabbitmqctl eval '{rabbit_misc:version(), length(rabbit_nodes:all_running()),
			application:get_env(rabbit, channel_max, 0),
			proplists:get_value(<<"message-ttl">>, proplists:get_value(definition, rabbit_policy:lookup(<<"/">>, <<"short">>)))}.')
		[ "$is" = "$wanted" ] || { printf '%s has %s, not %s\n' "$member" "$is" "$wanted"; return 1; }
	done
	for member in $(members lb); do
		at "$(host_of "$member")" grep -q " inter $(number_after 'every="')ms " "$(haproxy_cfg "$member")" ||
			{ printf '%s has another check\n' "$member"; return 1; }
	done
	printf '%s\n' "$wanted"
}

# converged: the end of most scenarios.
converged() {
	verdict 'the members are as declared' as_declared
	verdict 'status: healthy and equal' within 60 reports 0
	verdict 'another apply has nothing to do' nothing_to_do
}

# under_load BOUND COMMAND…: clients lose no confirmed message, and wait at most so many seconds for a confirm (`-`: any time).
under_load() {
	# shellcheck disable=SC2119 # no options
	load_begin || return 0
	the_failure "${@:2}"
	sleep 3
	load_end all "$1" 0
}
