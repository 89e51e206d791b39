use std::collections::{BTreeMap, BTreeSet};

use rustc_hash::FxHashSet;

use crate::lint::apart::apart;
use crate::lint::members::{few, list};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::releases::Protocol;
use crate::system::{Component, Form, Id, ListenClaim, System, Unit};

/// Brokers of one cluster have to share a network.
pub const RULE: Rule = Rule {
    name: "brokers-apart",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Fatal(Extent::Section),
    from_absence: true,
    page: include_str!("../../../../docs/rules/brokers-apart.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let mut clusters: BTreeMap<Id<Component>, Vec<Id<Unit>>> = BTreeMap::new();
    for claim in system.brokers.values() {
        clusters.entry(claim.cluster).or_default().push(claim.unit);
    }
    let open = system.publishes.values().filter(|claim| claim.bind.known().is_none_or(|ip| !ip.is_loopback()));
    let open: FxHashSet<Id<ListenClaim>> = open.map(|claim| claim.listen).collect();
    for (cluster, brokers) in clusters {
        let host = |unit: &Id<Unit>| system.units[*unit].host;
        if system.form == Form::Files && brokers.windows(2).any(|two| host(&two[0]) != host(&two[1])) {
            between_machines(system, &system.components[cluster].name.value, &brokers, &open, sink);
            continue;
        }
        if system.form == Form::Files && meet_in_pairs(system, &brokers) {
            continue;
        }
        let Some(labels) = apart(system, &brokers) else { continue };
        let cluster = &system.components[cluster].name.value;
        sink.finding(format!("the brokers of `{cluster}` share no network"))
            .labels(labels)
            .note(
                "the brokers never form a cluster, and get no clients. They connect to each other at their own \
                 addresses (epmd, Erlang distribution, membership check), and a bridge ends at its host",
            )
            .help(
                "attach all of them to one network; between hosts, this is a network without on=, where they use host \
                 networking. Or run the whole cluster on one host",
            )
            .help_in_files("attach all of them to one network")
            .emit();
    }
}

/// Whether each two brokers share a network. That is enough if they find each other by names, as in hand-written files.
fn meet_in_pairs(system: &System, brokers: &[Id<Unit>]) -> bool {
    let networks = |unit: &Id<Unit>| -> BTreeSet<_> {
        system.units[*unit].addresses.iter().map(|id| system.addresses[*id].segment).collect()
    };
    // Brokers with the same networks are compared once.
    let all: BTreeSet<_> = brokers.iter().map(networks).collect();
    all.iter().all(|one| all.iter().all(|other| !one.is_disjoint(other)))
}

/// In hand-written files, containers on the bridges of several machines can reach each other through published ports.
fn between_machines(
    system: &System,
    cluster: &str,
    brokers: &[Id<Unit>],
    open: &FxHashSet<Id<ListenClaim>>,
    sink: &mut Sink,
) {
    let closed = brokers.iter().map(|unit| &system.units[*unit]).filter_map(|unit| {
        let segments = || unit.addresses.iter().map(|id| &system.segments[system.addresses[*id].segment]);
        let bridged = !unit.addresses.is_empty() && segments().all(|segment| segment.host().is_some());
        let needed = unit.listens.iter().filter(|id| system.listens[**id].protocol == Some(Protocol::Erlang));
        let ports: Vec<i64> = needed
            .filter(|id| !open.contains(*id))
            .filter_map(|id| system.listens[*id].port.known().copied())
            .collect();
        let word = if ports.len() == 1 { "port" } else { "ports" };
        (bridged && !ports.is_empty()).then(|| (unit.name.span, format!("does not publish {word} {}", list(ports))))
    });
    let closed: Vec<_> = closed.collect();
    if closed.is_empty() {
        return;
    }
    sink.finding(format!("the brokers of `{cluster}` cannot all reach each other"))
        .confidence(Confidence::Likely)
        .labels(few(closed.into_iter()))
        .note("the brokers never form a cluster: a bridge ends at its host, and they need epmd and Erlang distribution")
        .help_in_files("publish these ports under their own numbers, or write `network_mode: host`")
        .emit();
}
