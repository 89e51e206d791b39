# shellcheck shell=sh disable=SC2016
# Runs a command on a host with the programs of a member, but without its data, its secrets and a network. Saved shovels,
# subscriptions and events thus reach nothing. Without memory, the kernel ends these processes first.

# in_container MEMBER NAME COMMAND…
in_container() {
    like=$(docker inspect --format '--memory={{.HostConfig.Memory}} --shm-size={{.HostConfig.ShmSize}}' "$1") || return
    image=$(docker inspect --format '{{.Image}}' "$1") || return
    # The containerd store forgets an image whose name a new build has got, also while a container runs it.
    docker image inspect "$image" >/dev/null 2>&1 || image=$(docker inspect --format '{{.Config.Image}}' "$1") || return
    name=$2
    shift 2
    # An image that Compose has built has the labels of its project.
    # shellcheck disable=SC2086  # options
    docker run --rm -i --name "$name" --network none --hostname localhost --user 0 --no-healthcheck --log-driver none \
        --label com.docker.compose.project= --oom-score-adj 1000 --cpu-shares 512 --entrypoint env $like "$image" "$@"
}

# in_namespaces PROGRAM COMMAND…: for hosts with packages. The user of the program has its name.
in_namespaces() {
    unshare --net --mount --ipc --pid --fork --kill-child --mount-proc sh -ec '
        cd /
        ip link set lo up
        echo 1000 >/proc/self/oom_score_adj
        for folder in /tmp /var/tmp "/etc/$0" "/etc/$0.d" "/var/lib/$0" "/var/log/$0" /run; do
            [ ! -d "$folder" ] || mount -n -t tmpfs hacc "$folder"
        done
        exec setpriv --reuid "$0" --regid "$0" --clear-groups env -i PATH="/usr/lib/$0/bin:$PATH" LANG=C.UTF-8 "$@"' "$@"
}
