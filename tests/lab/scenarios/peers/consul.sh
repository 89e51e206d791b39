# kv1 is replaced while m1 is down, and m1 boots. Debian 12 has no Consul, so the container of each server stands for its machine.
# shellcheck shell=bash disable=SC2154,SC2034
net=172.30.174 with_docker='m1 m2 m3 m4'

# servers NUMBER…: builds, and starts or restarts them one by one. m1 keeps its old files.
servers() {
	local n
	describe "${@/#/m}" <<-END
		consul "kv" version="1.8.7" generate-secrets=#false {
		    attach "lan"
		    $(for n; do echo "node \"kv$n\" on=\"m$n\""; done)
		}
	END
	"$hacc" build --force "$topology" -o "$work/out" >"$work/build.log" 2>&1 || die "$(cat "$work/build.log")"
	for n; do
		cp -r "$work/out/m$n/kv$n" "$work"
		if docker restart "$lab-m$n" 2>/dev/null; then
			within 90 serving "m$n" || no "kv$n starts again"
		else
			docker run -d ${above:+"$above"} --name "$lab-m$n" --network "$lab" --ip "$net.1$n" --restart on-failure --tmpfs /run/hacc \
				-v "$work/kv$n:/etc/hacc:ro" --entrypoint /etc/hacc/start hashicorp/consul:1.8.7
			[ "$n" != 4 ] || within 90 serving m4 || no 'kv4 joins'
		fi
	done >/dev/null
}
serving() { for host; do on "$host" /etc/hacc/health || return; done; }
without_kv1() { [ "$(on m2 consul operator raft list-peers | awk 'NR > 1 { print $1 }' | sort | xargs)" = 'kv2 kv3 kv4' ]; }
refuses() { docker logs "$lab-m1" 2>&1 | grep 'no longer has kv1'; }

scenario() {
	"$here/images" consul
	docker network create --subnet "$net.0/24" "$lab" >/dev/null
	servers 1 2 3
	verdict 'three servers' within 90 serving m1 m2 m3
	machine_goes m1
	verdict 'the others drop kv1, which is still declared' within 60 on m2 sh -c 'consul force-leave kv1 && /etc/hacc/health | grep "of 2"'
	docker start "$lab-m1" >/dev/null
	verdict 'it returns' within 90 serving m1

	machine_goes m1
	servers 4 2 3
	verdict 'kv4 replaces it' within 90 without_kv1
	docker start "$lab-m1" >/dev/null
	verdict 'kv1 does not start' within 30 refuses
	verdict 'and does not join' throughout 15 without_kv1
	verdict 'its advice' within 30 on m1 rm /consul/data/serf/local.snapshot
	verdict 'lets it join' within 90 serving m1
}
