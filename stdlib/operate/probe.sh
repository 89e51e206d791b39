# shellcheck shell=sh disable=SC2154  # hacc sets $topology
# Functions for the probes of one host. They write no file, so they work on a full disk.
# The caller defines `question SERVICE`, which prints the script for the program of a member, if it has one.

# answer SUBJECT TOPIC COMMAND…: prints `SUBJECT TOPIC LINE` for each line of output that is not empty, then `SUBJECT TOPIC=CODE`.
# Probes share one pipe, which keeps a write of up to 4096 bytes together.
answer() (
    label="$1 $2"
    shift 2
    output=$("$@" 2>&1)
    code=$?
    set -f
    IFS='
'
    for line in $output; do printf '%s %.3500s\n' "$label" "$line"; done
    printf '%s=%s\n' "$label" "$code"
)

limited() { timeout -k 1 "$@"; }

# inside CONTAINER SECONDS COMMAND…: the command needs a limit of its own, because it survives the end of `docker exec`.
# On a busy host, Docker takes seconds to start it. Exit code 125: it has not done so in time.
inside() {
    target=$1 seconds=$2
    shift 2
    # shellcheck disable=SC2016  # for the shell of the container
    limited $((seconds + 10)) docker exec -i "$target" sh -c \
        'if command -v timeout >/dev/null; then exec timeout -s KILL "$0" "$@"; fi; exec "$@"' "$seconds" "$@"
    code=$?
    [ "$code" -eq 124 ] || return "$code"
    echo 'Docker did not run the probe in time' >&2
    return 125
}

# ask SERVICE COMMAND…: gives the question of a member to a shell.
ask() {
    service=$1 script=$(question "$1")
    shift
    [ -z "$script" ] || printf '{\n%s\n} </dev/null\n' "$script" | answer "$service" program "$@"
}

# with_check CONTAINER SECONDS CHECK…: runs the script of standard input, and answers for the health check on descriptor 3.
# They share one `docker exec`, which takes longer than both. The check gets its standard error and its exit code.
with_check() {
    # shellcheck disable=SC2016,SC2317  # for the shell of the container; `answer` calls it
    both() {
        inside "$1" $(($2 > 15 ? $2 + 1 : 16)) sh -c '
            limited() { if command -v timeout >/dev/null; then timeout -s KILL "$@"; else shift; "$@"; fi; }
            limited "$@" </dev/null >&2 &
            limited 15 sh 2>&1
            printf "\nexit %s\n" $?
            wait $!' "$@" >&4
    }
    answer "$service" health both "$@" 4>&1 >&3 |
        LC_ALL=C awk 'NR > 1 { print last } { last = $0 } END { exit last ~ /^exit [0-9]+$/ ? substr(last, 6) + 0 : 125 }'
}

