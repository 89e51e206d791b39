# shellcheck shell=sh disable=SC2154
# The rules of a cluster on one host. It runs as root; the caller sets $topology, and calls one function.
set -eu
export LC_ALL=C PATH="$PATH:/usr/sbin:/sbin"
table="inet hacc-$topology"
# While a change runs, this one has the rules of the earlier generation.
before=${table}_before
unit=hacc-$topology-firewall undo=hacc-$topology-undo

fail() { printf '%s\n' "$1" >&2; exit 1; }

if ! { etc=$(systemd-path system-configuration) && run=$(systemd-path system-runtime) && systemctl show --property=Version; } >/dev/null 2>&1; then
    fail 'it has no running systemd, which loads the rules at each boot'
fi
file=$etc/hacc-$topology.nft service=$etc/systemd/system/$unit.service

sum() { sha256sum | cut -d ' ' -f 1; }

# Both tables as nft prints them, without counters.
loaded() { for name in "$table" "$before"; do nft -s "list table $name" 2>/dev/null || :; done; }

# Lines that remove both tables, whether they exist or not.
clearing() { printf 'table %s\ndelete table %s\n' "$table" "$table" "$before" "$before"; }

# put FILE: replaces it with standard input.
put() {
    (umask 022 && cat >"$1.new")
    sync "$1.new"
    mv "$1.new" "$1"
}

# Prints `rules SUM intact|changed` if hacc has put rules here, and `connection LOCAL PEER` for each one that is open.
observe() {
    command -v nft >/dev/null || command -v apt-get >/dev/null || fail 'it has no nft: install the package nftables'
    if read -r given listing 2>/dev/null <"$file.sum"; then
        state=changed
        if [ "$listing" = "$(loaded | sum)" ] && [ "$given" = "$(sed 1,4d "$file" | sum)" ] && systemctl --quiet is-enabled "$unit"; then state=intact; fi
        echo "rules $given $state"
    fi
    ss -Htn state established 2>/dev/null | awk '{ print "connection", $3, $4 }' | head -n 20000
}

# try RULES SECONDS: loads them. After that time, a timer loads the earlier ones again, unless `keep` has run.
try() {
    command -v nft >/dev/null || DEBIAN_FRONTEND=noninteractive sh -c \
        'apt-get -qq install --no-install-recommends nftables || { apt-get -qq update && apt-get -qq install --no-install-recommends nftables; }' >&2
    { clearing && printf %s "$1"; } | put "$run/$undo.next"
    nft -c -f "$run/$undo.next"
    # After an interrupted run, the rules from before that one are the last that were known to work.
    systemctl --quiet is-active "$undo.timer" || { clearing && loaded; } | put "$run/$undo.nft"
    stop_timer
    systemd-run --quiet --collect --unit="$undo" --on-active="$2" --timer-property=AccuracySec=1s --timer-property=RemainAfterElapse=no \
        "$(command -v nft)" -f "$run/$undo.nft"
    nft -f "$run/$undo.next"
    loaded | sum >"$run/$undo.sum"
}

stop_timer() { systemctl --quiet stop "$undo.timer" 2>/dev/null || :; }

# hacc has reached the host with the new rules, so they stay, also after a reboot.
keep() {
    stop_timer
    [ "$(loaded | sum)" = "$(cat "$run/$undo.sum")" ] || fail 'the timer has undone the rules before hacc could confirm them'
    put "$file" <"$run/$undo.next"
    # Debian's nftables.service flushes all rules when it starts, reloads or stops.
    put "$service" <<END
# Written by hacc. \`hacc destroy\` removes it.
[Unit]
Description=Firewall of the cluster $topology
DefaultDependencies=no
Wants=network-pre.target
Before=network-pre.target
After=local-fs.target nftables.service
PartOf=nftables.service
ReloadPropagatedFrom=nftables.service

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=$(command -v nft) -f $file
ExecReload=$(command -v nft) -f $file

[Install]
WantedBy=multi-user.target nftables.service
END
    systemctl daemon-reload
    systemctl --quiet enable --now "$unit"
    echo "$(sed 1,4d "$file" | sum) $(cat "$run/$undo.sum")" | put "$file.sum"
    rm -f "$run/$undo".*
    sync "$etc" "$etc/systemd/system"/*.wants 2>/dev/null || :
}

remove() {
    stop_timer
    systemctl --quiet disable --now "$unit" 2>/dev/null || :
    ! command -v nft >/dev/null || clearing | nft -f -
    rm -f "$service" "$file" "$run/$undo".*
    systemctl daemon-reload
    rm -f "$file.sum"
}
