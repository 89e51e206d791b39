# shellcheck shell=bash disable=SC2034,SC2154
# The settings of mariadbd, for `start`. The rule piece-setting-unusable lists those that OPTIONS cannot change.

# A container from an older build lacks LISTEN until it is recreated.
IFS=, read -ra listen <<<"${LISTEN:=0.0.0.0}"
bound=$LISTEN
# Before 10.11, MariaDB takes one address. `start` forwards the others.
if [[ $(mariadbd --version) =~ Ver\ 10\.([0-9]|10)\. ]]; then bound=${listen[0]}; fi

provider=''
# On the command line, mariadb-backup would get some of the user's options too, and refuse them. A container has no syslog.
{
	printf '[sst]\nsst-syslog=-1\nsockopt=,bind=%s\n[mysqld]\n' "$ADDRESS"
	for option in $OPTIONS; do
		if [[ $option =~ ^(--)?(loose[-_])?wsrep[-_]provider[-_]options=(.*) ]]; then
			option=${BASH_REMATCH[3]//[\"\']/}
			provider+=${option:+${option%;};}
		else
			printf '%s\n' "${option#--}"
		fi
	done
	# The further ones are for checks, backups and state transfers.
	[[ -z ${CONNECTIONS-} ]] || echo "max-connections=$((CONNECTIONS + 10))"
} >/etc/mysql/conf.d/hacc.cnf

# pc.recovery would be a second way to form a primary component, at the same time as the election in `start`.
provider+="pc.recovery=false;gmcast.listen_addr=tcp://$ADDRESS:4567;ist.recv_bind=$ADDRESS"
galera=(--user=mysql --datadir="$data" --bind-address="$bound" --binlog-format=ROW --default-storage-engine=InnoDB
	--innodb-autoinc-lock-mode=2 --wsrep-on=ON --wsrep-provider=/usr/lib/galera/libgalera_smm.so
	--wsrep-cluster-name="$CLUSTER" --wsrep-cluster-address="gcomm://$MEMBERS" --wsrep-node-name="$NODE"
	--wsrep-node-address="$ADDRESS" --wsrep-sst-method=mariabackup --wsrep-sst-auth=mysql:
	--wsrep-provider-options="$provider")
