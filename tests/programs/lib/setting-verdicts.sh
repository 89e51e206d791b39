# shellcheck shell=bash
# Runs in a container of `tests/programs/database-settings`, with the cases on its input. Each takes_PROGRAM gets a name and a value.
set -u

# spelled VALUE TRUE FALSE: as the piece writes #true and #false.
spelled() { case $1 in true) echo "$2" ;; false) echo "$3" ;; *) echo "$1" ;; esac; }

takes_PostgreSQL() {
    local programs value
    programs=$(echo /usr/lib/postgresql/*/bin) value=$(spelled "$2" on off)
    [ -d data ] || "$programs/initdb" --no-sync --locale C data || exit
    echo "$1 = '$value'" >data/postgresql.conf
    "$programs/postgres" -D data -C shared_memory_size || return
    python3 - "$(cat data/PG_VERSION)0000" "$1" "$value" <<'END'
import sys
from patroni.postgresql.validator import transform_postgresql_parameter_value as kept
sys.exit(kept(int(sys.argv[1]), sys.argv[2], sys.argv[3], {sys.argv[2]}) is None)
END
}

takes_MariaDB() {
    printf '[mysqld]\n%s="%s"\n' "$1" "$(spelled "$2" ON OFF)" >my.cnf
    mariadbd --defaults-file=my.cnf --datadir="$PWD" --skip-log-error --help --verbose >/dev/null 2>log &&
        ! grep -E "while setting|wasn't recognized|invalid value" log
}

# It names the first line that it refuses, so the second one keeps it from starting.
takes_Redis() { printf '%s "%s"\nloglevel end\n' "$1" "$(spelled "$2" yes no)" | redis-server - 2>&1 | grep 'loglevel end'; }

takes_MongoDB() {
    printf '%s: "%s"\n' "$1" "$2" >mongod.conf
    # The same as adapt_to_kernel of the piece does.
    GLIBC_TUNABLES=glibc.pthread.rseq=1 mongod --config mongod.conf --outputConfig
}

count=0
# A tab as the separator would lose the empty values.
while IFS=';' read -r program name value verdict; do
    [ "$program" = "$1" ] || continue
    if "takes_$1" "$name" "$value" >output 2>&1 </dev/null; then found=accepted; else found=refused; fi
    if [ $found = "${verdict%%:*}" ]; then
        echo "ok $1 $name \"$value\" is $found"
    else
        echo "FAILED $1 $name \"$value\" is $found"
        tail -n 3 output
    fi
    count=$((count + 1))
done < <(tr '\t' ';')
[ $count -gt 0 ]
