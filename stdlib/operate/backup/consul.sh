# shellcheck shell=sh disable=SC2154
export CONSUL_HTTP_ADDR="127.0.0.1:${HACC_HTTP_PORT:-8500}"
# The file exists if the server has ACLs. Consul gives snapshots only to a token that may do everything.
token=/run/hacc/consul/management
[ ! -f "$token" ] || export CONSUL_HTTP_TOKEN_FILE="$token"

# api PATH [OPTION…]
api() {
    path=$1
    shift
    set -- -sS --noproxy '*' --max-time 300 "$@" "http://$CONSUL_HTTP_ADDR/v1/$path"
    if [ -f "$token" ]; then sed 's/^/X-Consul-Token: /' "$token" | curl -H @- "$@"; else curl "$@"; fi
}

# A snapshot brings back the tokens of its time. The leader adds the first one of its configuration again, after a moment.
renew_tokens() {
    script=/etc/hacc/acl tries=0
    [ -f "$script" ] || script=/usr/local/lib/hacc/consul-acl
    until "$script" --revoke; do
        tries=$((tries + 1))
        [ "$tries" -lt 60 ] || die "the data are restored, but not the tokens of the topology: run $script --revoke"
        sleep 1
    done
}

# Prints the kind and the definition of each object of the ACLs, after those that it can name. It fails if a token expires meanwhile.
read_acls() {
    for kind in policy:policies role:roles auth-method:auth-methods binding-rule:binding-rules token:tokens; do
        api "acl/${kind#*:}" -f -o "$work/list" && ids=$(jq -r '.[]? | .AccessorID // .ID // .Name' "$work/list") || return
        for id in $ids; do
            printf '["%s",' "${kind%:*}" && api "acl/${kind%:*}/$id" -f && echo ']' || return
        done
    done
}

# Returns to the ACLs of $work/acls-before. Of what only the snapshot has, the parts that admit no client stay.
keep_rights() {
    read_acls >"$work/acls" || read_acls >"$work/acls"
    api acl/token/self -f -o "$work/own"
    # A policy or role that is created again has another ID, so links use names.
    jq -nr --slurpfile before "$work/acls-before" --slurpfile saved "$work/acls" --slurpfile own "$work/own" '
        def objects: map(.[0] as $kind | .[1] | select(.SecretID != $own[0].SecretID and (.ID // "" | startswith("00000000-0000-") | not)) | {
            $kind, name: "\($kind) \(.AccessorID // .Name // .ID)", path: "\($kind)/\(.AccessorID // .ID // .Name)",
            body: (del(.ID, .Hash, .CreateIndex, .ModifyIndex, .CreateTime) | with_entries(select(.value != null and .value != [])
                | if .key == "Policies" or .key == "Roles" then .value |= map({Name}) else . end))});
        def by_name: map({key: .name, value: .}) | from_entries;
        ($before | objects) as $before | ($saved | objects) as $saved | ($before | by_name) as $was | ($saved | by_name) as $is
        | any($before[]; .kind == "auth-method") as $binds_roles
        | ($saved | reverse[] | select($was[.name] == null and .kind != "policy" and (.kind != "role" or $binds_roles)) | "delete \(.name) \(.path)"),
          ($before[] | select(.body != $is[.name].body) | "\(if $is[.name] then "update" else "create" end) \(.name) \($is[.name].path // .kind) \(.body | tojson)")
        ' >"$work/changes"
    while read -r change kind name object body; do
        printf %s "$body" >"$work/body"
        if [ "$change" = delete ]; then
            api "acl/$object" -f -X DELETE >/dev/null
            note "the $kind $name is left out, because it may have been revoked: restore with --old-logins to get it back"
        elif api "acl/$object" -f -X PUT --data-binary "@$work/body" >/dev/null; then
            [ "$change" = create ] || note "the $kind $name $kept its saved definition"
        else
            [ "$change" = create ] || api "acl/$object" -f -X DELETE >/dev/null
            note "the $kind $name is lost, because Consul does not take its present definition back: create it again"
        fi
    done <"$work/changes"
}

# Prints each intention with its name, and its path in the API. From Consul 1.9 on, a config entry has all those of one destination.
# It fails while Consul moves those of an older snapshot there.
read_intentions() {
    api connect/intentions -o "$work/list" || return
    ! grep -q '^Connect must be enabled' "$work/list" || return 0
    api config/service-intentions -o "$work/entries" || return
    if grep -q '^[^[]*invalid config entry kind' "$work/entries"; then
        jq -c '.[] | {name: "from \(.SourceName | @uri) to \(.DestinationName | @uri)", path: "connect/intentions/\(.ID)",
            body: del(.ID, .Hash, .CreateIndex, .ModifyIndex, .CreatedAt, .UpdatedAt)}' "$work/list"
    else
        jq -c --slurpfile list "$work/list" 'if ([.[].Sources[]] | length) != ($list[0] | length) then error("the intentions are changing") else .[] end
            | {name: "to \(.Name | @uri)", path: "config/service-intentions/\(.Name | @uri)",
               body: (del(.Hash, .CreateIndex, .ModifyIndex) | .Sources |= map(with_entries(select(.key | startswith("Legacy") | not))))}' "$work/entries"
    fi
}

# Differs between clusters, unless one has loaded a snapshot of the other.
trust_domain() { api connect/ca/roots | jq -r '.TrustDomain // empty' 2>/dev/null || :; }

