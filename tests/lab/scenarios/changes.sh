# `hacc apply --local` takes over the cluster, and makes one change after the other while clients work. They see an outage only if
# `hacc diff` announces one. After each change, every broker exports the definitions of the topology.
# HACC_LAB_STEPS=pasted runs the commands that `hacc diff` prints instead.
# shellcheck shell=bash disable=SC2154

# shellcheck source=tests/lab/lib/changes.sh
. "$here/lib/changes.sh"
# shellcheck source=tests/lab/lib/operator.sh
. "$here/lib/operator.sh"
reach=--local

pasted() { [ "${HACC_LAB_STEPS-}" = pasted ]; }
started() { everything | xargs docker inspect -f '{{.Name}} {{.State.StartedAt}}' | cut -c2-; }

# --local needs a topology with one host. Its address is a sample, which this machine does not have.
prepare() {
	sed -i -E '/^(host "(app|web)"|secret "gossip"|allow )/d; s/^(host "vm") .*/\1 address="127.0.0.1"/; /^consul /,$d' "$topology"
	force+=(--abandon kv)
	build_tree || die "the topology does not build: $(cat "$work/build.log")"
	give_compose
}

# Of each change: its name, what happens to a service (as diff calls it), whether an outage is told, and the edit.
changes() {
	cat <<-'END'
		interval|reload|no|s/check every="5s"/check every="4s"/
		prefer|reload|no|s/prefer="lb3"/prefer="lb2"/
		vrid|restart|yes|s/^\( *vip "[a-z]*" "[0-9.]*"\)/\1 vrid=77/
		password|restart|no|s/^secret "vrrp" .*/&\nsecret "vrrp2" generate=8/; s/auth="vrrp"/auth="vrrp2"/
		stream|reload|no|s/^\( *\)stream "amqp"/\1stream "late" port=5601 to="lb\/amqp"\n&/
		policy|reload|no|s/^\( *\)policy "ha".*/&\n\1policy "short" pattern="^short\\\\." apply-to="queues" priority=5 { message-ttl 60000; }/
		declared|restart|no|/node "mq4"/r DEFINITIONS
		revoked|reload|no|/ revoked$/d; s/x-max-length 100/&0/; s/"topic"/"fanout"/; /"rotated"/s/srm-mq/stats/; /"narrowed"/{s/ tags="[a-z]*"//; s/read="[^"]*"/read=""/}
		setting|restart|no|s/^\( *\)vhost "\/" {/\1set "channel_max" 1000\n&/
		balancers|recreate|no|s/^\(haproxy .*\) {/\1 open-files=20000 {/
		added|start|no|s/^\( *\)node "mq4".*/&\n\1node "mq5" address="172.30.7.15"/
		removed|stop|no|/node "mq5"/d
		readded|start|no|s/^\( *\)node "mq4".*/&\n\1node "mq5" address="172.30.7.15"/
		renamed|rejoin|no|s/node "mq4"/node "mq6" was="mq4"/
		port|reload|no|s/^\( *\)listen "amqp" port=5600/\1listen "amqp" port=5700/
		edge|recreate|yes|s/^\(nginx "edge".*\) {/\1 open-files=20000 {/
		cookie|restart|yes|s/^secret "cookie".*/&\nsecret "other" generate=32/; s/cookie="cookie"/cookie="other"/
	END
}

scenario() {
	local name class told edit before
	if ! pasted; then
		settled 120 || return 0
		before=$(started)
		verdict 'apply takes over the cluster' exits 0 '^(applied|nothing to do)' apply --yes -o "$tree"
		verdict 'without a restart' restarted "$before" .
	fi
	while IFS='|' read -r -u 8 name class told edit; do
		# HACC_LAB_CHANGES: only these. `revoked` needs `declared`; `readded` needs `added` and `removed`.
		case " ${HACC_LAB_CHANGES:-$name} " in *" $name "*) ;; *) continue ;; esac
		applied "$name" "$class" "$told" "${edit/DEFINITIONS/$here/../data/lab/definitions.txt}"
	done 8< <(changes)
	pasted && return
	verdict 'status: healthy and equal' within 60 reports 0
	verdict 'another apply has nothing to do' nothing_to_do -o "$tree"
	verdict 'hacc has printed no secret' no_secret_in "$work/hacc.log"
}

# consent PLAN NAME: runs its steps that destroy data.
consent() {
	if pasted; then follow "$1" "$2" destructive_steps; else
		verdict "$2" applies -o "$tree" --destroy "$(python3 -c 'import json, sys
print(*(step["id"] for step in json.load(sys.stdin)["destructive_steps"]), sep=",")' <"$1")"
	fi
}

applied() {
	# shellcheck disable=SC2034 # load.sh reads it
	local current="change-$1" class=$2 told=$3 plan=$work/$1.json begin=$SECONDS options=()
	settled 120 && load_begin || return 0
	before=$(started)
	compare "$plan" "$4" || return 0
	! pasted || rebuild || return 0
	verdict "$1: something has to $class" says "$plan" "$class"
	! declare -F "before_$1" >/dev/null || "before_$1"
	kill -USR1 "$load_pid"
	if pasted; then follow "$plan" "$1"; else
		case $1 in removed | renamed) options=(--irreversible) ;; esac
		verdict "$1: apply" applies -o "$tree" "${options[@]}"
		read_tree
	fi
	sleep 3
	if [ "$told" = no ]; then
		load_end all 5 0
	else
		load_end all 90 0
		verdict "$1: an outage is told, and seen" outage_seen "$plan"
	fi
	! declare -F "after_$1" >/dev/null || "after_$1"
	local broker
	for broker in $(containers broker); do
		verdict "$1: $broker has the definitions of the topology" within 30 same_definitions "$broker"
	done
	printf 'seconds: %s %s\n' "$1" $((SECONDS - begin))
}

# consumers STATE USERS: exactly these have reported it.
consumers() { sed -n "s/^$1 //p" "$work/consumers" | sort | paste -sd ' ' | tee /dev/stderr | grep -qxF "$2"; }

# The consumers are at another broker than the one that runs the steps.
before_revoked() {
	AMQP_PASSWORD=$password python3 "$here/consumers.py" 172.30.7.4 kept jobs leaves loses narrowed rotated stays >"$work/consumers" &
	second_pid=$!
	verdict 'revoked: five users consume' within 60 consumers open 'leaves loses narrowed rotated stays'
	verdict 'revoked: one has topic permissions' docker exec srm-mq4 rabbitmqctl set_topic_permissions -p kept loses events . .
}

after_revoked() {
	verdict 'revoked: only the unchanged user still consumes' within 30 consumers closed 'leaves loses narrowed rotated'
	kill "$second_pid" 2>/dev/null || true
	second_pid=''
	verdict 'revoked: without consent, all that holds data is as it was' \
		diff <(echo exchanges:kept:events queues:gone:moved queues:kept:jobs queues:kept:old vhosts:gone) <(same_definitions srm-mq4)
	consent "$plan" 'revoked, with consent'
	pasted || return 0
	follow "$plan" 'revoked, again'
	follow "$plan" 'revoked, again with consent' destructive_steps
}

before_removed() { verdict 'removed: the broker is healthy after the build' docker exec srm-mq5 /etc/hacc/health; }

after_added() { verdict 'added: no other member has restarted' restarted "$before" .; }

after_removed() {
	verdict 'removed: no other member has restarted' restarted "$before" . srm-mq5
	pasted || consent "$plan" 'removed, with consent'
}

before_readded() {
	pasted || return 0
	local refused='readded: the first step refuses the old volume'
	if by_hand vm "$(steps_of "$plan" | sed -n 1p | cut -f2)"; then no "$refused"; else ok "$refused"; fi
	consent "$work/removed.json" 'readded, with consent'
}

after_readded() { verdict 'readded: the broker has joined' within 60 joined srm-mq5; }

# says PLAN CLASS: that happens to some service.
says() {
	python3 -c 'import json, sys
classes = sorted({effect["class"] for effect in json.load(open(sys.argv[1]))["effects"]})
print(*classes)
sys.exit(sys.argv[2] not in classes)' "$@"
}

# outage_seen PLAN: it is told, and clients were without a confirmed message for longer than a reload takes.
outage_seen() {
	python3 -c 'import json, sys
told = json.load(open(sys.argv[1]))["outages"]
longest = max(float(line.split("\t")[1]) for line in open(sys.argv[2]))
print(f"{longest} s:", *told)
sys.exit(not told or longest < 0.5)' "$1" "$load/out"
}
