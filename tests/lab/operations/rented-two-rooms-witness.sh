# PostgreSQL in two rooms goes on when that of the primary loses power.
# shellcheck shell=bash disable=SC2154,SC2034

query() { sql "postgres://app:$(secret db-password)@10.77.1.100:15432/app" "$1"; }
has_data() { on "$1" find /var/lib/docker/volumes -name PG_VERSION -printf yes -quit; }

scenario() {
	request 1
	verdict 'the primary is on m1' says 10.77.1.11 query 'select inet_server_addr()'
	verdict 'a write' query 'create table orders as select 7 as id'
	verdict 'the other room has data' says yes has_data m2
	verdict 'the witness has none' says '' has_data m3
	power_off m1
	timed 'the row can be written without m1' 90 says 7 query 'update orders set id = id returning id'
	comes_back m1
	destroyed
}
