use std::collections::{BTreeMap, BTreeSet};

use crate::lint::members::{Places, list, names};
use crate::lint::proxies::forward_instead;
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::{Component, Form, Id, ListenClaim, Segment, Unit};

/// A container uses host networking or bridges, never both.
pub const RULE: Rule = Rule {
    name: "bridge-and-host-network",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/bridge-and-host-network.md"),
    check: Check::Both(check),
};

/// Nodes of one component that are attached to both.
#[derive(Default)]
struct Torn {
    units: BTreeSet<Id<Unit>>,
    bridges: BTreeSet<Id<Segment>>,
    lans: BTreeSet<Id<Segment>>,
}

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let mut torn: BTreeMap<Id<Component>, Torn> = BTreeMap::new();
    for claim in system.addresses.values() {
        let unit = &system.units[claim.unit];
        if !unit.on_host_network {
            continue;
        }
        let of = torn.entry(unit.component).or_default();
        if system.segments[claim.segment].host().is_some() {
            of.units.insert(claim.unit);
            of.bridges.insert(claim.segment);
        } else {
            of.lans.insert(claim.segment);
        }
    }
    torn.retain(|_, of| !of.units.is_empty());
    // The bridge is usually there to publish a port.
    let mut published: BTreeMap<Id<Component>, &ListenClaim> = BTreeMap::new();
    for claim in system.publishes.values().filter(|_| !torn.is_empty()) {
        published.entry(system.units[claim.unit].component).or_insert(&system.listens[claim.listen]);
    }
    for (component, of) in torn {
        let mut places = Places::new();
        for unit in of.units.iter().map(|id| &system.units[*id].name) {
            places.add(unit.span, &unit.value);
        }
        let who: Vec<&str> = of.units.iter().map(|id| system.units[*id].name.value.as_str()).collect();
        let network = |id: &Id<Segment>| format!("`{}`", system.segments[*id].name.value);
        let (bridges, lans) = (list(of.bridges.iter().map(network)), list(of.lans.iter().map(network)));
        let is = if who.len() == 1 { "is" } else { "are" };
        let place = |id: &Id<Segment>, what: &str| (system.segments[*id].name.span, what.to_owned());
        let bridge = of.bridges.iter().map(|id| place(id, "a bridge")).take(4);
        let lan = of.lans.iter().map(|id| place(id, "the LAN between the hosts")).take(4);
        let message = match system.form {
            Form::Topology => format!("{} {is} attached to {bridges} and to {lans}", names(&who)),
            Form::Files => format!("{} {is} attached to {bridges}, and to the network of the host", names(&who)),
        };
        let note = match system.form {
            Form::Topology => {
                "Compose refuses a service with both, so hacc writes only network_mode: host. With host networking, a \
                 container has no address on a bridge"
            }
            Form::Files => "Compose refuses the whole file: `network_mode` and `networks` exclude each other",
        };
        sink.finding(message)
            .labels(places.labels(|who| format!("{}: on both", names(who))))
            .labels(bridge.chain(lan))
            .note(note)
            .help(format!(
                "remove the attachment to {bridges}: with host networking, a container reaches those on the host's \
                 bridges anyway{}",
                published
                    .get(&component)
                    .map_or_else(String::new, |listen| format!("; {}", forward_instead(system, listen)))
            ))
            .help_in_files("remove `networks` there, or `network_mode: host`")
            .emit();
    }
}
