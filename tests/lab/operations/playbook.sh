# The real Ansible installs and changes the cluster, and takes it over from the playbook of 2fe089d. It needs --on mixed.
# shellcheck shell=bash disable=SC2154

# shellcheck source=tests/programs/lib/python.sh
. "$here/../programs/lib/python.sh"

# play CODE LINE [OPTION…]: builds, and runs $playbook with all that it can tell. It ends with this code, and has printed this line.
play() {
	local code=0 begin=$SECONDS
	(cd "$work/site" && "$work/hacc" build --ansible ansible >/dev/null &&
		PATH="$work/bin:$PATH" ANSIBLE_PIPELINING=1 ANSIBLE_SSH_TRANSFER_METHOD=piped ANSIBLE_HOME="$home" "$ansible/ansible-playbook" \
			-i ansible/inventory.yml "ansible/${playbook-site.yml}" -e "hacc_program=$work/hacc" -vvv --diff "${@:3}") >"$work/said" 2>&1 </dev/null 3>&- || code=$?
	cat "$work/said" >>"$work/hacc.log"
	printf '%s s\n' $((SECONDS - begin))
	[ "$code" -eq "$1" ] && grep -qE -e "$2" "$work/said" && return
	grep -v '^<' "$work/said" | tail -n 60 | sed 's/^/     | /' >&3
	return 1
}
listed() { diff <(echo "$2") <(inside mq1 rabbitmqctl --silent "list_$1" | cut -f1 | grep '^x-' | sort | paste -sd ' '); }
waiting() { diff <(echo "$1") <(sed -n 's/.*hacc_destroy=\([^ ,`]*\).*/\1/p' <(grep -v '^ *"' "$work/said") | sort -u | paste -sd ' '); }

installation() {
	verdict '--check shows the plan' play 0 mq1 --check
	verdict 'and starts nothing' test -z "$(started)"
	verdict 'the playbook installs' play 0 ^applied
	read_password
	verdict 'a confirmed message through the VIP' amqp --within 10 --message
	verdict 'files with secrets are 0600' test "$(on m1 stat -c %a /home/deploy/m1/mq1/.erlang.cookie)$(on m3 stat -c %a /root/m3/var/lib/rabbitmq/.erlang.cookie)" = 600600
	verdict 'a second run changes nothing' play 0 '^localhost .* changed=0'
}

migration() {
	local host before
	before=$(started)
	for host in $(hosts); do on "$host" rm -rf /root/hacc /home/deploy/hacc; done
	git -C "$here/../.." archive 2fe089d:stdlib/ansible site.yml tasks | tar -x -C "$work/site/ansible" --transform s/site.yml/released.yml/
	playbook=released.yml verdict 'the released playbook works with this hacc' play 0 . -e hacc_installed=true
	change_policy
	playbook=released.yml verdict 'also for a change' play 0 .
	verdict 'which has arrived' as_declared
	change_policy
	verdict 'the new playbook continues from its deployed/' play 0 ^applied
	verdict 'without a restart' restarted "$before" .
}

change() {
	change_brokers
	change_balancers
	under_load 15 verdict 'a change while clients publish' play 0 ^applied
	converged
}

removals() {
	sed -i '/queue "orders"/a user "x-{{ one }}" password="app" configure="" write="" read=".*"\nqueue "x-a" type="quorum"\nqueue "x-b" type="quorum"\nqueue "x-c" type="quorum"' "$topology"
	verdict 'a user and queues are added' play 0 ^applied
	verdict 'a name stays text' listed users 'x-{{ one }}'
	sed -i '/"x-/d' "$topology"
	verdict 'they are removed' play 0 '^NOT DONE'
	verdict 'the user is deleted' listed users ''
	verdict 'the queues wait for consent' waiting 'queue/mq/%2F/x-a queue/mq/%2F/x-b queue/mq/%2F/x-c'
	sed -i '/queue "orders"/a queue "x-b" type="quorum"' "$topology"
	verdict 'consent for two, one of which is declared again' play 0 ^applied -e hacc_destroy=queue/mq/%2F/x-a,queue/mq/%2F/x-b
	verdict 'only the other one is deleted' listed queues 'x-b x-c'
	sed -i 's|node "mq3"|// &|' "$topology"
	verdict 'a broker is removed, and the third queue is kept' play 0 ^applied -e hacc_keep=queue/mq/%2F/x-c
	verdict 'only the data of the broker wait' waiting data/m3/mq3
	sed -i 's|// node "mq3"|node "mq3"|' "$topology"
	verdict 'with them, it is not added again' play 2 'Data of a removed node'
	on m3 rm -r /var/lib/rabbitmq/mnesia/rabbit@mq3
	verdict 'without them, the next run continues' play 0 ^applied -e hacc_destroy=data/m3/mq3
	verdict 'its new data are not deleted' on m3 test -d /var/lib/rabbitmq/mnesia/rabbit@mq3
	converged
}

scenario() {
	need_machines
	ansible=$(environment ansible-core==2.19.15)
	installation
	migration
	change
	removals
}
