use crate::lint::brokers::release;
use crate::lint::members::{names, place};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::releases::rabbitmq_has;
use crate::values::NodeKind;

/// At least two brokers of a cluster must keep its metadata on disk.
pub const RULE: Rule = Rule {
    name: "too-few-disc-nodes",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/too-few-disc-nodes.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    for cluster in context.broker_clusters().iter().filter(|cluster| cluster.whole) {
        // ram-node-removed reports RAM nodes on releases that have none.
        if release(system, cluster.id).is_none_or(|(version, _)| !rabbitmq_has("ram-nodes", version)) {
            continue;
        }
        let (ram, disc): (Vec<_>, Vec<_>) =
            cluster.brokers.iter().partition(|broker| broker.kind.known() == Some(&NodeKind::Ram));
        if ram.is_empty() || disc.len() > 1 {
            continue;
        }
        let name = |broker: &&&crate::system::BrokerClaim| system.units[broker.unit].name.value.as_str();
        let message = match disc.first() {
            Some(broker) => format!("only `{}` of `{}` keeps the metadata on disk", name(&broker), cluster.name),
            None => format!("no broker of `{}` keeps the metadata on disk", cluster.name),
        };
        let label = |broker: &&crate::system::BrokerClaim, text: &str| {
            (place(&broker.kind, system.units[broker.unit].name.span), text.to_owned())
        };
        let mut labels: Vec<_> = ram.iter().map(|broker| label(broker, "in memory only")).collect();
        // One option of a script can concern several brokers.
        labels.dedup();
        labels.extend(disc.iter().map(|broker| label(broker, "on disk")));
        let note = match disc.first() {
            Some(broker) => format!(
                "after a power cut, the others get queues, users, bindings and policies from {}: if its disk fails, all of \
                 them are lost",
                names(&[name(&broker)])
            ),
            None => "after a power cut, the cluster starts without its queues, users, bindings and policies".to_owned(),
        };
        sink.finding(message)
            .labels(labels)
            .note(note)
            .help("leave kind= out: RAM nodes help only if clients declare thousands of queues a second")
            .help_in_files(
                "leave `--ram` or `cluster_formation.node_type` out: RAM nodes help only if clients declare thousands of \
                 queues a second",
            )
            .emit();
    }
}
