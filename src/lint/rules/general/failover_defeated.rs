use rustc_hash::{FxHashMap, FxHashSet};

use crate::lint::{Category, Check, Confidence, Context, Level, Proof, Rule, Sink};
use crate::prove::{Defect, prove_clusters};
use crate::system::{ForwardClaim, Needed, Program, System};

/// What `hacc prove` knows of a redundant cluster, and no other rule has reported.
pub const RULE: Rule = Rule {
    name: "failover-defeated",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::Harmless,
    from_absence: true,
    page: include_str!("../../../../docs/rules/failover-defeated.md"),
    check: Check::ProofOfFiles(check),
};

fn check(context: &Context<'_>, defects: &[Defect<'_>], sink: &mut Sink) {
    let system = context.system;
    clients(system, sink);
    // A finding on the path is probably the cause.
    for proved in prove_clusters(system, context.derived, defects) {
        for breaking in proved.breaking.iter().filter(|of| of.defeats_failover) {
            let (cause, at) = &breaking.cause;
            let message = match breaking.size {
                0 => format!("`{}` serves no client: {cause}", proved.entry.name),
                _ => format!("`{}` does not survive the loss of {}: {cause}", proved.entry.name, breaking.what),
            };
            let mut labels: Vec<_> =
                breaking.story.labels.iter().map(|label| (label.span, label.text.clone())).collect();
            labels.retain(|(span, _)| span == at || *span != proved.entry.at);
            labels.sort_by_key(|(span, _)| span != at);
            sink.finding(message)
                .confidence(Confidence::Likely)
                .labels(labels)
                .note(if breaking.size == 0 {
                    "this holds without any failure"
                } else {
                    "the other members do not take over"
                })
                .help_in_files(breaking.story.help.clone().unwrap_or_default())
                .emit();
        }
    }
}

/// Applications that name one member of a cluster. A worker has no entry, so no verdict tells of it.
/// Clients of Consul are meant to use one agent.
fn clients(system: &System, sink: &mut Sink) {
    let databases: FxHashSet<_> = system.databases.iter().map(|(unit, _)| *unit).collect();
    let only = |of: &ForwardClaim| match &of.targets[..] {
        [to] if of.listen.is_none() && of.needed == Needed::Always => Some(system.listens[to.listen].unit),
        _ => None,
    };
    let clients =
        system.forwards.values().filter(|of| system.program(of.unit).is_foreign() && !databases.contains(&of.unit));
    let named: Vec<_> = clients.filter_map(|of| Some((of, only(of)?))).collect();
    // Clients that each name another member are helpers of their members.
    let mut members: FxHashMap<_, FxHashSet<_>> = FxHashMap::default();
    let pair = |of: &ForwardClaim, member| [of.unit, member].map(|unit| system.units[unit].component);
    for (of, member) in &named {
        members.entry(pair(of, *member)).or_default().insert(*member);
    }
    for (of, member) in named {
        let (client, unit) = (&system.units[of.unit].name, &system.units[member]);
        let cluster = &system.components[unit.component];
        let is_cluster =
            cluster.units.len() > 1 && (cluster.program == Program::Rabbitmq || databases.contains(&member));
        if is_cluster && members[&pair(of, member)].len() == 1 && !client.span.is_among(&system.aside) {
            let (name, count) = (&unit.name.value, cluster.units.len());
            sink.finding(format!(
                "`{}` names only `{name}` of the {count} members of `{}`",
                client.value, cluster.name.value
            ))
            .confidence(Confidence::Likely)
            .label(of.to.span, "one member")
            .label(unit.name.span, "if it stops")
            .note("the client stops working with this member, although the others serve")
            .help_in_files("name all members, if its driver takes a list; or name a balancer in front of them")
            .emit();
        }
    }
}
