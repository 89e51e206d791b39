# shellcheck shell=sh disable=SC2154  # hacc sets $folder and $topology
# What containers and units really run. These functions need those of probe.sh.

# composed: the services as Compose understands them, with overrides and variables. Its errors can quote secrets.
composed() {
    said=$({ cd "$folder" && limited 15 docker compose config --format json; } 2>/dev/null) || return
    printf %s "$said" | base64 -w 3000
}

# spellings: the paths by which Compose may know the folder.
spellings() { cd "$folder" && pwd && pwd -P; }

# inspected: a job for `containers`. Prints those that exist, then their images.
inspected() {
    said=$(printf '%s\n' "$described" | sed -n 's/^#inspected //p')
    [ -n "$said" ] || return 0
    {
        printf '%s\n' "$said" | cut -d ' ' -f 2-
        printf '%s\n' "$said" | cut -d ' ' -f 1 | sort -u |
            limited 10 xargs -r docker image inspect --format '{{json .}}' 2>/dev/null
    } | base64 -w 3000
}

# package_drift NODE UNIT…: a line for each difference, after the word for its repair.
package_drift() {
    list=/var/lib/hacc/installed node=$1
    shift
    [ -r "$list" ] || return 0
    awk -v topology="$topology" -v node="$node" '$1 == topology && $2 == node && $3 != "service" { print $3, $4 }' "$list" | while read -r sum path; do
        if [ ! -f "$folder/$path" ] || [ ! -f "/$path" ] || cmp -s "/$path" "$folder/$path"; then continue; fi
        # `install` adds the names of interfaces. A file that it did not write is reported as edited.
        sed '/^[$]HACC_IF_[0-9]*=/d' "/$path" | cmp -s - "$folder/$path" || [ "$(sha256sum <"/$path")" != "$sum  -" ] ||
            echo "install /$path is from another build"
    done
    for unit; do unit_drift "$unit" || return; done
}

unit_drift() {
    # shellcheck disable=SC2034  # for `property`
    shown=$(limited 10 systemctl show -p MainPID,UnitFileState,DropInPaths,FragmentPath "$1") || return
    pid=$(property MainPID) own=/etc/systemd/system/$1.service.d/hacc.conf
    [ "$(property UnitFileState)" != disabled ] || [ "$pid" = 0 ] || echo "enable $1 does not start with the machine"
    for file in $(property DropInPaths); do
        case $file in
            "${own%.conf}"*) ;;
            */system.control/*)
                key=${file##*/50-} repair=note
                ! grep -qs "^${key%.conf}=" "$own" || repair=reset
                echo "$repair \`systemctl set-property\` has set ${key%.conf} of $1" ;;
            *) if [ -e "$file" ]; then overrides "$own" "$file"; else echo "restart $1 runs with the deleted $file"; fi ;;
        esac
    done
    [ "$pid" != 0 ] || return 0
    case $(readlink "/proc/$pid/exe") in *' (deleted)') echo "note $1 has not restarted since its package changed" ;; esac
    tr '\0' ' ' <"/proc/$pid/cmdline" | grep -oE -e ' (-f|-c|--use-file|-config-file)[ =]/[^ ]+' | while read -r option; do
        file=/${option#*/}
        if [ -d "$file" ] || grep -qF " ${file#/}" "$list"; then continue; fi
        # shellcheck disable=SC2046  # paths
        cause=$(grep -lsE "^[^#]*$file" "/etc/default/$1" $(property FragmentPath) $(property DropInPaths) | head -n 1)
        if [ -n "$cause" ]; then echo "manual $cause makes $1 read $file"; else echo "restart $1 has read $file"; fi
    done
    case $1 in
        haproxy) unloaded "$1" /etc/haproxy/haproxy.cfg ;;
        nginx) unloaded "$1" /etc/nginx/nginx.conf ;;
    esac
}

# overrides OWN OTHER: the settings of hacc's drop-in, and the command, that another drop-in replaces.
# systemd reads drop-ins in the order of their names.
overrides() {
    [ ! -f "$1" ] || LC_ALL=C awk -F '[ \t]*=[ \t]*' -v name="${2##*/}" '
        NF < 2 || /^[#;]/ { next }
        FILENAME == ARGV[1] { own[$1] = $2; next }
        $1 ~ /^(After|Wants|Environment|Exec(Condition|StartPre|StartPost|Stop|StopPost))$/ && $2 != "" { next }
        ($1 in own ? name > "hacc.conf" && own[$1] != $2 : $1 == "ExecStart") && !seen[$1]++ {
            print "manual", FILENAME, "overrides", $1
        }' "$1" "$2"
}

# unloaded UNIT FILE: a proxy starts new workers whenever it reads its file. /proc counts in hundredths of a second.
unloaded() {
    [ -f "$2" ] || return 0
    cat /proc/stat /proc/[0-9]*/stat 2>/dev/null | awk -v pid="$pid" -v written="$(stat -c %Y "$2")" -v unit="$1" -v file="$2" '
        $1 == "btime" { boot = $2 }
        $2 == "(" unit ")" && $4 == pid && $22 > started { started = $22 }
        END { if (started && boot + started / 100 + 2 < written) print "reload", unit, "has not read the present", file }'
}
