# shellcheck shell=bash disable=SC2034
# What the scripts of the servers and of the witness share.

files=/etc/hacc/files data=/var/lib/mysql run=/run/galera
library=/usr/lib/galera/libgalera_smm.so
: "${SQL_PORT:=3306}" "${STATE_PORT:=9200}" "${CLUSTER_PORT:=4567}" "${IST_PORT:=4568}" "${SST_PORT:=4444}"

die() {
	echo "galera: $*" >&2
	exit 1
}

# ask ADDRESS:PORT prints the answer of a port `state`.
ask() { printf 'GET / HTTP/1.0\r\n\r\n' | socat -t3 -T3 - "TCP:$1,connect-timeout=2" 2>/dev/null || :; }

# Prints the variables with a prefix as lines of my.cnf. Those with `__`, which stands for a dot, are Galera's.
server_settings() {
	local variable value
	for variable in $(compgen -v "$1"); do
		value=${!variable//\\/\\\\}
		case ${variable#"$1"}=${value,,} in
		# Its value is the name of a file.
		log_bin=true | log_bin=on | log_bin=1) echo log_bin=binlog ;;
		log_bin=false | log_bin=off | log_bin=0) ;;
		*)
			case $value in true) value=ON ;; false) value=OFF ;; esac
			[[ $variable == *__* ]] || printf '%s="%s"\n' "${variable#"$1"}" "${value//\"/\\\"}"
			;;
		esac
	done
}

provider_settings() {
	local variable name
	for variable in $(compgen -v "$1"); do
		name=${variable#"$1"}
		[[ $name != *__* ]] || printf '%s=%s;' "${name//__/.}" "${!variable}"
	done
}

# Only root can read the originals.
copy_certificates() {
	local name
	for name in certificate key authority; do
		[[ -e /etc/hacc/tls/$name.pem ]] || continue
		install -o mysql -m 400 "/etc/hacc/tls/$name.pem" "$run/$name.next"
		mv "$run/$name.next" "$run/$name.pem"
	done
}

# In this stage, a member works with those that have TLS, and with those that lack it.
is_dynamic() { [[ ${TLS_INTER_NODE-} == dynamic* ]]; }

# Adds TLS to the options in `provider`. Galera has none for the oldest version, but OpenSSL has.
encrypt_replication() {
	provider+="socket.ssl=yes;socket.ssl_cert=$run/certificate.pem;socket.ssl_key=$run/key.pem;socket.ssl_ca=$run/authority.pem;"
	! is_dynamic || provider+='socket.dynamic=true;'
	export OPENSSL_CONF=$run/openssl.cnf
	printf '%s\n' openssl_conf=init '[init]' ssl_conf=ssl '[ssl]' system_default=all '[all]' "MinProtocol=TLSv$TLS_MINIMUM" >"$OPENSSL_CONF"
}
