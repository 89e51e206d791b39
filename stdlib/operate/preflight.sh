# shellcheck shell=sh disable=SC2154  # hacc sets $folder, $packages, $services and $builds
# Prints the facts for the checks before a change, each kind after a line `== NAME`. Changes nothing.
export LC_ALL=C

# disk PATH: the file system on which it is, or would be.
disk() {
    path=$1
    while [ ! -e "$path" ]; do path=$(dirname -- "$path"); done
    df -Pk -- "$path" | tail -n 1
}

if [ "$packages" = true ]; then
    echo '== system'
    # shellcheck source=/dev/null
    (. /etc/os-release && echo "$ID-$VERSION_ID")
    [ -d /run/systemd/system ] || echo '== no systemd'
    echo '== active'
    for service in $services; do
        # One that is stopping still has its ports: an interrupted change can leave a restart under way.
        case $(systemctl is-active "$service") in active | activating | deactivating | reloading) echo "$service" ;; esac
    done
    data=/var/lib/rabbitmq
elif said=$(docker ps -a --no-trunc --format '{{.ID}}|{{.Names}}|{{.State}}|{{.Ports}}|{{.Label "com.docker.compose.project"}}' 2>&1); then
    printf '== containers\n%s\n' "$said"
    docker compose version >/dev/null || echo '== no compose'
    if [ "$builds" = true ] && said=$(why_no_build); then printf '== no build\n%s\n' "$said"; fi
    echo '== project'
    grep '^COMPOSE_PROJECT_NAME=' "$folder/.env" | cut -d= -f2 | tr -d "\"'"
    echo '== networks'
    # shellcheck disable=SC2046  # ids
    docker network inspect --format '{{.Name}}{{range .IPAM.Config}} {{.Subnet}}{{end}}' $(docker network ls -q)
    data=$(docker info --format '{{.DockerRootDir}}')/volumes
    case $data in /var/snap/*) echo '== snap' ;; esac
else
    printf '== no docker\n%s\n' "$said"
    data=$folder
fi

if said=$(ss -Hlntup); then
    echo '== sockets'
    # The control group of a process names its container or service. Only root sees the processes of other users.
    printf '%s\n' "$said" | while read -r transport _ _ _ address _ process; do
        pid=${process#*pid=}
        printf '%s %s %s %s\n' "$transport" "$address" "$process" "$([ -z "$pid" ] || tr '\n' ' ' <"/proc/${pid%%,*}/cgroup")"
    done
fi
echo '== addresses'
ip -o addr show
echo '== links'
ip -o link show
echo '== nonlocal'
cat /proc/sys/net/ipv4/ip_nonlocal_bind
echo '== memory'
cat /proc/meminfo
echo '== disks'
disk "$data"
disk "$folder"
echo '== time'
date +%s
