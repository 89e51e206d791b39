# A password changes while strace records the arguments of every program that hacc starts. On machines, also those of sshd and `docker exec`.
# shellcheck shell=bash disable=SC2154

scenario() {
	local tracer host pid pids=() job='' trace='strace -f -qq -s 1000000 -e trace=execve -e signal=none'
	need strace strace
	rm -f "$home"/arguments.*
	cp "${topology%.kdl}.secrets" "$work/$current.secrets"
	raise '"audit-'
	if [ "$setup" != local ]; then
		for host in $(hosts); do
			for pid in $(processes "$lab-$host" sshd) $(processes "$lab-$host" containerd-shim); do pids+=(-p "$pid"); done
		done
		$trace -o "$home/arguments.hosts" "${pids[@]}" &
		job=$!
	fi
	# shellcheck disable=SC2034 # operator.sh reads it
	tracer="$trace --seccomp-bpf -A -o $home/arguments.here"
	verdict 'apply' applies
	verdict 'status' reports 0
	[ -z "$job" ] || { kill "$job" && wait "$job"; } || true
	verdict 'the record has the commands of the steps' grep -q import_definitions "$home"/arguments.*
	verdict 'and no secret' no_secret_in "$home"/arguments.*
	user=audit password=$(sed -n "s/^secret \"audit-$(number_after '"audit-')\" \"\\(.*\\)\"\$/\\1/p" "${topology%.kdl}.secrets") \
		verdict 'the new password works' amqp --within 10
}
