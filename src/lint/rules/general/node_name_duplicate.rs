use std::collections::{BTreeMap, BTreeSet};

use crate::lint::members::few;
use crate::lint::servers::said;
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::source::Span;
use crate::system::{Component, Id, Leads, System};

/// Consul and RabbitMQ know a server by its node name: of two with the same name, only one can be a member.
pub const RULE: Rule = Rule {
    name: "node-name-duplicate",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Fatal(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/node-name-duplicate.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    consul(context, sink);
    rabbitmq(context.system, sink);
}

fn rabbitmq(system: &System, sink: &mut Sink) {
    let mut nodes: BTreeMap<(Id<Component>, &str), BTreeSet<Span>> = BTreeMap::new();
    for claim in system.brokers.values().filter(|claim| claim.node.is_written()) {
        // Swarm replaces `{{.Task.Slot}}`.
        if let Some(node) = claim.node.known().filter(|node| !node.contains('{')) {
            nodes.entry((claim.cluster, node)).or_default().insert(claim.node.span());
        }
    }
    let lost = system.joins.values().filter(|join| matches!(join.to.leads, Leads::Elsewhere));
    let lacks_seed: BTreeSet<Id<Component>> = lost.map(|join| join.cluster).collect();
    for ((cluster, node), places) in nodes.into_iter().filter(|(_, places)| places.len() > 1) {
        // The later one is probably the copy, unless the node that all join is missing.
        let mut places: Vec<Span> = places.into_iter().collect();
        if !lacks_seed.contains(&cluster) {
            places.reverse();
        }
        sink.finding(format!("{} brokers have the node name `{node}`", places.len()))
            .labels(few(places.iter().map(|span| (*span, format!("`{node}`")))))
            .note("only one of them can be a member: the other one does not join, or starts alone with its own queues")
            .help_in_files("give each broker its own host name")
            .emit();
    }
}

fn consul(context: &Context<'_>, sink: &mut Sink) {
    for cluster in context.consul_clusters() {
        let mut names: BTreeMap<String, Vec<Span>> = BTreeMap::new();
        for one in said(context, cluster, |claim| &claim.node) {
            // As Consul compares them.
            names.entry(one.value.to_ascii_lowercase()).or_default().push(one.span);
        }
        for (name, mut places) in names.into_iter().filter(|(_, places)| places.len() > 1) {
            // Several servers can share one file: then this is not their name.
            places.sort();
            places.dedup();
            if places.len() < 2 {
                continue;
            }
            // The later one is probably the copy.
            let labels = places.iter().rev().map(|span| (*span, format!("also `{name}`")));
            sink.finding(format!("{} Consul servers have the node name `{name}`", places.len()))
                .labels(few(labels))
                .note("only one of them can be a member: Consul refuses the others because of the conflict, and has fewer servers than it needs")
                .help_in_files("give each server its own `node_name`, or leave it out: it is then the host name")
                .emit();
        }
    }
}
