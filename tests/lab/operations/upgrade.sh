# A rolling upgrade from RabbitMQ 4.2 to 4.3 needs consent, and has no rollback.
# shellcheck shell=bash disable=SC2154

# shellcheck source=tests/lab/lib/site.sh
. "$here/lib/site.sh"

scenario() {
	local before version
	[ "$(release_of_tree)" = 4.2.5 ] || die 'upgrade needs RabbitMQ 4.2.5: a new cluster --on local or --on docker'
	"$here/images" --release sid rabbitmq
	before=$(started) version=$(version_in sid rabbitmq)
	on_docker_machines give_image "rabbitmq:$version-management"
	sed -i "s/\"4.2.5\"/\"$version\"/" "$topology"
	verdict '--yes is not enough' exits '[12]' --irreversible apply --yes
	verdict 'nothing has restarted' restarted "$before" .
	under_load 5 verdict 'apply upgrades with consent' applies --irreversible
	verdict 'only the brokers have restarted' restarted "$before" . mq{1,2,3}
	before=$(started)
	verdict 'rollback is refused' exits 2 '4\.2' rollback --yes
	verdict 'and restarts nothing' restarted "$before" .
	converged
}
