# An application that reads URLs, with a migration, PostgreSQL and brokers.
# shellcheck shell=bash disable=SC2154,SC2034

# The URL of the application logs in through the VIP.
query() { sql "$(get private http://10.77.1.100/DATABASE_URL)" "$1"; }
broker_urls() { get private http://10.77.1.100/CELERY_BROKER_URL | tr ';' '\n' | grep -cF "amqp://app:$(secret app)@10.77.1.1"; }

scenario() {
	local holder
	request 1
	verdict 'DATABASE_URL logs in' query 'create table orders as select 7 as id'
	verdict 'CELERY_BROKER_URL has three brokers' says 3 broker_urls
	holder=$(machines_with 10.77.1.100)
	power_off "$holder"
	timed "the row is there without $holder" 90 says 7 query 'select id from orders'
	comes_back "$holder"
	destroyed
}
