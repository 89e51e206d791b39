# For tests/lab/observed. Bad releases of an application without `health` stop at the first instance.
# shellcheck shell=bash disable=SC2154,SC2016

# image TAG COMMAND
image() {
	printf 'FROM haproxy:2.6.12\nSTOPSIGNAL SIGKILL\nENTRYPOINT []\nCMD %s\n' "$2" | docker exec -i "$lab-m1" docker build -q -t "site:$1" - >/dev/null
}
answers() { printf '%s' "printf 'defaults\\nmode http\\nfrontend f\\nbind :$1\\nhttp-request return status $2\\n' >/tmp/c; exec haproxy -n 50 -f /tmp/c"; }

# release TAG PROXY [PORT]
release() {
	site release <<-END
		topology "site"
		host "m1" address="$lan.11" ssh="m1"
		network "net" on="m1" subnet="172.30.151.0/24"
		application "web" image="site:$1" {
		    attach "net"
		    env "PRICE" "5\$ and \$\$"
		    instance "web1" port=${3:-8000}
		    instance "web2" port=${3:-8000}
		}
		$2
	END
}

one_runs() { on m1 docker ps -a --format '{{.Image}}' | grep -cx "site:$1" | grep -x 1; }

# stops TAG PROXY REASON [OTHER-CAUSE]
stops() {
	local cause="web1 .* since its change${4:+|$4}"
	release "$1" "$2"
	verdict "release $1 stops" exits 1 "$cause" apply --yes --timeout 20
	verdict 'for its reason' grep -Em 1 "$3${4:+|$4}" "$work/said"
	verdict 'a second run stops too' exits 1 "$cause" apply --yes --timeout 3
	verdict 'at the first instance' one_runs "$1"
	verdict 'rollback' exits 0 '^applied' rollback --yes
}

scenario() {
	local haproxy='haproxy "lb" version="2.6.12" { attach "net"; node "lb1"; listen "site" port=80 to="web" mode="http" { check kind="http" path="/"; }; }'
	local nginx='nginx "edge" version="1.26.3" { attach "net"; http "site" port=80 to="web" { publish port=8150; }; }'
	image 1.0 "$(answers 8000 200)"
	image 1.1 "sleep 12; $(answers 8000 200)"
	image 1.2 "$(answers 8001 200)"
	image 2.0 'sleep 3600'
	image 2.1 "$(answers 8000 500)"
	image 2.2 'sleep 4; exit 1'
	release 1.0 "$haproxy"
	verdict 'the cluster runs' exits 0 generation apply --yes
	verdict 'an instance without a check is running' exits 0 '^web1 +m1 +running' status
	stops 2.0 "$haproxy" 'nothing listens'
	stops 2.1 "$haproxy" 'does not use it.*L7STS'
	release 1.2 "$haproxy" 8001
	verdict 'a release with another port arrives' applies
	release 1.0 "$nginx"
	verdict 'nginx replaces HAProxy' applies
	stops 2.0 "$nginx" 'nothing listens'
	release 1.1 "$nginx"
	verdict 'a release that starts slowly arrives' applies
	is_well
	release 1.1 ''
	verdict 'without a proxy' applies
	# A slow run sees three of its restarts.
	stops 2.2 '' 'has not run for 10 s|is stopped' 'web1 is in a crash loop'
	verdict 'stop' exits 0 '^stopped' stop --yes
}
