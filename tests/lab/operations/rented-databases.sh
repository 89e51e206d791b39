# From `hacc init` to a confirmed message and rows in four databases. The machines build their images. Then a backup, and a power cut.
# shellcheck shell=bash disable=SC2154,SC2034

# shellcheck source=tests/programs/lib/python.sh
. "$here/../programs/lib/python.sh"

default_images() {
	local image
	for image in $(operator images "$topology" --format json | python3 -c 'import json, sys; print(*{name for image in json.load(sys.stdin)["images"] for name in image["from"] or [image["name"]]})'); do
		give_image "$1" "$image"
	done
}

add_databases() {
	sed -i 's|^ *listen "amqp".*|&\n    listen "postgres" port=15432 to="pg/sql"\n    listen "mysql" port=13306 to="maria/sql"\n    listen "redis" port=16379 to="cache/redis"|' "$topology"
	cat >>"$topology" <<-'END'
		secret "docs-app" generate=24
		use "patroni" name="pg" network="lan" memory="1GiB" { on "m1" "m2" "m3"; }
		use "galera" name="maria" network="lan" memory="1GiB" { on "m1" "m2" "m3"; }
		use "redis" name="cache" network="lan" memory="512MiB" { on "m1" "m2" "m3"; }
		use "mongodb" name="docs" network="lan" memory="1GiB" {
		    on "m1" "m2" "m3"
		    database "app" { user "app" password="docs-app"; }
		}
	END
}

rows() { exec $client_in "$python" "$here/client/rows.py" "$1" "$work/urls" "$work/rows" 2>>"$work/rows.log"; }

# confirms_more: each database confirms five further rows.
confirms_more() {
	local before
	before=$(wc -l <"$work/rows")
	# shellcheck disable=SC2016 # for awk
	within 120 awk -v before="$before" 'NR > before && ++rows[$1] == 5 { names = names " " $1; n++ } END { print names; exit n != 4 }' "$work/rows"
}

# With the containerd store, the containers' image then has no ID that can be run.
# shellcheck disable=SC2016 # the machine expands it
rebuild() { on "$1" runuser -u deploy -- sh -c 'cd ~/hacc/*/"$0" && docker compose build --quiet --no-cache' "$1"; }

scenario() {
	local entry python victim
	python=$(drivers)
	"$here/images" --as-defaults mariadb redis mongodb >/dev/null
	wire 3
	verdict 'init reads the machines' exits 0 . init --host m1 --host m2 --host m3
	each_machine default_images
	verdict 'apply installs the brokers' applies
	add_databases
	each_machine default_images
	verdict 'apply adds four databases' applies
	for entry in lb/postgres lb/mysql lb/redis docs/mongo; do
		(cd "${topology%/*}" && "$work/hacc" url "$entry" --password)
	done >"$work/urls"
	: >"$work/rows"
	rows write &
	rows_pid=$!
	verdict 'each database commits rows' confirms_more

	verdict 'the images are built again' each_machine rebuild
	verdict 'backup --verify' exits 0 . backup saved --verify

	password=$(secret app-password) queue_prefix=app.
	provider_balancer amqp
	victim=m$(sql "$(grep ^postgresql "$work/urls")" 'select inet_server_addr()' | cut -d. -f3)
	loses_nothing "$victim"
	verdict "each database commits rows without $victim" confirms_more
	power_on "$victim"
	verdict "$victim is back: healthy" within 300 reports 0
	kill "$rows_pid"
	rows_pid=''
	verdict 'every confirmed row is there' rows check
	destroyed
}