# container /NAME STATUS EXIT-CODE HEALTH IMAGE [TIMEOUT-IN-NS KIND-OF-CHECK WORD…]
container() {
    name=${1#/} service=${1#"/$prefix"} seconds=$(((${6:-0} + 999999999) / 1000000000))
    printf '%s state %s\n%s state=0\n' "$service" "$2 $3 $4 $5" "$service"
    [ "$2" = running ] || return 0
    if [ "$seconds" -eq 0 ] || [ "$seconds" -gt 30 ]; then seconds=30; fi
    case ${7-} in
        CMD-SHELL) set -- sh -c "$8" ;;
        CMD) shift 7 ;;
        *) set -- true && echo "$service unchecked=0" ;;
    esac
    script=$(question "$service")
    case ${#script}:${1-} in
        0:true) ;;
        0:sh | 0:/etc/hacc/*) set -- inside "$name" "$seconds" "$@" ;;
        # This image may have no shell.
        0:*) set -- limited $((seconds + 10)) docker exec "$name" "$@" ;;
        *) ask "$service" with_check "$name" "$seconds" "$@" 3>&1; return ;;
    esac
    answer "$service" health "$@" </dev/null
}

# life /NAME RESTARTS START
life() { printf '%s life %s\n%s life=0\n' "${1#"/$prefix"}" "$2 $3" "${1#"/$prefix"}"; }

# containers PREFIX JOB NAME…: lists all containers, and probes these. Docker writes the calls of `container`.
# The JOB runs beside the probes, and finds the JSON of each container in a comment of $described.
containers() {
    prefix=$1 job=$2
    shift 2
    answer - containers limited 10 docker ps --all --format '{{.Names}} {{.Label "com.docker.compose.project"}}' &
    word="'{{join (split . \"'\") \"'\\\\''\"}}'"
    format='life {{.Name}} {{.RestartCount}} "{{.State.StartedAt}}";'
    format="$format container {{.Name}} {{.State.Status}} {{if .State.OOMKilled}}oom{{else}}{{.State.ExitCode}}{{end}}"
    format="$format {{with .State.Health}}'{{.Status}}'{{else}}none{{end}} {{with .Config.Image}}$word{{end}}"
    format="$format {{with .Config.Healthcheck}}{{json .Timeout}}{{range .Test}} $word{{end}}{{end}} &
#inspected {{.Image}} {{json .}}"
    described=$(limited 10 docker container inspect --format "$format" -- "$@" 2>/dev/null)
    eval "$described"
    $job
    wait
}

property() { printf '%s\n' "$shown" | sed -n "s/^$1=//p"; }

# unit_state UNIT CHECK: the state of a service of systemd, in the words of `container`.
unit_state() {
    shown=$(limited 10 systemctl show -p ActiveState,SubState,ExecMainStatus,ExecMainStartTimestampMonotonic "$1") || return
    IFS=. read -r now _ </proc/uptime
    health=none
    [ $((now - $(property ExecMainStartTimestampMonotonic) / 1000000)) -gt 60 ] || health=starting
    case $(property ActiveState)/$(property SubState) in
        */auto-restart*) status=restarting ;;
        activating/*) status=running health=starting ;;
        active/* | reloading/*) status=running ;;
        *) status=exited ;;
    esac
    [ -e "$2" ] && grep -qsx "$topology [^ ]* service $1" /var/lib/hacc/installed || status=absent
    echo "$status $(property ExecMainStatus) $health"
}

unit_life() {
    shown=$(limited 10 systemctl show -p NRestarts,ExecMainStartTimestampMonotonic "$1") || return
    echo "$(property NRestarts) $(property ExecMainStartTimestampMonotonic)"
}

unit_health() {
    limited 10 "$1" || return
    [ -z "$2" ] || limited 10 systemctl --quiet is-active "$2" || { echo "$2 does not run"; return 1; }
}

# package SERVICE UNIT CHECK [SECOND-UNIT]
package() {
    state=$(answer "$1" state unit_state "$2" "$3")
    printf '%s\n' "$state"
    answer "$1" life unit_life "$2"
    case $state in *' state running '*) ;; *) return 0 ;; esac
    case $2 in
        # This probe runs a file that belongs to the broker's user.
        rabbitmq-server) cd / && ask "$1" limited 15 setpriv --reuid rabbitmq --regid rabbitmq --clear-groups sh ;;
        *) ask "$1" limited 15 sh ;;
    esac &
    answer "$1" health unit_health "$3" "${4-}"
    wait
}

# certificates PREFIX: the time, then name and certificates of each file. Keys in the same files are not printed.
certificates() {
    date +%s
    for file in "$1"*.pem "$1"*.crt; do
        [ -f "$file" ] || continue
        printf 'file %s\n' "${file##*/}"
        awk '/-----BEGIN/ { on = /^-----BEGIN [A-Z0-9 ]*CERTIFICATE-----/ } on; /-----END/ { on = 0 }' "$file" || return
    done
}

# connect ADDRESS PORT REQUEST SECONDS: prints `reply` and its first bytes, `closed`, `silent` or `refused`.
# It connects only to this host and its bridges; for other addresses it prints `elsewhere`.
# Under sshd, bash reads ~/.bashrc unless it gets --norc.
connect() {
    command -v ip >/dev/null || { echo 'ip is not installed'; return 1; }
    case $(ip -o route get "$1" 2>/dev/null) in
        local\ * | "$1 dev br-"*) ;;
        *) echo elsewhere; return ;;
    esac
    # shellcheck disable=SC2016  # for bash
    BASH_ENV='' LC_ALL=C timeout -k 1 6 bash --norc -c '
        trap "" PIPE
        { exec 3<>"/dev/tcp/$0/$1"; } 2>/dev/null || { echo refused; exit; }
        printf %b "$2" >&3 2>/dev/null
        read -r -d "" -n 12 -t "$3" start <&3 2>/dev/null
        code=$?
        if [ "$code" = 0 ] || [ -n "$start" ]; then echo "reply ${start//[^ -~]/.}"
        elif [ "$code" -gt 128 ]; then echo silent
        else echo closed; fi' "$@"
    code=$?
    [ "$code" -eq 124 ] || return "$code"
    echo refused
}

# listens ADDRESS PORT
listens() { [ "$(connect "$1" "$2" '' 0.01)" != refused ] || { echo "nothing listens on $1:$2"; return 1; }; }

# steady CONTAINER: Docker's restart policy also counts a start as successful after 10 s.
steady() {
    since=$(limited 10 docker inspect --format '{{if eq .State.Status "running"}}{{.State.StartedAt}}{{else}}now{{end}}' "$1") || return
    [ $(($(date +%s) - $(date -d "$since" +%s))) -ge 10 ] || { echo 'it has no check, and has not run for 10 s'; return 1; }
}
