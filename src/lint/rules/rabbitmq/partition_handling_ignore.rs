use crate::derive::availability::{Minority, heeds_partitions};
use crate::lint::brokers::{Cluster, release};
use crate::lint::{Category, Check, Confidence, Context, Extent, Fix, Level, Proof, Rule, Sink};
use crate::system::{Form, System};

/// Brokers that remain separate clusters after a partition.
pub const RULE: Rule = Rule {
    name: "partition-handling-ignore",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: true,
    page: include_str!("../../../../docs/rules/partition-handling-ignore.md"),
    check: Check::Both(check),
};

const APART: &str = "after a short interruption of the network, the brokers serve as separate clusters until you \
                     restart one side; clients see different queues, depending on where they are connected";

/// The value for a cluster of this size.
fn better(cluster: &Cluster<'_>) -> &'static str {
    if cluster.size() > 2 { "pause_minority" } else { "autoheal" }
}

/// Without the setting, RabbitMQ ignores partitions, as long as Mnesia has the metadata.
fn unset(system: &System, cluster: &Cluster<'_>, sink: &mut Sink) {
    let Some((version, at)) = release(system, cluster.id).filter(|(version, _)| heeds_partitions(*version)) else {
        return;
    };
    sink.finding(format!("`{}` does not recover from a partition", cluster.name))
        .confidence(Confidence::Likely)
        .label(cluster.span, "no `cluster_partition_handling`: the default is `ignore`")
        .label(at, format!("RabbitMQ {version}"))
        .note(APART)
        .help_in_files(format!("write `cluster_partition_handling = {}` for every broker", better(cluster)))
        .emit();
}

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let (settings, availability) = (context.settings(), context.availability());
    let clusters = context.broker_clusters();
    for cluster in clusters.iter().filter(|cluster| cluster.size() > 1) {
        let is_set = settings.get(cluster.id, "cluster_partition_handling").is_some();
        if system.form == Form::Files && !is_set && cluster.has_defaults() {
            unset(system, cluster, sink);
        }
    }
    for (cluster, claim) in settings.lines(clusters, "cluster_partition_handling") {
        if cluster.size() < 2
            || availability.minority(cluster.id) != Minority::GoesOn
            || claim.value.value.line() != "ignore"
        {
            continue;
        }
        let better = better(cluster);
        sink.finding(format!("`{}` does not recover from a partition", cluster.name))
            .confidence(Confidence::Likely)
            .label(claim.value.span, "both sides continue, and stay separate")
            .note(APART)
            .help(format!("write {better}, or leave it out: that is the default"))
            .help_in_files(format!("write {better}"))
            .fix_in_files(Some(Fix {
                title: format!("write {better}"),
                safe: false,
                edits: vec![(claim.value.span, better.to_owned())],
            }))
            .fix(Some(Fix {
                title: format!("write {better}"),
                safe: false,
                edits: vec![(claim.value.span, format!("\"{better}\""))],
            }))
            .emit();
    }
}
