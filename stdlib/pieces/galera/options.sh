# shellcheck shell=bash disable=SC2034,SC2154
# The settings of mariadbd, for `start`. The rule piece-setting-unusable lists those that OPTIONS cannot change.

# A container from an older build lacks LISTEN until it is recreated.
IFS=, read -ra listen <<<"${LISTEN:=0.0.0.0}"
bound=$LISTEN
# Before 10.11, MariaDB takes one address. `start` forwards the others.
if [[ $(mariadbd --version) =~ Ver\ 10\.([0-9]|10)\. ]]; then bound=${listen[0]}; fi

provider=$(provider_settings SET_)
# On the command line, mariadb-backup would get some of the user's options too, and refuse them. A container has no syslog.
{
	printf '%s\n' '[sst]' sst-syslog=-1 sst-log-archive=0 "sockopt=,bind=$ADDRESS"
	printf '%s\n' '[mysqld]' "wsrep-sst-receive-address=$ADDRESS:$SST_PORT"
	# Refuses writes that Galera would not replicate. enforce_storage_engine and STRICT_REPLICATION allow those to existing tables,
	# and refuse statements on partitioned InnoDB tables or on views. MariaDB has this variable from 10.6 on.
	echo loose-wsrep-mode=DISALLOW_LOCAL_GTID
	server_settings SET_
	provider+="ist.recv_addr=$ADDRESS:$IST_PORT;"
	for option in ${OPTIONS-}; do
		if [[ $option =~ ^(--)?(loose[-_])?wsrep[-_]provider[-_]options=(.*) ]]; then
			option=${BASH_REMATCH[3]//[\"\']/}
			provider+=${option:+${option%;};}
		else
			printf '%s\n' "${option#--}"
		fi
	done
	# The further ones are for checks, backups and state transfers.
	[[ -z ${CONNECTIONS-} ]] || echo "max-connections=$((CONNECTIONS + 10))"
	echo "port=$SQL_PORT"
	[[ -z ${TLS_MINIMUM-} ]] || copy_certificates
	# Otherwise only the members use TLS.
	if [[ ${TLS_VERIFY-} ]]; then
		printf '%s\n' "ssl-cert=$run/certificate.pem" "ssl-key=$run/key.pem" "tls-version=TLSv$TLS_MINIMUM,TLSv1.3"
		[[ $TLS_VERIFY == none ]] || echo "ssl-ca=$run/authority.pem"
	fi
} >/etc/mysql/conf.d/hacc.cnf

# MariaDB's script reads this for each state transfer. With encrypt=4, both sides verify the authority, and no name.
set_transfers() { # tls|plain
	local file=/etc/mysql/conf.d/hacc-transfers
	transfers=$1
	{ [[ $1 == plain ]] || printf '%s\n' '[sst]' encrypt=4 "tca=$run/authority.pem" "tcert=$run/certificate.pem" "tkey=$run/key.pem"; } >"$file.next"
	mv "$file.next" "$file.cnf"
}

if [[ ${TLS_INTER_NODE-} ]]; then
	encrypt_replication
	set_transfers tls
else
	set_transfers plain
fi
# pc.recovery would be a second way to form a primary component, at the same time as the election in `start`.
provider+="pc.recovery=false;gmcast.listen_addr=tcp://$ADDRESS:$CLUSTER_PORT;ist.recv_bind=$ADDRESS"
galera=(--user=mysql --datadir="$data" --bind-address="$bound" --binlog-format=ROW --default-storage-engine=InnoDB
	--innodb-autoinc-lock-mode=2 --wsrep-on=ON --wsrep-provider="$library"
	--wsrep-cluster-name="$CLUSTER" --wsrep-cluster-address="gcomm://${MEMBERS//,/:$CLUSTER_PORT,}:$CLUSTER_PORT" --wsrep-node-name="$NODE"
	--wsrep-node-address="$ADDRESS:$CLUSTER_PORT" --wsrep-sst-method=mariabackup --wsrep-sst-auth=mysql:
	--wsrep-provider-options="$provider")
