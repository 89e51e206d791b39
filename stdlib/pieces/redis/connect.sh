# shellcheck shell=sh disable=SC2034
# How scripts reach the members. It starts no process: each health check reads it.
# shellcheck source=/dev/null
[ -n "${PASSWORD-}" ] || . /run/hacc-secrets
export REDISCLI_AUTH="$PASSWORD"
port=${PORT:-6379} sentinel_port=${SENTINEL_PORT:-26379}
# Copies of /etc/hacc/tls, which the user redis cannot read.
certificates=/tmp/redis-tls
# Options of redis-cli.
tls=${TLS_ONLY:+--tls --cacert $certificates/authority.pem --cert $certificates/certificate.pem --key $certificates/key.pem}
