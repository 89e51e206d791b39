use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

use crate::lint::members::place;
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::{Host, SegmentKind, System};
use crate::values::is_shared;

/// The address of a host has to lead other machines to this host only: its instances register it in Consul, and
/// balancers of other hosts forward to it.
pub const RULE: Rule = Rule {
    name: "host-address-unusable",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/host-address-unusable.md"),
    check: Check::Claims(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let several = system.hosts.len() > 1;
    let mut by_address: BTreeMap<IpAddr, Vec<&Host>> = BTreeMap::new();
    for host in system.hosts.values() {
        let Some(ip) = host.address.known() else { continue };
        by_address.entry(*ip).or_default().push(host);
        let label = if ip.is_unspecified() {
            "not the address of a machine"
        } else if is_shared(ip) {
            "not the address of a single machine"
        } else if ip.is_loopback() && several {
            "the loopback address: every machine reaches itself there"
        } else {
            continue;
        };
        sink.finding(format!("no other machine can reach host `{}` at {ip}", host.name.value))
            .label(place(&host.address, host.name.span), label)
            .note(
                "connections fail or reach another machine: instances register this address in Consul, and balancers \
                 of other hosts forward to it",
            )
            .help("write the address of the host on the LAN")
            .emit();
    }
    let on_lan = on_lan(system);
    for (ip, hosts) in by_address {
        // On the LAN between the hosts, address-duplicate reports it; an address that is invalid was reported above.
        if hosts.len() < 2 || on_lan.contains(&ip) || ip.is_unspecified() || ip.is_loopback() || is_shared(&ip) {
            continue;
        }
        let labels = hosts
            .iter()
            .rev()
            .map(|host| (place(&host.address, host.name.span), format!("host `{}`", host.name.value)));
        sink.finding(format!("{} hosts have the address {ip}", hosts.len()))
            .labels(labels)
            .note(
                "clients of one host may reach the other, and hacc does not notice a port that is used twice on the \
                 machine",
            )
            .help("give each its own address; for one machine, declare only one `host`")
            .emit();
    }
}

/// Addresses that are used on a LAN between the hosts.
fn on_lan(system: &System) -> BTreeSet<IpAddr> {
    let claims = system.addresses.values().filter(|claim| system.segments[claim.segment].kind == SegmentKind::Lan);
    claims.filter_map(|claim| claim.ip.known().copied()).collect()
}
