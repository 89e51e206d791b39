use rustc_hash::FxHashMap;

use crate::lint::brokers::Cluster;
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::source::Span;

/// Quorum queues with a number of replicas that tolerates no failure, or that is higher than the number of brokers.
pub const RULE: Rule = Rule {
    name: "quorum-group-size",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/quorum-group-size.md"),
    check: Check::Both(check),
};

/// Settings for the number of replicas of a quorum queue.
const KEYS: [&str; 2] =
    ["quorum_queue.initial_cluster_size", "quorum_queue.continuous_membership_reconciliation.target_group_size"];

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let settings = context.settings();
    let clusters = context.broker_clusters().iter().filter(|cluster| cluster.whole);
    let clusters: FxHashMap<_, _> = clusters.map(|cluster| (cluster.id, cluster)).collect();
    for claim in system.settings.values().filter(|claim| KEYS.contains(&claim.key.value.as_str())) {
        let counts = settings.beside(claim, &claim.key.value).is_some_and(|last| std::ptr::eq(last, claim));
        if let (Some(cluster), Some(is), true) = (clusters.get(&claim.cluster), claim.value.value.whole(), counts) {
            judge(is, claim.value.span, cluster, sink);
        }
    }
    for claim in system.policies.values() {
        let (Some(value), Some(cluster)) = (claim.get("target-group-size"), clusters.get(&claim.cluster)) else {
            continue;
        };
        if let Some(is) = value.value.whole() {
            judge(is, value.span, cluster, sink);
        }
    }
}

fn judge(is: i64, at: Span, cluster: &Cluster<'_>, sink: &mut Sink) {
    let size = cluster.size();
    // Other rules report values that cannot be a number of replicas.
    if is < 1 || size < 2 {
        return;
    }
    let best = if size < 5 { 3.min(size) } else { 5 };
    let (message, note) = if is > size {
        (
            format!("quorum queues of `{}` are configured with {is} replicas on {size} brokers", cluster.name),
            "RabbitMQ places at most one replica per broker, and does not report the missing ones",
        )
    } else if is < 3 && size > 2 {
        (
            format!("quorum queues of `{}` have replicas on only {is} of {size} brokers", cluster.name),
            "when one of their brokers is down, the queues have no majority, and clients can neither publish nor \
             consume; if its disk is lost, so are the messages",
        )
    } else if is % 2 == 0 {
        (
            format!("quorum queues of `{}` have an even number of replicas", cluster.name),
            "the last replica stores another copy of each message, but the queues tolerate no further failure",
        )
    } else {
        return;
    };
    sink.finding(message)
        .label(at, if is == 1 { "1 replica".to_owned() } else { format!("{is} replicas") })
        .label(cluster.span, format!("{size} brokers"))
        .note(note)
        .help(format!("write {best}, or leave it out: hacc then sets an odd number that fits the cluster"))
        .help_in_files(format!("write {best}"))
        .emit();
}
