# shellcheck shell=sh disable=SC2154
# The rules of a cluster on one host. It follows host.sh and outdated.sh; the caller sets $topology and $input, and calls one function.
table="inet hacc-$topology" file=$etc/hacc-$topology.nft
unit=hacc-$topology-firewall.service undo=hacc-$topology-undo

sum() { sha256sum | cut -d ' ' -f 1; }

# While a change runs, each earlier generation has a table too. These are loaded, or about to be.
tables() {
    echo "$table"
    { nft list tables 2>/dev/null || :; printf %s "$input"; } | grep -o "${table}_before[0-9]*" | sort -u
}

# As nft prints them, without counters.
loaded() { tables | while read -r name; do nft -s "list table $name" 2>/dev/null || :; done; }

# Four lines that remove them, whether they exist or not.
clearing() { printf '# Written by hacc.\n# The next line removes earlier rules.\n%s\n\n' "$(tables | sed 's/.*/table &; delete table &;/' | xargs)"; }

is_on_trial() { systemctl --quiet is-active "$undo.timer"; }

stop_timer() { systemctl --quiet stop "$undo.timer" 2>/dev/null || :; }

# Prints `rules SUM intact|changed` if hacc has put rules here, and `own` if the user has.
observe_loaded() {
    command -v nft >/dev/null || command -v apt-get >/dev/null || fail 'it has no nft: install the package nftables'
    if read -r given listing 2>/dev/null <"$file.sum"; then
        state=changed
        if [ "$listing" = "$(loaded | sum)" ] && [ "$given" = "$(sed 1,4d "$file" | sum)" ] && systemctl --quiet is-enabled "$unit" && ! is_on_trial; then
            state=intact
        fi
        echo "rules $given $state"
    elif [ -n "$(loaded)" ] && ! is_on_trial; then
        echo own
    fi
}

# Also prints the guard, the notice, and `connection LOCAL PEER` for each open one.
observe_rules() {
    observe_loaded
    observe_outdated
    ss -Htn state established 2>/dev/null | awk '{ print "connection", $3, $4 }' | head -n 20000
}

# try_rules SECONDS: loads $input. After that time, a timer loads the earlier rules again, unless `keep_rules` has run.
try_rules() {
    command -v nft >/dev/null || install_package nftables
    { clearing && printf %s "$input"; } | put "$run/$undo.next"
    nft -c -f "$run/$undo.next"
    # After an interrupted run, the rules from before that one are the last that were known to work.
    { clearing && if is_on_trial; then sed 1,4d "$run/$undo.nft"; else loaded; fi; } | put "$run/$undo.nft"
    stop_timer
    systemd-run --quiet --collect --unit="$undo" --on-active="$1" --timer-property=AccuracySec=1s --timer-property=RemainAfterElapse=no \
        "$(command -v nft)" -f "$run/$undo.nft"
    nft -f "$run/$undo.next"
    loaded | sum >"$run/$undo.sum"
}

# hacc has reached the host with the new rules, so they stay, also after a reboot.
keep_rules() {
    stop_timer
    [ "$(loaded | sum)" = "$(cat "$run/$undo.sum")" ] || fail 'the timer has undone the rules before hacc could confirm them'
    # First, so that `remove_rules` finds what a failure leaves.
    echo "$(sed 1,4d "$run/$undo.next" | sum) $(cat "$run/$undo.sum")" | put "$file.sum"
    put "$file" <"$run/$undo.next"
    # Debian's nftables.service flushes all rules when it starts, reloads or stops.
    install_unit "$unit" <<END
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
    rm -f "$run/$undo".*
}

remove_rules() {
    stop_timer
    remove_guard
    remove_notice
    remove_unit "$unit"
    ! command -v nft >/dev/null || clearing | nft -f -
    # Without a file that it includes, nftables.service would load none of the user's rules.
    if grep -rqsF "$file" "$etc"/nftables* "$etc/sysconfig/nftables.conf"; then put "$file" </dev/null; else rm -f "$file"; fi
    rm -f "$run/$undo".* "$file.sum"
}
