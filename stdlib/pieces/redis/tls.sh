# shellcheck shell=sh disable=SC2154
# The certificates and the ports of a member. Needs common.sh.

certificate_sum() { cat /etc/hacc/tls/*.pem | sha256sum; }

copy_certificates() (
    umask 077
    mkdir -p "$certificates/new"
    cp /etc/hacc/tls/*.pem "$certificates/new"
    give_to_redis "$certificates"
    mv "$certificates"/new/* "$certificates"
)

# At the start of a member.
install_certificates() {
    [ -n "${TLS_MINIMUM:-}" ] || return 0
    copy_certificates
    certificate_sum >"$certificates/loaded"
}

tls_settings() {
    [ -n "${TLS_MINIMUM:-}" ] || return 0
    printf '%s\n' "tls-cert-file $certificates/certificate.pem" "tls-key-file $certificates/key.pem"
    [ ! -e "$certificates/authority.pem" ] || echo "tls-ca-cert-file $certificates/authority.pem"
    case $TLS_MINIMUM in 1.3) echo 'tls-protocols TLSv1.3' ;; *) echo 'tls-protocols "TLSv1.2 TLSv1.3"' ;; esac
    echo "tls-auth-clients $TLS_CLIENTS"
    [ -z "$tls" ] || echo 'tls-replication yes'
}

# port_settings PORT
port_settings() {
    echo "bind ${LISTEN:-0.0.0.0}" | tr , ' '
    if [ -n "$tls" ]; then
        printf '%s\n' "port ${PLAIN_PORT:-0}" "tls-port $1"
    else
        printf '%s\n' "port $1" ${TLS_PORT:+"tls-port $TLS_PORT"}
    fi
    tls_settings
}
