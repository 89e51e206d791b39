# shellcheck shell=sh disable=SC2154
# The state of a cluster on one host; docs/reference/state.md has its format. The caller sets $topology and $folder, and calls one function.
set -eu
state=$HOME/hacc/$topology/.state
newline='
'

fail() { printf '%s\n' "$1" >&2; exit 1; }

# field NAME: prints the name and the one line of a file of the state.
field() {
    { IFS= read -r value || :; } <"$state/$1"
    printf '%s %s\n' "$1" "$value"
}

# read_state HOST docker|packages: prints lines of a word and its value.
read_state() {
    for program in base64 flock sha256sum timeout; do
        command -v "$program" >/dev/null || fail "it has no $program: hacc needs Linux with coreutils and util-linux"
    done
    found=
    for file in "$state"/generations/*; do break; done
    if [ -f "$state/folder" ] && [ -f "$state/journal.json" ] && [ -f "$file" ]; then
        : # The state says where the cluster is, which saves a call of Docker.
    elif [ "$2" = docker ]; then
        found=$(timeout 20 docker ps -a --filter "label=com.docker.compose.project=$topology-$1" \
            --format '{{.Label "com.docker.compose.project.working_dir"}}' 2>/dev/null) || :
        found=${found%%"$newline"*}
        [ -n "$found" ] || ! grep -qsx "COMPOSE_PROJECT_NAME=$topology-$1" "$HOME/$1/.env" || found=$HOME/$1
    elif grep -qs "^$topology " /var/lib/hacc/installed; then
        found=$HOME/$1
    fi
    if ! grep -qsxE "COMPOSE_PROJECT_NAME=$topology-$1|topology='?$topology'?" "$HOME/$1/.env" "$HOME/$1/install"; then
        for file in .env .state README.txt docker-compose.yml compose.yml compose.yaml install; do
            [ ! -e "$HOME/$1/$file" ] || { echo 'taken yes' && { [ "$2" = docker ] || found=${found:+${state%/*}/$1}; }; }
        done
    fi
    printf 'home %s\n' "$HOME"
    [ -z "$found" ] || printf 'found %s\n' "$found"
    if [ -f "$state/folder" ]; then
        field folder
    elif [ "$2" = docker ] && [ -n "$found" ]; then
        # Another user has another lock and journal.
        other=$(readlink "$found/.state") || other=$state
        [ "$other" = "$state" ] && [ -w "$found" ] || echo 'foreign yes'
    fi
    cd "$state" 2>/dev/null || return 0
    [ ! -s format ] || field format
    [ ! -f host ] || field host
    [ ! -L lock ] || printf 'lock %s\n' "$(readlink lock)"
    [ ! -f journal.json ] || { printf 'journal ' && tr -d '\n' <journal.json && echo; } || exit
    set -- generations/*
    [ ! -f "$1" ] || awk '{ print "generation", substr(FILENAME, 13), $0 }' "$@"
    for file in objects/*; do
        [ ! -f "$file" ] || printf 'object %s\n' "${file#*/}"
    done
}

# list_files PATH…: prints digests, modes and times of change. Then the nodes with edited files in /etc.
list_files() {
    if cd "$folder" 2>/dev/null; then
        # shellcheck disable=SC2016  # for the inner shell
        printf '%s\0' "$@" | xargs -0r sh -c 'sha256sum -- "$@"; exec stat -L -c "stat %a %Y %n" -- "$@"' sh 2>/dev/null || :
    fi
    list=/var/lib/hacc/installed
    [ -r "$list" ] || return 0
    awk -v t="$topology" '$1 == t && $3 != "service" { print "/" $4 }' "$list" | xargs -r sha256sum 2>/dev/null | awk -v t="$topology" '
        FILENAME != ARGV[2] { now[$2] = $1; next }
        $1 == t && $3 != "service" { node[$4] = $2; if (now["/" $4] == $3) same[$4] }
        END { for (path in node) if (!(path in same)) print "edited", node[path], "/" path }' - "$list"
}

# docker_objects KIND…: kind, name, Compose project and key of each container, and of each object of these kinds.
docker_objects() {
    label='{{.Label "com.docker.compose'
    # Without Docker, no command changes one, and the checks before a change say why.
    timeout 20 docker container ls -a --format "container|{{.Names}}|$label.project\"}}|$label.service\"}}" 2>/dev/null ||
        { [ $? != 124 ] && return; fail 'Docker does not answer within 20 s'; }
    for kind; do
        docker "$kind" ls --format "$kind|{{.Name}}|$label.project\"}}|$label.$kind\"}}"
    done
}

# remains HOST true|false: the units (true) or containers of this cluster that run there, or may start.
remains() {
    [ "$2" = true ] || exec docker ps -a --filter "label=com.docker.compose.project=$topology-$1" --format '{{.Names}}'
    awk -v t="$topology" '$1 == t && $3 == "service" { print $4 }' /var/lib/hacc/installed | while read -r unit; do
        case $(systemctl is-active "$unit") in
            active | activating | deactivating | reloading) echo "$unit" ;;
            *) if systemctl --quiet is-enabled "$unit"; then echo "$unit"; fi ;;
        esac
    done
}

