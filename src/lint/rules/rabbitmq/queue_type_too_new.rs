use crate::lint::brokers::release;
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::releases::{rabbitmq_has, stops_hint};
use crate::system::Form;
use crate::values::{QueueKind, Version};

/// A type of queue that the release does not have, or that it creates with a single replica.
pub const RULE: Rule = Rule {
    name: "queue-type-too-new",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/queue-type-too-new.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let sizes: rustc_hash::FxHashMap<_, _> =
        context.broker_clusters().iter().map(|cluster| (cluster.id, cluster.size())).collect();
    for claim in system.queues.values() {
        let Some((version, at)) = release(system, claim.cluster) else { continue };
        let (what, feature, since) = match claim.kind.known() {
            Some(QueueKind::Quorum) => ("quorum queues", "quorum-queues", Version::new(3, 8, 0)),
            Some(QueueKind::Stream) => ("streams", "streams", Version::new(3, 9, 0)),
            _ => continue,
        };
        if !rabbitmq_has(feature, version) {
            let stops = stops_hint("rabbitmq", version, since);
            sink.finding(format!("RabbitMQ {version} has no {what}"))
                .label(claim.kind.span(), format!("needs {since} or newer"))
                .label(at, "the release")
                .note("the queue has a single copy, or does not exist: the release ignores or refuses the argument")
                .help(format!("choose {since} or newer, or leave type= out{stops}"))
                .help_in_files(format!("install RabbitMQ {since} or newer, or leave `x-queue-type` out{stops}"))
                .emit();
        } else if system.form == Form::Topology
            // Of files, it is not known when the queue is declared.
            && sizes.get(&claim.cluster).is_some_and(|size| *size > 1)
            && !rabbitmq_has("definitions-wait-for-members", version)
        {
            sink.finding(format!("`{}` has only one replica", claim.name.value))
                .level(Level::Warning)
                .confidence(Confidence::Likely)
                .label(claim.kind.span(), "created by the first broker, before the others have joined")
                .label(at, "does not wait for the others; 3.9.13 and newer do")
                .note(
                    "the queue stops when its broker is down, and is lost with its disk, although its type is \
                     replicated",
                )
                .help(
                    "let clients declare it after all brokers have joined, or run `rabbitmq-queues grow NODE all` for \
                     each other broker after the first start",
                )
                .emit();
        }
    }
}
