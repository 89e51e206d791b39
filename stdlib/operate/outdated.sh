# shellcheck shell=sh disable=SC2154
# Keeps a host that has missed a change from serving. It follows host.sh; the caller sets $topology and $input, and calls one function.
guard=hacc-$topology-guard notice=hacc-$topology-outdated

# observe_unit WORD NAME.KIND: prints the word, and the digest of what hacc has installed.
observe_unit() { ! systemctl --quiet is-enabled "$2" 2>/dev/null || echo "$1 $(sed -n 's/^# Input: //p' "$etc/systemd/system/$2")"; }

observe_outdated() {
    observe_unit guard "$guard.service"
    observe_unit notice "$notice.socket"
}

# install_guard DIGEST ARGUMENTS: $input is guard.sh.
install_guard() {
    printf %s "$input" | put "$etc/$guard.sh"
    systemctl --quiet stop "$guard.service" 2>/dev/null || :
    install_unit "$guard.service" <<END
# Input: $1
[Unit]
Description=Stops the members of the cluster $topology that have missed a change
Wants=network-online.target
After=network-online.target
Before=docker.service haproxy.service nginx.service keepalived.service consul.service rabbitmq-server.service

[Service]
ExecStartPre=-/bin/bash $etc/$guard.sh hold $2
ExecStart=/bin/bash $etc/$guard.sh watch $2
Restart=always

[Install]
WantedBy=multi-user.target
END
}

# post_notice DIGEST ADDRESS:PORT ASKING…: answers those hosts with $input.
post_notice() {
    digest=$1 address=$2
    shift 2
    printf %s "$input" | put "$etc/$notice.txt"
    systemctl --quiet stop "$notice.socket" 2>/dev/null || :
    install_unit "$notice@.service" <<END
[Unit]
CollectMode=inactive-or-failed

[Service]
User=65534
ExecStart=/bin/cat $etc/$notice.txt
StandardOutput=socket
END
    install_unit "$notice.socket" <<END
# Input: $digest
[Unit]
Description=Tells absent hosts of the cluster $topology what they have missed

[Socket]
ListenStream=$address
FreeBind=yes
ReusePort=yes
Accept=yes
IPAddressDeny=any
IPAddressAllow=$*

[Install]
WantedBy=sockets.target
END
}

remove_notice() {
    remove_unit "$notice.socket"
    remove_unit "$notice@.service"
    rm -f "$etc/$notice.txt"
}

remove_guard() {
    remove_unit "$guard.service"
    nft "delete table inet hacc-${topology}_outdated" 2>/dev/null || :
    rm -f "$etc/$guard.sh"
}
