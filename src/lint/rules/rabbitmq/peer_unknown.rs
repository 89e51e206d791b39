use std::collections::BTreeMap;

use crate::lint::members::few;
use crate::lint::{Check, Context, Level, Rule, Sink};
use crate::source::Span;
use crate::system::{BrokerClaim, Component, Id, Leads, Peer, Unit};

/// No broker has the name by which others look for it.
pub const RULE: Rule = Rule {
    name: "peer-unknown",
    level: Level::Error,
    page: include_str!("../../../../docs/rules/peer-unknown.md"),
    check: Check::Files(check),
};

/// Places where other brokers use a name.
type Mentions = Vec<(Span, String)>;

/// Names that are compared at most.
const SHOWN: usize = 64;

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let mut past: BTreeMap<Id<Unit>, (&str, Mentions)> = BTreeMap::new();
    let mut nowhere: BTreeMap<(Id<Component>, &str), Mentions> = BTreeMap::new();
    let lists = system.peers.values().flat_map(|claim| {
        claim.peers.iter().map(|peer| (system.units[claim.unit].component, peer, "listed as a member of the cluster"))
    });
    let joins = system.joins.values().map(|claim| (claim.cluster, &claim.to, "joined here"));
    for (cluster, peer, how) in lists.chain(joins) {
        let Peer { name, leads } = peer;
        let place = (name.span, how.to_owned());
        let places = match leads {
            Leads::Past(unit) => &mut past.entry(*unit).or_insert_with(|| (&name.value, Vec::new())).1,
            Leads::Nowhere => nowhere.entry((cluster, name.value.as_str())).or_default(),
            Leads::To(_) | Leads::Elsewhere => continue,
        };
        // Several brokers can have one file.
        if places.last() != Some(&place) {
            places.push(place);
        }
    }
    let brokers: BTreeMap<Id<Unit>, &BrokerClaim> = system.brokers.values().map(|claim| (claim.unit, claim)).collect();
    for (unit, (name, places)) in past {
        let host = name.rsplit('@').next().unwrap_or(name);
        let (is, help) = match brokers.get(&unit).and_then(|broker| broker.node.known()) {
            Some(node) => (format!("its node is `{node}`"), format!("write `{node}`, or give the node this name")),
            None => (
                "without `hostname`, Docker gives it a random name".to_owned(),
                format!("write `hostname: {host}` here"),
            ),
        };
        report(name, few(places.into_iter()), (system.units[unit].name.span, is), help, sink);
    }
    for ((cluster, name), places) in nowhere {
        let nodes = || system.brokers.values().filter_map(|broker| Some((broker.node.known()?.as_str(), broker.unit)));
        let near = crate::suggest::closest(name, nodes().take(SHOWN).map(|(node, _)| node));
        let (at, help) = match near.and_then(|near| nodes().find(|(node, _)| *node == near)) {
            Some((node, unit)) => {
                ((system.units[unit].name.span, format!("this one is `{node}`")), format!("did you mean `{node}`?"))
            }
            None => (
                (system.components[cluster].name.span, "no container of this project has that name".to_owned()),
                "write the name of a broker, `rabbit@` and its `hostname`".to_owned(),
            ),
        };
        report(name, few(places.into_iter()), at, help, sink);
    }
}

fn report(name: &str, places: Mentions, is: (Span, String), help: String, sink: &mut Sink) {
    sink.finding(format!("no broker has the name `{name}`"))
        .labels(places)
        .label(is.0, is.1)
        .note(
            "the brokers do not find each other, and each of them starts alone: clients see other queues, depending on \
             the broker to which they connect",
        )
        .help_in_files(help)
        .emit();
}