# started PROJECT: when each container last started, in seconds since 1970.
started() {
    docker ps -aq --filter "label=com.docker.compose.project=$1" |
        xargs -r docker inspect --format '{{index .Config.Labels "com.docker.compose.service"}} {{.State.StartedAt}}' |
        while read -r service time; do printf '%s %s\n' "$service" "$(date -d "$time" +%s)"; done
}

# fetch DIGEST PATH: prints a stored file, or else that of the folder, in one line.
fetch() {
    base64 -w 0 "$state/objects/$1" 2>/dev/null || base64 -w 0 "$folder/$2" 2>/dev/null || :
    echo
}

# lock OLD NEW: replaces the holder OLD, or none, by NEW, or none. Prints the holder if it is another one.
lock() {
    [ -d "${state%/*}" ] || mkdir -p "${state%/*}"
    # Files for the user of a container are readable by all, and may hold a password of the topology.
    chmod go-rwx "${state%/*}" "$folder" 2>/dev/null || :
    for part in objects generations 'done'; do [ -d "$state/$part" ] || (umask 077 && mkdir -p "$state/$part"); done
    cd "$state"
    exec 9>mutex
    flock -w 20 9
    [ -s format ] || { echo 1 >"new.$$" && replace "new.$$" ./format; }
    holder=$(readlink lock) || holder=$1
    [ "$holder" = "$1" ] || { printf '%s\n' "$holder"; return; }
    rm -f lock
    [ -z "$2" ] || ln -s "$2" lock
    # A power cut must not bring back a lock that was freed.
    [ -n "$2" ] || sync .
}

# hold HOLDER: what follows runs only for the holder of the lock.
hold() { [ "$(readlink "$state/lock")" = "$1" ] || fail 'this run has lost its lock'; }

# replace NEW PATH: also after a power cut, PATH is the old file or the whole new one.
replace() {
    sync "$1"
    mv -fT "$1" "$2"
    sync "${2%/*}"
}

# put PATH BASE64: writes a file of the state.
put() {
    (umask 077 && printf %s "$2" | base64 -d >"$state/new.$$")
    replace "$state/new.$$" "$state/$1"
}

# store DIGEST BASE64…: the same for the contents of many files.
store() (
    umask 077
    [ ! -e "$state/new.$$.objects" ] || rm -r "$state/new.$$.objects"
    mkdir "$state/new.$$.objects"
    cd "$state/new.$$.objects"
    while [ $# -gt 0 ]; do
        printf %s "$2" | base64 -d >"$1"
        shift 2
    done
    printf '%s\n' * | xargs sh -c 'sync "$@" && mv -f "$@" ../objects && exec sync ../objects' sh
)

# make_folder: creates the folder, for this user alone. All users can be in one group.
make_folder() { [ -d "$folder" ] || (umask 022 && mkdir -p "$folder" && chmod go-rwx "$folder"); }

# place MODE DIGEST PATH: gives a file of the folder this content. Running programs see the old file or the new one.
place() {
    file=$folder/$3
    make_folder
    [ -d "${file%/*}" ] || (umask 022 && mkdir -p "${file%/*}")
    install -m "$1" "$state/objects/$2" "${file%/*}/.hacc-new"
    replace "${file%/*}/.hacc-new" "$file"
}

# back_up PATH: keeps a copy of an edited file.
back_up() {
    file=$state/edited/$1
    [ ! -f "$folder/$1" ] || { mkdir -p "${file%/*}" && cp -fp "$folder/$1" "$file" && sync "$file" "${file%/*}"; }
}

# run ID SECONDS COMMAND: runs it in the folder, after any command of a killed run, unless it has succeeded with this ID.
# It outlasts a cut connection. An empty ID is never recorded.
run() {
    trap '' HUP
    # hacc has checked the owners before its first step. An option would not do: older generations have an `install` without it.
    export HACC_TAKE_OVER=yes
    cd "$folder" 2>/dev/null || cd "$state"
    code=0
    # shellcheck disable=SC2016
    timeout "$2" flock -o "$state/busy" sh -c '[ -f "$1" ] || { sh -c "$2" && touch "$1"; }' sh "$state/done/$1" "$3" \
        >"$state/done/output.$$" 2>&1 || code=$?
    tail -n 25 "$state/done/output.$$" >&"$((code == 0 ? 1 : 2))"
    [ "$code" != 124 ] || echo "it did not end within $2 s" >&2
    return "$code"
}

# prune NUMBER…: keeps only these generations.
prune() {
    cd "$state"
    for file in generations/*; do
        case " $* " in *" ${file#*/} "*) ;; *) rm -f "$file" ;; esac
    done
    cat generations/* 2>/dev/null | cut -d ' ' -f 2 >new.used
    find objects -type f | grep -vFf new.used | xargs -r rm -f
    rm -rf next new.* done/*
}