# Returns to the intentions of $work/intentions-before. Of what only the snapshot has, denials stay.
keep_intentions() {
    tries=0
    until read_intentions >"$work/intentions"; do
        tries=$((tries + 1))
        [ "$tries" -lt 60 ] || die 'the data are restored, but with the intentions of the backup: check them'
        sleep 1
    done
    jq -nr --slurpfile before "$work/intentions-before" --slurpfile saved "$work/intentions" '
        def by_name: map({key: .name, value: .}) | from_entries;
        def denials: if .Sources then .Sources |= map(select(.Action == "deny")) | select(.Sources != []) else select(.Action == "deny") end;
        ($before | by_name) as $was | ($saved | by_name) as $is | ($was + $is | keys[]) as $name
        | ($was[$name].body // ($is[$name].body | denials) // null) as $body | select($body != $is[$name].body)
        | (if $body == null then "DELETE \($is[$name].path)" elif $body.Sources then "PUT config"
            elif $is[$name] then "PUT \($is[$name].path)" else "POST connect/intentions" end), $name, ($body | tojson)
        ' >"$work/changes"
    while read -r method object && read -r name && read -r body; do
        printf %s "$body" >"$work/body"
        if api "$object" -f -X "$method" --data-binary "@$work/body" >/dev/null; then
            note "the intentions $name admit no more than before the restore: --old-logins loads the saved ones"
        else
            # Rules for HTTP or JWT need other config entries, which the snapshot may lack.
            jq 'del(.JWT) | .Sources[] |= (del(.Permissions) | .Action = "deny")' "$work/body" >"$work/denial"
            api config -f -X PUT --data-binary "@$work/denial" >/dev/null
            note "the intentions $name now deny, because Consul does not take their present definition back: write them again"
        fi
    done <"$work/changes"
}

dump() {
    consul snapshot save "$work/snapshot" >&2
    cat "$work/snapshot"
}

# Running instances register again: their keys have a session, and their services an agent, whose node has an ID.
contents() {
    status=$(api 'kv/?recurse' -o "$work/keys" -w '%{http_code}')
    case $status in
    200) jq -r 'limit(3; .[] | select(.Session | not) | "key \(.Key)")' "$work/keys" ;;
    404) ;;
    *) die "Consul answers the request for its keys with $status" ;;
    esac
    api catalog/nodes -f -o "$work/nodes"
    nodes=$(jq -r '.[] | select(.ID == "") | .Node | @uri' "$work/nodes")
    for node in $nodes; do
        api "catalog/node/$node" -f -o "$work/node"
        jq -r '.Services[]? | "service \(.Service)"' "$work/node"
    done
}

# Counts the keys of a snapshot that have no session. In MessagePack, \247 begins a text of 7 bytes, and \240 is an empty one.
inventory() {
    tar -xzOf "$1" state.bin >"$work/state"
    echo "$(LC_ALL=C tr '\247\240\n\000' '\n=..' <"$work/state" | LC_ALL=C grep -c '^Session=') keys"
}

temporary() { consul agent -server -bootstrap -node trial -bind 127.0.0.1 -data-dir "$work/server" -hcl 'performance { raft_multiplier = 1 }' & }

answers() { api 'catalog/node/trial?consistent' -f | grep -q '"ID"'; }

load() {
    consul snapshot inspect "$work/backup" >/dev/null || refuse 'Consul finds the snapshot damaged'
    inventory "$work/backup" >"$work/expected"
    [ ! -f "$token" ] || [ -n "$HACC_OLD_LOGINS" ] || read_acls >"$work/acls-before" || read_acls >"$work/acls-before"
    if [ -z "$HACC_OLD_LOGINS" ]; then
        read_intentions >"$work/intentions-before"
        signs=$(contents)
        domain=$(trust_domain)
    fi
    consul snapshot restore "$work/backup"
    [ ! -f "$token" ] || renew_tokens
    [ ! -f "$token" ] || [ -n "$HACC_OLD_LOGINS" ] || keep_rights
    # A new cluster gets the saved intentions. It has none, and no data, and the snapshot is not its own.
    if [ -z "$HACC_OLD_LOGINS" ] && { [ -s "$work/intentions-before" ] || [ -n "$signs" ] || [ "${domain:-none}" = "$(trust_domain)" ]; }; then
        keep_intentions
    fi
    dump >/dev/null
    inventory "$work/snapshot" >"$work/arrived"
    require_arrived
    # A server with a new disk has a new ID. The catalog would reserve its name for the old one, and refuse its updates.
    api agent/members -f -o "$work/members"
    api catalog/nodes -f -o "$work/nodes"
    jq -c --slurpfile nodes "$work/nodes" '.[] | . as $member
        | select(any($nodes[0][]; .Node == $member.Name and .ID != $member.Tags.id))
        | {Node: .Name, ID: .Tags.id, Address: .Addr,
           Check: {CheckID: "serfHealth", Name: "Serf Health Status", Status: (if .Status == 1 then "passing" else "critical" end)}}
        ' "$work/members" >"$work/renewed"
    while read -r node; do
        api catalog/deregister -f -X PUT -d "$(printf %s "$node" | jq -c '{Node}')"
        api catalog/register -f -X PUT -d "$node"
    done <"$work/renewed"
}
