use std::collections::{BTreeMap, BTreeSet};

use crate::lint::brokers::effects;
use crate::lint::members::{list, names};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::source::Span;
use crate::system::line::rabbitmq::RabbitmqEffect;
use crate::system::{BrokerClaim, Component, Id, Unit};

/// Brokers of one cluster list different members.
pub const RULE: Rule = Rule {
    name: "peers-differ",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/peers-differ.md"),
    check: Check::Files(check),
};

/// A broker with its list.
struct Listed<'a> {
    broker: &'a str,
    at: Span,
    /// As it is written.
    plain: BTreeSet<&'a str>,
    /// With its own name, which makes no difference.
    nodes: BTreeSet<&'a str>,
}

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    one_sided(context, sink);
    let brokers: BTreeMap<Id<Unit>, &BrokerClaim> = system.brokers.values().map(|claim| (claim.unit, claim)).collect();
    let mut clusters: BTreeMap<Id<Component>, Vec<Listed<'_>>> = BTreeMap::new();
    for claim in system.peers.values() {
        let (Some(broker), Some(first)) = (brokers.get(&claim.unit), claim.peers.first()) else { continue };
        let own = broker.node.known().map(String::as_str);
        let plain: BTreeSet<&str> = claim.peers.iter().map(|peer| peer.name.value.as_str()).collect();
        let nodes = plain.iter().copied().chain(own).collect();
        let listed = Listed { broker: &system.units[claim.unit].name.value, at: first.name.span, plain, nodes };
        clusters.entry(broker.cluster).or_default().push(listed);
    }
    for (cluster, lists) in clusters {
        // All of them can list only some, to which the others are joined.
        if lists.windows(2).all(|two| two[0].plain == two[1].plain) {
            continue;
        }
        let mut camps: BTreeMap<&BTreeSet<&str>, Vec<&Listed<'_>>> = BTreeMap::new();
        for listed in &lists {
            camps.entry(&listed.nodes).or_default().push(listed);
        }
        // The most common list; of equally common ones, the longest.
        let Some(usual) = camps.iter().max_by_key(|(nodes, camp)| (camp.len(), nodes.len())).map(|(nodes, _)| *nodes)
        else {
            continue;
        };
        if camps.len() < 2 {
            continue;
        }
        let mut labels = Vec::new();
        for (nodes, camp) in camps.iter().filter(|(nodes, _)| **nodes != usual) {
            let quoted = |names: Vec<&&str>| list(names.into_iter().map(|name| format!("`{name}`")));
            let (less, more) =
                (usual.difference(nodes).collect::<Vec<_>>(), nodes.difference(usual).collect::<Vec<_>>());
            let is = if less.is_empty() { format!("also {}", quoted(more)) } else { format!("not {}", quoted(less)) };
            labels.push((camp[0].at, format!("{}: {is}", names(&[camp[0].broker]))));
        }
        let others = camps.get(usual).and_then(|camp| camp.first());
        let draft = sink
            .finding(format!("the brokers of `{}` list different members", system.components[cluster].name.value))
            .confidence(Confidence::Likely)
            .labels(labels);
        let draft = match others {
            Some(first) => draft.label(first.at, format!("{}: {} members", names(&[first.broker]), usual.len())),
            None => draft,
        };
        draft
            .note(
                "at its first start, a broker joins one that it lists. Brokers that do not list each other can form two \
                 clusters, and nothing reports it",
            )
            .help_in_files("write the same list for every broker")
            .emit();
    }
}

/// Brokers that list the others but are not listed, or the reverse.
fn one_sided(context: &Context<'_>, sink: &mut Sink) {
    for (line, effect) in effects(context.system) {
        let (what, label, other) = match effect {
            RabbitmqEffect::NotListed => ("is missing from the list of members", "the list ends here", "not listed"),
            RabbitmqEffect::NoList => ("has no list of members", "looks for no other broker", "the list of the others"),
            _ => continue,
        };
        sink.finding(format!("`{}` {what}", context.system.units[line.unit].name.value))
            .confidence(Confidence::Likely)
            .label(line.at, label)
            .labels(line.others.iter().map(|at| (*at, other.to_owned())))
            .note("the broker can stay alone, with its own queues: that depends on the order of the first start")
            .help_in_files("give every broker the same list, with all of them")
            .emit();
    }
}
