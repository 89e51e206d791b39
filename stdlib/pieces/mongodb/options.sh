# shellcheck shell=bash disable=SC2154
# What mongod reads when it starts. Needs common.sh.

certificates=/etc/hacc/tls

# For the clients, the members, or both.
has_certificate() { [ -n "${TLS_ANONYMOUS-}" ]; }

# The official image leaves restartable sequences to TCMalloc's per-CPU caches. From Linux 6.19, mongod 8 then crashes or
# refuses to start (SERVER-121912). Some releases also refuse the repaired kernels, so there is no upper limit.
adapt_to_kernel() {
	if printf '%s\n' 6.19 "$(uname -r)" | sort --check=quiet --version-sort; then
		export GLIBC_TUNABLES=${GLIBC_TUNABLES:+$GLIBC_TUNABLES:}glibc.pthread.rseq=1
	fi
}

# mongod cannot read the originals, and needs the key in the file of the certificate.
copy_certificates() {
	local authority=$certificates/authority.pem name
	# It does not start without an authority.
	[ -e "$authority" ] || authority=$certificates/certificate.pem
	awk 1 "$certificates"/{certificate,key}.pem | install -m 400 -o mongodb /dev/stdin "$runtime/server.new"
	install -m 400 -o mongodb "$authority" "$runtime/authority.new"
	for name in server authority; do mv "$runtime/$name.new" "$runtime/$name.pem"; done
}

# The scripts use the same files, so they get the old ones back if mongod keeps those.
reload_certificates() {
	local name reason
	for name in server authority; do ln -f "$runtime/$name.pem" "$runtime/$name.old"; done
	copy_certificates
	reason=$(attempt reloadCertificates || attempt reloadCertificates) && return
	for name in server authority; do mv "$runtime/$name.old" "$runtime/$name.pem"; done
	die "mongod keeps its certificate: ${reason##*$'\n'}. For another authority, first apply a file with both authorities."
}

# print_settings PREFIX: as YAML. The variable PREFIXnet_ipv6 has the value of net.ipv6, in JSON.
print_settings() {
	local variable name parameters=''
	for variable in $(compgen -v "$1"); do
		name=${variable#"$1"}
		case $name in
		setParameter_*) parameters+="  ${name#*_}: ${!variable}"$'\n' ;;
		*) printf '%s: %s\n' "${name//_/.}" "${!variable}" ;;
		esac
	done
	[ -z "$parameters" ] || printf 'setParameter:\n%s' "$parameters"
}

print_options() (
	read_configuration
	print_settings MONGOD_
	# The checks come from 127.0.0.1, and have to get into a full server.
	echo 'net.maxIncomingConnectionsOverride: [127.0.0.1/32]'
	# The further ones are for the other servers.
	commas=${SERVERS//[^,]/}
	[ -z "${CONNECTIONS-}" ] || echo "net.maxIncomingConnections: $((CONNECTIONS + 20 * (${#commas} > 2 ? ${#commas} : 2)))"
	[ -z "${OPLOG_MB-}" ] || echo "replication.oplogSizeMB: $OPLOG_MB"
	# mongod's own formula, for this server's share of the host.
	[ -z "${SERVERS_ON_HOST-}" ] || awk -v servers="$SERVERS_ON_HOST" '/^MemTotal:/ {
		size = ($2 / 1048576 / servers - 1) / 2
		printf "storage.wiredTiger.engineConfig.cacheSizeGB: %.2f\n", size < 0.25 ? 0.25 : size
	}' /proc/meminfo
	has_certificate || return 0
	case ${TLS_MODE-} in require*) mode=requireTLS ;; send*) mode=preferTLS ;; *) mode=allowTLS ;; esac
	cat <<-END
		net.tls.mode: $mode
		net.tls.certificateKeyFile: $runtime/server.pem
		net.tls.CAFile: $runtime/authority.pem
		net.tls.allowInvalidHostnames: true
		net.tls.allowConnectionsWithoutCertificates: $TLS_ANONYMOUS
		net.tls.disabledProtocols: $TLS_DISABLED
	END
	# Until its container is recreated, a witness also admits the servers that are leaving.
	former=${IS_WITNESS:+$(tr , '\n' <<<"$MEMBERS" | cut -d : -f 1 | grep -vxFf <(tr , '\n' <<<"$SERVERS") | sed 's/^/,/' | tr -d '\n')} || :
	[ -z "${TLS_QUERY-}" ] || echo "security.clusterIpSourceAllowlist: [127.0.0.1,$SERVERS${WITNESS:+,${WITNESS%:*}}$former]"
)

# refresh_witness [CHECK…]: no command can change a witness, so it restarts if it has other options or certificates than its files.
# The mark lets a repetition finish that.
refresh_witness() {
	local before
	before=$(cat "$runtime"/{mongod.conf,server.pem,authority.pem} 2>/dev/null) || :
	[ ! -e "$runtime/refreshing" ] || before=''
	touch "$runtime/refreshing"
	[ ! -e "$runtime/server.pem" ] || [ ! -e "$certificates/certificate.pem" ] || copy_certificates
	if [[ $(print_options && cat "$runtime"/{server,authority}.pem 2>/dev/null) != "$before" ]]; then
		[ $# -eq 0 ] || retry 'The witness keeps its certificates and addresses, because it cannot restart safely' "$@"
		log 'Restarting the witness for its new certificates or addresses.'
		restart_mongod
		retry 'The witness has not restarted' /etc/hacc/files/health
	fi
	rm "$runtime/refreshing"
}

# Only a start checks all names and values. So an empty mongod, without a port, starts with the next settings.
try_options() (
	read_configuration
	changed=$(print_settings NEXT_ | grep -vxFf <(print_settings MONGOD_; echo setParameter:)) || return 0
	folder=$(mktemp -d "$runtime/trial.XXXXXX")
	print_settings NEXT_ >"$folder/options"
	chown mongodb: "$folder"
	adapt_to_kernel
	env -i PATH="$PATH" GLIBC_TUNABLES="${GLIBC_TUNABLES-}" setpriv --reuid=mongodb --regid=mongodb --init-groups \
		mongod --config "$folder/options" --replSet trial --dbpath "$folder" --bind_ip "$folder/socket" --nounixsocket &>"$folder/log" &
	trial=$!
	trap 'kill -KILL "$trial" 2>/dev/null || :; wait "$trial" 2>/dev/null || :; rm -rf "$folder"' EXIT
	# If the container runs out of memory, the kernel must not choose the server.
	{ echo 1000 >"/proc/$trial/oom_score_adj"; } 2>/dev/null || :
	for _ in {1..240}; do
		sleep 0.5
		! grep -q 'Waiting for connections' "$folder/log" || return 0
		kill -0 "$trial" 2>/dev/null || break
	done
	grep -v '"s":"[IWD]' "$folder/log" | head -n 5 | cut -c 1-400 >&2 || :
	die "mongod does not start with the new settings. Correct one of: $(cut -d : -f 1 <<<"$changed" | sed 's/^  /setParameter./' | xargs)"
)
