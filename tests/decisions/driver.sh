# shellcheck shell=sh
# The loop of a driver in any POSIX shell.

# For each row, calls row_TABLE (`_` for `-`) in a subshell, with a variable for each column. Its lines become one, with `; `.
answer_rows() {
    row_tab=$(printf '\t') row_newline='
'
    while IFS=$row_tab read -r row_table row_cells; do
        row_action=$(answer_row </dev/null)
        while [ "${row_action#*"$row_newline"}" != "$row_action" ]; do
            row_action="${row_action%%"$row_newline"*}; ${row_action#*"$row_newline"}"
        done
        printf '%s\n' "$row_action"
    done
}

answer_row() {
    while [ "$row_cells" ]; do
        row_cell=${row_cells%%"$row_tab"*}
        eval "${row_cell%%=*}=\${row_cell#*=}"
        row_cells=${row_cells#"$row_cell"}
        row_cells=${row_cells#"$row_tab"}
    done
    while [ "${row_table#*-}" != "$row_table" ]; do row_table=${row_table%%-*}_${row_table#*-}; done
    "row_$row_table"
}

# load_functions FILE NAME…: defines functions of a script without running the rest of it.
load_functions() {
    row_file=$1
    shift
    eval "$(awk -v names=" $* " '
        !inside && match($0, /^[A-Za-z0-9_]+\(\) [{(]/) && index(names, " " substr($0, 1, RLENGTH - 4) " ") { print; inside = !/\}$/; next }
        inside { print; inside = !/^[})]/ }' "$row_file")"
}
