use std::net::IpAddr;

use rustc_hash::{FxHashMap, FxHashSet};

use crate::lint::balancers::{Team, teams};
use crate::lint::members::few;
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::{Effect, Fact};

/// A container binds an address that it does not have, or several balancers bind one that no VIP has.
pub const RULE: Rule = Rule {
    name: "bound-address-missing",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: true,
    page: include_str!("../../../../docs/rules/bound-address-missing.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let mut foreign = FxHashSet::default();
    for line in context.system.lines.values() {
        let Effect::ForeignBind(ip) = line.effect else { continue };
        foreign.insert(ip);
        sink.finding(format!(
            "`{}` binds {ip}, but its container does not have this address",
            context.system.units[line.unit].name.value
        ))
        .label(line.at, "not an address of the container")
        .labels(line.others.iter().map(|at| (*at, "has its own addresses, not those of the host".to_owned())))
        .note("the program does not start (cannot assign requested address), or no client reaches this port")
        .help_in_files("listen on all addresses; `ports` of the service can choose an address of the host")
        .emit();
    }
    let vips = context.system.vrrps.values().flat_map(|claim| &claim.vips);
    if vips.clone().any(|vip| vip.known().is_none()) {
        return;
    }
    let vips: FxHashSet<IpAddr> = vips.filter_map(Fact::known).copied().collect();
    for team in teams(context) {
        beside_vip(&team, &vips, sink);
        let Some((first, others)) = team.balancers.split_first() else { continue };
        for (ip, span) in first.binds.iter().filter(|(ip, _)| !vips.contains(*ip) && !foreign.contains(*ip)) {
            let also: Vec<_> = others.iter().filter_map(|other| Some((*other.binds.get(ip)?, other.name))).collect();
            if also.is_empty() {
                continue;
            }
            sink.finding(format!("several balancers bind {ip}, but keepalived moves {}", team.vip))
                .confidence(Confidence::Likely)
                .label(*span, format!("`{}`", first.name))
                .labels(few(also.into_iter().map(|(span, name)| (span, format!("`{name}`")))))
                .label(team.at, "another address")
                .note("a proxy cannot bind an address that its machine does not have: it does not start")
                .help_in_files("write the address that keepalived has, or `*` for all addresses")
                .emit();
        }
    }
}

/// Ports that one balancer binds to the VIP, and another one only to other addresses.
fn beside_vip(team: &Team<'_>, vips: &FxHashSet<IpAddr>, sink: &mut Sink) {
    let ports = || {
        team.balancers
            .iter()
            .flat_map(|of| of.forwards.iter().map(move |(port, forwarded)| (of, port, &forwarded.binds)))
    };
    let is_vip = |ip: &Option<IpAddr>| ip.is_some_and(|ip| vips.contains(&ip));
    let at_vip: FxHashMap<_, _> =
        ports().filter_map(|(_, port, binds)| Some((port, *binds.iter().find(|(ip, _)| is_vip(ip))?.1))).collect();
    for (balancer, port, binds) in ports().filter(|(of, _, binds)| of.is_complete && !binds.keys().any(is_vip)) {
        // `None`, for all addresses, is the first key.
        let (Some(there), Some((Some(ip), here))) = (at_vip.get(port), binds.first_key_value()) else { continue };
        sink.finding(format!("`{}` binds port {port} to {ip}, but keepalived moves {}", balancer.name, team.vip))
            .confidence(Confidence::Likely)
            .label(*here, "not the VIP")
            .label(*there, "another balancer binds the VIP")
            .note("when the VIP moves there, clients of this port are refused")
            .help_in_files("write the address that keepalived has, or `*` for all addresses")
            .emit();
    }
}
