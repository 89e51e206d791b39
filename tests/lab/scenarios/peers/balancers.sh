# Three balancers in front of a web server on m4. They lose the way to it one by one; an interface gets another name; then m1 is removed while it is down, and boots.
# shellcheck shell=bash disable=SC2154
net=172.30.170

prepare() { on m4 systemd-run --quiet python3 -m http.server --directory /mnt 8000; }
# way add|del HOST…: cuts them off from the server, or no longer.
way() { for host in "${@:2}"; do on "$host" ip route "$1" prohibit "$net.14"; done; }
held_by() {
	local holders
	holders=$(machines_with "$net.100" | paste -sd ' ')
	printf '%s\n' "${holders:-no holder}"
	[[ $holders =~ ^($1)$ ]]
}
answers() { [ "$(curl -s --noproxy '*' -m 3 -o /dev/null -w '%{http_code}' "http://$net.100:8080/")" = "$1" ]; }
gave_up() { on "$1" grep -v -e '-$' "/run/hacc/vip-$net.100"; }
# keepalived start|stop HOST…: with Docker, that is the host's only container.
keepalived() {
	local host
	for host in "${@:2}"; do
		if [ "$host" = "$with_docker" ]; then
			on "$host" docker "$1" "$(on "$host" docker ps -aq)" >/dev/null
		else
			on "$host" systemctl "$1" keepalived
		fi
	done
}

scenario() {
	describe m1 m2 m3 <<-END
		haproxy "lb" version="2.6.12" {
		    attach "lan"
		    node "lb1" on="m1"
		    node "lb2" on="m2"
		    node "lb3" on="m3"
		    listen "web" port=8080 mode="http" to="$net.14:8000" { check every="2s"; }
		    vip "entry" "$net.100"
		}
		nginx "edge" on="m2" { http "web" port=8081 to="lb/web"; }
	END
	begin haproxy:2.6.12 keepalived

	way add m2 m3
	verdict 'only m1 has a server: it holds the VIP' within 60 held_by m1
	way add m1
	verdict 'none has one: the VIP stays' throughout 25 held_by m1
	verdict 'and answers with the error page' answers 503
	way del m3
	verdict 'only m3 has one: it holds the VIP' within 60 held_by m3
	verdict 'and serves' within 5 answers 200
	way del m1 m2
	verdict 'all have one: the VIP stays' throughout 15 held_by m3

	on m2 systemctl stop keepalived
	way add m1 m3
	verdict 'm2 has one, but no keepalived: m3 gives up' within 60 gave_up m3
	verdict 'the VIP is back' within 20 held_by 'm1|m3'
	sleep 5
	verdict 'and stays' throughout 25 held_by "$(held_by 'm1|m3')"
	way del m1 m3
	on m2 sh -c 'ip link set eth0 down && ip link set eth0 name ens19 up'
	verdict 'keepalived starts on m2, whose interface has another name' on m2 systemctl start keepalived
	keepalived stop m1 m3
	verdict 'it takes the VIP' within 30 held_by m2
	verdict 'and serves' within 30 answers 200
	keepalived start m1 m3
	verdict 'its file does not count as edited' within 30 exits 0 'is healthy' status

	machine_goes m1
	sed -i '/"m1"/d' "$topology"
	verdict 'apply without m1' applies --irreversible --lost m1
	machine_comes m1
	verdict 'its keepalived runs again' within 90 on m1 pgrep -x keepalived
	verdict 'and never holds the VIP' throughout 25 held_by 'm2|m3'
}
