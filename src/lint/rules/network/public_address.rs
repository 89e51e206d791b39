use std::net::{IpAddr, Ipv4Addr};

use super::public_subnet::is_public;
use crate::lint::members::place;
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};

/// A public host address. A machine may have one; together with private ones, and almost in a private range, it is a
/// typing error.
pub const RULE: Rule = Rule {
    name: "public-address",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/public-address.md"),
    check: Check::Claims(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let hosts = || {
        context.system.hosts.values().filter_map(|host| match host.address.known() {
            Some(IpAddr::V4(ip)) => Some((host, *ip)),
            _ => None,
        })
    };
    let public = |ip: Ipv4Addr| {
        let usable = !ip.is_loopback() && !ip.is_unspecified() && !ip.is_multicast() && !ip.is_broadcast();
        usable && is_public(ip.into())
    };
    let private = hosts().find(|(_, ip)| ip.is_private());
    for (host, ip) in hosts().filter(|(_, ip)| public(*ip)) {
        let near = ip.octets()[0] == 172 || (ip.octets()[0] == 192 && ip.octets()[1].abs_diff(168) < 10);
        let slip = near && private.is_some();
        let mut draft = sink
            .finding(format!("host `{}` has a public address: {ip}", host.name.value))
            .confidence(if slip { Confidence::Likely } else { Confidence::Possible })
            .label(
                place(&host.address, host.name.span),
                if near { "the private ranges are 172.16 to 172.31 and 192.168" } else { "not a private range" },
            );
        if let Some((other, ip)) = private.filter(|_| slip) {
            draft = draft.label(
                place(&other.address, other.name.span),
                format!("host `{}` is {ip}, a private address", other.name.value),
            );
        }
        draft
            .note(
                "if the host has this address, its published ports may be open to the Internet; if not, the other \
                 hosts connect to a server that is not yours",
            )
            .help("write the address of the host on the LAN")
            .emit();
    }
}
