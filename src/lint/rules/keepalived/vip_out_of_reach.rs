use std::collections::BTreeMap;
use std::net::IpAddr;

use rustc_hash::{FxHashMap, FxHashSet};

use crate::derive::{Route, Way};
use crate::lint::apart::ways_to_vip;
use crate::lint::members::{names, place};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::source::Span;
use crate::system::{Id, Segment, Unit};

/// A VIP is an address of its network. From other networks, only a published port leads there, and it belongs to one
/// member.
pub const RULE: Rule = Rule {
    name: "vip-out-of-reach",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/vip-out-of-reach.md"),
    check: Check::Claims(check),
};

/// A virtual address, on its network.
type Vip = (IpAddr, Id<Segment>);

/// One reference to a VIP that ends at one member, and the units that use it.
struct Astray<'a> {
    from: Vec<Id<Unit>>,
    route: &'a Route,
    vip: Vip,
}

/// The members that can hold a VIP, and where it is declared.
struct Candidates {
    units: FxHashSet<Id<Unit>>,
    declared: Span,
}

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let mut astray: BTreeMap<Span, Astray<'_>> = BTreeMap::new();
    for route in context.derived.routes.iter().filter(|route| matches!(route.way, Way::Published { .. })) {
        let forward = &system.forwards[route.forward];
        let Some(vip) = forward.targets.get(route.target).and_then(|target| target.vip) else { continue };
        let one = || Astray { from: Vec::new(), route, vip };
        astray.entry(forward.to.span).or_insert_with(one).from.push(forward.unit);
    }
    if astray.is_empty() {
        return;
    }
    // If a VIP has only one member, its port is as good. single-member-vip reports it.
    let mut holders: FxHashMap<Vip, Candidates> = FxHashMap::default();
    for claim in system.vrrps.values() {
        for vip in &claim.vips {
            let Some(ip) = vip.known() else { continue };
            let new = || Candidates { units: FxHashSet::default(), declared: place(vip, claim.span) };
            holders.entry((*ip, claim.segment)).or_insert_with(new).units.insert(claim.unit);
        }
    }
    for (span, Astray { from, route, vip }) in astray {
        let Way::Published { publish, ip, port } = &route.way else { continue };
        let Some(held) = holders.get(&vip).filter(|held| held.units.len() > 1) else { continue };
        let publish = &system.publishes[*publish];
        let member = &system.units[publish.unit].name.value;
        let network = &system.segments[vip.1].name.value;
        let who: Vec<&str> = from.iter().map(|unit| system.units[*unit].name.value.as_str()).collect();
        sink.finding(format!("{} cannot reach VIP {}, so only `{member}` gets the connections", names(&who), vip.0))
            .label(span, format!("ends at {ip}:{port}, the published port of `{member}`"))
            .label(
                held.declared,
                format!(
                    "an address of network `{network}`, where {} {} not",
                    names(&who),
                    if who.len() == 1 { "is" } else { "are" }
                ),
            )
            .label(publish.span, format!("always leads to `{member}`"))
            .note(format!(
                "when `{member}` fails, all these connections fail, although another member has taken the VIP"
            ))
            .help(ways_to_vip(system, &from, vip.1))
            .emit();
    }
}
