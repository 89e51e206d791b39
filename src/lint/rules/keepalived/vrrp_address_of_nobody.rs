use std::net::IpAddr;

use rustc_hash::{FxHashMap, FxHashSet};

use crate::lint::keepalived::{cause, effects};
use crate::lint::members::{TAKES_BACK, is_outranked, list, name_of, place, vip_words};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::line::keepalived::{Impact, KeepalivedEffect};
use crate::system::{Coverage, Fact, Form, Id, System, Unit, VrrpClaim};

/// Unicast peers and sources must be addresses of members.
pub const RULE: Rule = Rule {
    name: "vrrp-address-of-nobody",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/vrrp-address-of-nobody.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    if system.form == Form::Files {
        return in_files(context, sink);
    }
    let mut owners: FxHashMap<IpAddr, Id<Unit>> = FxHashMap::default();
    for claim in system.addresses.values() {
        if let Some(ip) = claim.ip.known() {
            owners.entry(*ip).or_insert(claim.unit);
        }
    }
    for group in context.groups().filter(|group| group.coverage == Coverage::Closed) {
        let claims: Vec<&VrrpClaim> = group.members.iter().map(|id| &system.vrrps[*id]).collect();
        let own = claims.iter().flat_map(|claim| own_addresses(system, claim));
        let members: FxHashSet<IpAddr> =
            own.chain(claims.iter().filter_map(|claim| claim.source.known().copied())).collect();
        let vip = vip_words(context, group);
        for claim in &claims {
            let name = name_of(system, claim);
            let strange = claim.peers.iter().filter(|peer| peer.is_written());
            let strange: Vec<(&Fact<IpAddr>, IpAddr)> = strange
                .filter_map(|peer| Some((peer, *peer.known()?)))
                .filter(|(_, ip)| !members.contains(ip))
                .collect();
            let (level, note) = if strange.is_empty() { (Level::Error, "") } else { effect(system, claim, &claims) };
            for (peer, ip) in strange {
                let whose = whose(system, &owners, ip);
                sink.finding(format!("`{name}` sends adverts of {vip} to {ip}, which is not the address of a member"))
                    .level(level)
                    .label(place(peer, claim.span), whose)
                    .note(note)
                    .help("remove all `peer` nodes: each member then gets the addresses of all others")
                    .emit();
            }
            if let Some(ip) = foreign_source(system, &owners, claim) {
                let own: Vec<IpAddr> = own_addresses(system, claim).collect();
                sink.finding(format!("`{name}` sends adverts of {vip} from {ip}, which is not its address"))
                    .label(place(&claim.source, claim.span), whose(system, &owners, ip))
                    .note(
                        "keepalived cannot send from an address that its machine does not have; if another member has \
                         it, the adverts seem to come from that member",
                    )
                    .help(format!("leave `source=` out: hacc then uses the member's own address, {}", list(own)))
                    .emit();
            }
        }
    }
}

/// The effect on the members that `claim` does not reach.
fn effect(system: &System, claim: &VrrpClaim, members: &[&VrrpClaim]) -> (Level, &'static str) {
    let peers: FxHashSet<&IpAddr> = claim.peers.iter().filter_map(Fact::known).collect();
    let is_told = |other: &VrrpClaim| {
        let source = other.source.known().copied();
        own_addresses(system, other).chain(source).any(|ip| peers.contains(&ip))
    };
    let mut missed = members.iter().filter(|other| other.unit != claim.unit && !is_told(other)).peekable();
    if missed.peek().is_none() {
        (Level::Warning, "all members receive each other's adverts; only those to this address are lost")
    } else if missed.all(|other| is_outranked(system, claim, other)) {
        (Level::Warning, TAKES_BACK)
    } else {
        (
            Level::Error,
            "two members hold the VIP: the intended member receives no adverts, and assumes that the others are down",
        )
    }
}

/// The addresses of a member on the network of its VIP.
fn own_addresses<'a>(system: &'a System, claim: &'a VrrpClaim) -> impl Iterator<Item = IpAddr> + 'a {
    let own = system.units[claim.unit].addresses.iter().map(|id| &system.addresses[*id]);
    own.filter(|address| address.segment == claim.segment).filter_map(|address| address.ip.known().copied())
}

/// A written source that a member does not have. A machine may have addresses that are not declared; a container on a
/// bridge has none.
fn foreign_source(system: &System, owners: &FxHashMap<IpAddr, Id<Unit>>, claim: &VrrpClaim) -> Option<IpAddr> {
    let ip = *written(&claim.source)?;
    let unit = &system.units[claim.unit];
    let own = unit.addresses.iter().any(|id| system.addresses[*id].ip.known() == Some(&ip));
    let elsewhere = owners.get(&ip).is_some_and(|owner| system.units[*owner].host != unit.host);
    (!own && (!unit.on_host_network || elsewhere)).then_some(ip)
}

fn written<T>(fact: &Fact<T>) -> Option<&T> {
    fact.known().filter(|_| fact.is_written())
}

fn whose(system: &System, owners: &FxHashMap<IpAddr, Id<Unit>>, ip: IpAddr) -> String {
    match owners.get(&ip) {
        Some(unit) if system.units[*unit].on_host_network => {
            format!("the address of host `{}`", system.hosts[system.units[*unit].host].name.value)
        }
        Some(unit) => format!("the address of `{}`", system.units[*unit].name.value),
        None => "no node has this address".to_owned(),
    }
}

fn in_files(context: &Context<'_>, sink: &mut Sink) {
    for (line, effect) in effects(context.system) {
        let name = &context.system.units[line.unit].name.value;
        let finding = match effect {
            KeepalivedEffect::ForeignSource(ip, impact) => sink
                .finding(format!("`{name}` sends adverts from {ip}, which is not its fixed address"))
                .impact(*impact)
                .note("with unicast, the member stays in FAULT: \"src address not configured\""),
            KeepalivedEffect::ForeignPeer(ip) => sink
                .finding(format!("`{name}` sends adverts to {ip}, which is the fixed address of no container"))
                .impact(Impact::Harmful)
                .note("two members can hold the VIP: the intended member receives no adverts"),
            _ => continue,
        };
        finding
            .label(line.at, "this address")
            .label(cause(line), "the container")
            .help_in_files("write the same address here and in `ipv4_address` of the container")
            .emit();
    }
}
