# For tests/lab/observed. Containers and units are changed by hand; status names each change, and apply undoes it.
# shellcheck shell=bash disable=SC2154,SC2016

# repaired MEMBER…: only these restart.
repaired() {
	local before
	before=$(started)
	verdict 'apply repairs it' applies
	verdict 'with only the needed restarts' restarted "$before" . "$@"
	is_well
}

scenario() {
	local host own=/etc/systemd/system/haproxy.service.d/own.conf
	balancers
	verdict 'the cluster runs' exits 0 generation apply --yes
	on m1 docker update --memory 200m --restart no seen-lb1 >/dev/null
	on m2 systemctl set-property haproxy MemoryMax=200M
	on m3 systemctl --quiet disable keepalived 2>/dev/null
	on m3 sh -c 'cp $0 /tmp/good && sed -i "s/retries 3/retries 4/" $0 && systemctl reload haproxy && sleep 5 && cat /tmp/good >$0' /etc/haproxy/haproxy.cfg
	verdict 'status: docker update' finds 'lb1.*memory limit, restart policy'
	verdict 'systemctl set-property' grep 'lb2.*set-property' "$work/said"
	verdict 'an unread file, a disabled unit' grep 'lb3.*has not read.*keepalived does not start' "$work/said"
	repaired lb1 lb2

	sed -i 's/256MiB/300MiB/' "$topology"
	operator build -o trial >/dev/null
	balancers
	for host in m1 m2; do docker cp -q "$work/balancers/trial/$host/." "$lab-$host:/srv/trial"; done
	on m1 sh -c 'cd /srv/trial && docker compose up -d' >/dev/null 2>&1
	on m2 /srv/trial/install --take-over >/dev/null
	verdict 'status: Compose in another folder' finds 'lb1.*memory limit.*created from /srv/trial'
	verdict 'install of another build' grep 'lb2.*hacc.conf is from another build' "$work/said"
	repaired lb1 lb2

	on m3 sh -c 'printf "[Unit]\nAfter=ssh.service\n" >$0 && systemctl daemon-reload' "$own"
	verdict 'a drop-in that only adds is no drift' reports 0
	on m3 sh -c 'cp /etc/haproxy/haproxy.cfg /srv/own.cfg && printf "[Service]\nRestart=no\nEnvironment=CONFIG=/srv/own.cfg\n" >$0 &&
		systemctl daemon-reload && systemctl restart haproxy' "$own"
	verdict 'status: one that overrides' finds 'own.conf overrides Restart.*read /srv/own.cfg'
	verdict 'apply leaves it to its owner' nothing_to_do
	on m3 sh -c 'rm $0 && systemctl daemon-reload' "$own"
	verdict 'status: the process still has its effect' finds 'haproxy has read /srv/own.cfg'
	repaired lb3
	verdict 'another apply has nothing to do' nothing_to_do
}
