# Two nginx with a VIP, as packages, in front of a web server on m4: `hacc status`, failures of nginx, keepalived and the way
# to the server, changes, and a removed host that returns.
# shellcheck shell=bash disable=SC2154
net=172.30.182

prepare() { on m4 systemd-run --quiet python3 -m http.server --directory /mnt 8000; }
holder() { machines_with "$net.100" | paste -sd ' '; }
held_by() { holder && [ "$(holder)" = "$1" ]; }
# way add|del HOST: cuts it off from the server, or no longer.
way() { on "$2" ip route "$1" prohibit "$net.14"; }
answers() { on m3 python3 -c "import urllib.request; urllib.request.urlopen('http://$net.100:$1/', timeout=3)"; }

scenario() {
	describe m1 m2 <<-END
		nginx "www" {
		    attach "lan"
		    node "www1" on="m1"
		    node "www2" on="m2"
		    http "site" port=8080 to="$net.14:8000"
		    vip "entry" "$net.100"
		}
	END
	begin nginx:1.22.1 nginx
	# The one that started first has the VIP.
	way add m2
	verdict 'm2 is cut off from the server, and has no VIP' within 60 held_by m1
	way del m2
	verdict 'm1 holds the VIP' within 20 reports 0 vip=www1
	verdict 'and serves' answers 8080

	way add m1
	verdict 'only m2 reaches the server: it takes the VIP' within 60 held_by m2
	verdict 'and serves' within 5 answers 8080
	way add m2
	verdict 'none reaches it: the VIP stays' throughout 30 held_by m2
	way del m1
	verdict 'only m1 reaches it: it takes the VIP' within 60 held_by m1
	way del m2
	verdict 'both reach it: the VIP stays' throughout 10 held_by m1

	on m1 systemctl kill --signal=STOP nginx
	verdict 'its nginx is suspended: m2 takes the VIP' within 10 held_by m2
	verdict 'status tells both' reports 1 vip=www2 www1=unhealthy
	on m1 systemctl kill --signal=KILL nginx
	verdict 'killed, it starts again' within 30 reports 0 www1=healthy
	on m2 systemctl kill --signal=KILL keepalived
	verdict 'keepalived of m2 is killed: one holder serves' within 30 exits 0 'is healthy' status
	verdict 'and serves' within 10 answers 8080

	sed -i 's/^ *vip /    http "more" port=8081 to="'"$net"'.14:8000"\n&/' "$topology"
	verdict 'apply with a new port' applies
	verdict 'the VIP serves it' answers 8081

	machine_goes m1
	sed -i "s/m1/m3/g; s/www1/www3/; s/$net.11/$net.13/" "$topology"
	verdict 'apply replaces the lost m1' applies --irreversible --lost m1
	machine_comes m1
	verdict 'its keepalived runs again' within 90 on m1 pgrep -x keepalived
	verdict 'and never holds the VIP' throughout 25 held_by m2
	verdict 'apply finds the host' exits 0 m1 apply --yes
	verdict 'and has stopped its keepalived' on m1 sh -c '! pgrep -x keepalived'
	verdict 'drain of the holder' exits 0 . drain --yes m2
	verdict 'the other one has the VIP' within 10 held_by m3
	verdict 'and serves' answers 8080
}
