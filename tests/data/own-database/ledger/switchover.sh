# shellcheck shell=sh
ledgerctl is-writer || exit 0
ledgerctl hand-over "$(ledgerctl followers | head -n 1)"
