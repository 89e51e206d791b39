# Three applications with a database each, and a login that only reads.
# shellcheck shell=bash disable=SC2154,SC2034

url_of() { get private http://10.77.1.100/DATABASE_URL -H "Host: $1.shop.example"; }
denied() { { sql "$@" 2>&1 || true; } | grep 'permission denied'; }

scenario() {
	local name url report
	request 1
	for name in wiki tickets billing; do
		verdict "$name owns its database" sql "$(url_of "$name")" 'create table things as select 7 as id'
	done
	url=$(url_of wiki) report=postgres://report:$(secret report)@10.77.1.100:15432/billing
	verdict 'wiki cannot open billing' denied "${url%/*}/billing" 'select 1'
	verdict 'report reads' says 7 sql "$report" 'select id from things'
	verdict 'report cannot write' denied "$report" 'delete from things'
	# shellcheck disable=SC2016 # the container's shell expands it
	verdict '300 connections at once' postgres_client "$url" sh -c 'echo "select 1" | timeout 120 pgbench -n -c 300 -t 1 -f - "$URL"'
	destroyed
}
