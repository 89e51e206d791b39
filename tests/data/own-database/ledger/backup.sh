# shellcheck shell=sh disable=SC2154
dump() { ledgerctl export; }
contents() { ledgerctl export | sed -n '1s/^/the entry /p'; }
load() { ledgerctl import <"$work/backup"; }
