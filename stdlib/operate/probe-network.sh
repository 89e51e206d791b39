# shellcheck shell=sh
# Functions that look at the network between hosts.

# paths ADDRESS/PORT…: prints each with `open`, `refused`, `unreachable` or `timeout`. It sends no data.
# One that begins with `=` is tried only if this host has the address.
paths() {
    # shellcheck disable=SC2016  # for bash
    BASH_ENV='' LC_ALL=C timeout -k 1 30 bash --norc -c '
        declare -A route waiting
        for path; do
            target=${path#=} address=${target%/*}
            [ -n "${route[$address]+known}" ] || route[$address]=$(ip -o route get "$address" 2>&1)
            case $path:${route[$address]} in *:local\ *) ;; =* | *:) continue ;; esac
            waiting[$target]=
        done
        exec 3< <(for target in "${!waiting[@]}"; do
            { echo "started $target $BASHPID"; : <"/dev/tcp/$target" && echo "open $target"; } 2>&1 &
        done)
        while read -r -t 3.5 line <&3; do
            case $line in
                started\ *) read -r _ target pid <<<"$line"; waiting[$target]=$pid; continue ;;
                open\ *) target=${line#* } result=open ;;
                */dev/tcp/*refused) target=${line#*/dev/tcp/} result=refused ;;
                */dev/tcp/*) target=${line#*/dev/tcp/} result=unreachable ;;
                *) continue ;;
            esac
            target=${target%: *}
            echo "$target $result"
            waiting[$target]=
        done
        for target in "${!waiting[@]}"; do
            [ -z "${waiting[$target]}" ] || { kill "${waiting[$target]}" && echo "$target timeout"; }
        done 2>/dev/null
        exit 0' paths "$@"
}

# arp INTERFACE ADDRESS SECONDS: the MAC addresses that answer an ARP probe (RFC 5227), which changes no cache.
# It fails without a raw socket. Every Debian has this much of Perl; the image of a balancer on Alpine has arping.
arp() {
    if command -v perl >/dev/null; then
        # shellcheck disable=SC2016  # for Perl
        LC_ALL=C perl -e '
            my ($link, $address, $seconds) = @ARGV;
            my ($index, $mac) = $link =~ m{^(\d+):.* link/ether (\S+)} or exit 1;
            my $ip = pack "C4", split /\./, $address;
            # AF_PACKET, SOCK_DGRAM and ETH_P_ARP.
            my $to = pack "S n i S C C a8", 17, 0x806, $index, 1, 0, 6, "\xff" x 6;
            my $socket;
            socket($socket, 17, 2, 0) and bind($socket, $to) or exit 1;
            for (1 .. 3) {
                send $socket, pack("n n C C n H12 x10 a4", 1, 0x800, 6, 4, 1, $mac =~ s/://gr, $ip), 0, $to or exit 1;
                select undef, undef, undef, $seconds / 3;
                # MSG_DONTWAIT
                while (defined recv $socket, my $packet, 64, 0x40) {
                    my ($sender, $claimed) = unpack "x8 a6 a4", $packet . "\0" x 18;
                    print join(":", unpack "(H2)6", $sender), "\n" if $claimed eq $ip;
                }
            }' "$(ip -o link show dev "$1")" "$2" "$3"
    else
        said=$(arping -D -c 1 -w 1 -I "$1" "$2") || printf '%s\n' "$said" | grep -oE '([0-9A-Fa-f]{2}:){5}..' | tr A-F a-f | grep .
    fi 2>/dev/null
}

# neighbour INTERFACE ADDRESS: like `arp`, for a user without privileges. A datagram makes the kernel ask.
# The kernel trusts an old answer for up to 45 s, so that counts only if the address also answers a connection.
neighbour() {
    case $(ip -o route get "$2") in "$2 dev $1 "*) ;; *) return 1 ;; esac
    asked=0
    for _ in $(seq 200); do
        entry=$(ip neigh show to "$2" dev "$1")
        case $entry in
            *REACHABLE* | *PERMANENT*)
                if [ "$asked" -gt 0 ] || paths "$2/9" | grep -qE 'open|refused'; then
                    entry=${entry#*lladdr }
                    echo "${entry%% *}"
                    return
                fi
                case $entry in *PERMANENT*) return 1 ;; esac
                sleep 0.5
                continue ;;
            *lladdr*) ;;
            *) [ "$asked" -lt 5 ] || { [ -n "$entry" ]; return; } ;;
        esac
        asked=$((asked + 1))
        # shellcheck disable=SC2016  # for bash
        BASH_ENV='' bash --norc -c 'echo >"/dev/udp/$0/9"' "$2" 2>/dev/null
        sleep 0.3
    done
    return 1
}

# claimants VIP OWN SECONDS: asks on the interface that has the address OWN, if there is one.
# Prints `claimant VIP MAC [ADDRESS]` for each other machine that answers, or `unasked VIP`.
claimants() {
    interface=$(ip -o -4 addr show | awk -v own="$2/" 'index($4, own) == 1 { print $2; exit }')
    [ -n "$interface" ] || return 0
    macs=$(arp "$interface" "$1" "$3" || neighbour "$interface" "$1") || echo "unasked $1"
    [ -n "$macs" ] || return 0
    # A router with proxy ARP also answers for the main address of this host.
    main=$(ip -o -4 addr show dev "$interface" | awk -F '[ /]+' -v vip="$1" '$4 != vip { print $4; exit }')
    harmless=$(ip -o link show; [ -z "$main" ] || arp "$interface" "$main" "$3")
    for mac in $(printf '%s\n' "$macs" | sort -u); do
        case $harmless in *"$mac"*) continue ;; esac
        echo "claimant $1 $mac $(ip -4 neigh show | awk -v vip="$1" -v mac="$mac" '$1 != vip && $5 == mac { print $1; exit }')"
    done
}

# first_use VIP OWN NODE: `claimants` before a change. Also whether this host has the VIP, and whether its node may.
first_use() {
    # shellcheck disable=SC2154  # hacc sets $folder
    if grep -qswF "$1" "$folder/$3/keepalived.conf" "$folder/etc/keepalived/keepalived.conf"; then
        echo "configured $(ip -o link show | grep -o 'link/ether [^ ]*' | tr '\n' ' ')"
        ip -o -4 addr show | grep -qF " $1/" && echo held && return
    elif ip -o -4 addr show | grep -qF " $1/"; then
        interface=$(ip -o -4 addr show to "$1" | awk '{ print $2; exit }')
        echo "claimant $1 $(cat "/sys/class/net/$interface/address") $2"
        return
    fi
    claimants "$1" "$2" 1
}
