# shellcheck shell=sh disable=SC2154  # hacc sets $topology and $folder, and calls one function
# Finds and removes what a cluster has on one host. Each function can be repeated after an interruption.
set -eu
state=$HOME/hacc/$topology/.state
record=/var/lib/hacc
edited=$record/edited/$topology

# The lines of the list of `install`, which are: topology, node, checksum of a file or "service", and its path or name.
listed() { [ ! -f "$record/installed" ] || awk -v t="$topology" '$1 == t' "$record/installed"; }

# The paths of the files that a kept generation has for the folder of the host.
generated() { cat "$state"/generations/* 2>/dev/null | cut -d ' ' -f 3- | grep -v '^[.][.]/' | sort -u; }

# The paths of the files that `install` has replaced, and that no topology has now.
replaced() {
    generated | while IFS= read -r path; do
        if [ -f "$record/before/$path" ] && ! awk -v t="$topology" -v path="$path" \
            '$1 != t && $4 == path { found = 1 } END { exit !found }' "$record/installed" 2>/dev/null; then
            printf '%s\n' "$path"
        fi
    done
}

# docker_details HOST IDENTITY: what Docker has besides the lines of `docker_objects`. It fails if Docker does not answer.
docker_details() {
    docker container ls -a --no-trunc --format 'mounts|{{.Names}}|{{.Mounts}}'
    present=$(docker image ls -aq --no-trunc)
    [ ! -f "$state/images/built" ] || tac "$state/images/built" | while read -r owner id name; do
        case $present in *"$id"*) [ "$owner" != "$2" ] || echo "image|$id|$name" ;; esac
    done
    # Earlier releases kept no record. Images of others can inherit the label, so the name counts too.
    docker image ls --no-trunc --filter "label=com.docker.compose.project=$topology-$1" --format 'image|{{.ID}}|{{.Repository}}:{{.Tag}}' |
        awk -F '|' -v prefix="$topology/" 'index($3, prefix) == 1'
}

packaged() {
    listed | awk '!seen[$2]++ { print "node|" $2 }'
    replaced | sed 's#^#replaced|/#'
}

# running SERVICE: also while it starts or stops, for which `is-active` fails.
running() { case $(systemctl is-active "$1" 2>/dev/null) in active | activating | deactivating | reloading) ;; *) false ;; esac; }

# data SERVICE NODE PATH: names the node if it has data there, and nothing else has used the service since.
data() {
    [ -n "$(ls -A "$3" 2>/dev/null)" ] || return 0
    if ! listed | grep -q " service $1\$"; then
        [ "$(cat "$record/last/$1" 2>/dev/null)" = "$topology" ] && ! grep -qs " service $1\$" "$record/installed" &&
            ! running "$1" && ! systemctl --quiet is-enabled "$1" 2>/dev/null || return 0
    fi
    echo "data|$2"
}

# The next three print what stays because it is not the cluster's. Others may have used it before, or use it now.
# left_packages NAME…
left_packages() {
    left=
    for name; do
        [ "$(dpkg-query -W -f='${db:Status-Status}' "$name" 2>/dev/null)" = installed ] || continue
        grep -s " service $name\$" "$record/installed" | grep -qv "^$topology " || left="$left $name"
    done
    [ -z "$left" ] || echo "Debian's packages, with tools and logs. If you do not need them: apt-get remove$left"
}

# left_images NAME…
left_images() {
    left=
    for name; do
        [ -z "$(docker image inspect --format '{{.Id}}' -- "$name" 2>/dev/null)" ] || left="$left $name"
    done
    [ -z "$left" ] || echo "pulled images. If you do not need them: docker image rm$left"
}

# left_rules TABLE: only root sees which are loaded, and a failed sudo would raise an alarm.
left_rules() (
    PATH=$PATH:/usr/sbin:/sbin
    # Otherwise hacc has loaded them, and removes them.
    command -v nft >/dev/null && [ ! -e "$(systemd-path system-configuration 2>/dev/null)/hacc-$topology.nft.sum" ] || return 0
    if ! tables=$(nft list tables 2>/dev/null); then
        echo "the rules of firewall.nft, if you have loaded them: only root can tell. As root: nft delete table $1"
    elif printf '%s\n' "$tables" | grep -qxF "table $1"; then
        echo "the loaded rules of firewall.nft, which still close the ports. As root: nft delete table $1"
    fi
    copy=/etc/hacc-$topology.nft
    [ ! -e "$copy" ] || echo "$copy. Remove the unit or the include that loads it at each boot, and then the file"
)

# Removes what `install` has written, and puts back what it has replaced. It runs in the folder of the host.
uninstall() {
    nodes=$(listed | awk '!seen[$2]++ { print $2 }')
    if [ -n "$nodes" ]; then
        [ -x install ] || { echo 'the folder of the host has lost its script install: hacc apply restores it' >&2; exit 1; }
        listed | awk '$3 == "service" { print $4 }' | xargs -r systemctl --quiet disable --now
        # Without hacc's drop-in, epmd listens on every address. The unit of a broker starts it again.
        if listed | grep -q /epmd.socket.d/ && ! timeout 5 epmd -names 2>/dev/null | grep -q '^name '; then
            systemctl --quiet disable --now epmd.socket epmd.service
        fi
        # `install` would keep a file that was edited in its place, with its secrets. The copy is only for root.
        listed | awk '$3 != "service" { print $3, $4 }' | while read -r _ path; do
            sum=$(sha256sum 2>/dev/null <"/$path") || continue
            grep -qF " ${sum%% *} $path" "$record/installed" && continue
            (umask 077 && mkdir -p "$edited/${path%/*}")
            cp -p --backup=numbered "/$path" "$edited/$path"
            rm -f "/$path"
            echo "/$path was edited: its copy is in $edited"
        done
        # shellcheck disable=SC2086  # names of nodes
        ./install --remove $nodes
    fi
    replaced | while IFS= read -r path; do
        [ ! -e "/$path" ] || continue
        mkdir -p "/${path%/*}"
        cp -p "$record/before/$path" "/$path.hacc-new"
        mv -f "/$path.hacc-new" "/$path"
        rm "$record/before/$path"
        echo "put /$path back"
    done
    systemctl daemon-reload
}

# Removes the records of `install` that are about this cluster or empty, and prints what remains.
drop_records() {
    [ -d "$record" ] || return 0
    grep -lsxF "$topology" "$record"/last/* | xargs -r rm -f
    find "$record" -empty \( -type d -o ! -path "$record/before/*" \) -delete
    [ ! -d "$edited" ] || echo "the folder $edited, with copies of edited files, which can hold secrets"
    for file in "$record"/before-*.tar; do
        [ ! -f "$file" ] || echo "the archive $file, with the data of a service before its takeover"
    done
}

# Whether native.d, which containers mount, has a file that hacc has not put there like that. Names come first: data can be large.
has_data() {
    [ -d native.d ] || return 1
    generated >"$state/new.paths" || return 0
    if { find native.d ! -type d 2>/dev/null || echo unreadable; } | grep -qvxFf "$state/new.paths"; then return 0; fi
    cut -d ' ' -f 2 "$state"/generations/* >"$state/new.digests" || return 0
    { find native.d -type f -exec sha256sum {} + 2>/dev/null || echo unreadable; } | cut -d ' ' -f 1 | grep -qvxFf "$state/new.digests"
}

# Removes hacc's files from the folder of the host; from one that hacc has chosen, the whole folders of the nodes. Anything else
# can be data, also of a node that has left the topology long ago. An output folder is the operator's.
drop_folder() {
    [ -d "$folder" ] || return 0
    [ ! -L "$folder/.state" ] || rm "$folder/.state"
    [ ! -f "${folder%/*}/manifest.json" ] || return 0
    (
        cd "$folder"
        if has_data; then kept='^native[.]d/'; else kept='^$'; fi
        if [ "${folder%/*}" = "${state%/*}" ]; then
            generated | grep -v '^native[.]d/' | cut -d / -f 1 | sort -u | xargs -r -d '\n' rm -rf --one-file-system -- .hacc-new
            # Docker creates a missing folder as root.
            [ "$kept" != '^$' ] || rm -rf --one-file-system native.d 2>/dev/null || :
            rmdir ./* 2>/dev/null || :
        else
            generated | grep -v "$kept" | while IFS= read -r path; do
                rm -f -- "$path"
                rmdir -p -- "${path%/*}" 2>/dev/null || :
            done
        fi
    )
    rmdir "$folder" 2>/dev/null || echo "the folder $folder, for the files that hacc has not written"
}

# Removes the state, with the lock. A later run finds all of it, or nothing.
drop_state() {
    trap '' HUP
    cd /
    rm -rf "$state.gone"
    [ ! -d "$state" ] || mv "$state" "$state.gone"
    rm -rf "$state.gone"
    rmdir "${state%/*}" "$HOME/hacc" 2>/dev/null || :
}

# For a host without a journal: what an interrupted `destroy` has left, or a first `apply` that started no member.
drop_unused_state() {
    [ -f "$state/journal.json" ] || [ -L "$state/lock" ] && return
    for link in "${state%/*}"/*/.state; do
        [ ! -L "$link" ] || { rm "$link" && rmdir "${link%/*}" 2>/dev/null; } || :
    done
    drop_state
}
