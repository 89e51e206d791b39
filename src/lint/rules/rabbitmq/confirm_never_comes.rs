use crate::lint::brokers::release;
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::releases::rabbitmq_has;

/// A release whose channels send their first message to the previous leader of a quorum queue, once
/// (`rabbit_fifo_client` of RabbitMQ 3.8.9; seen when a broker's network was cut). Whether clients have quorum queues
/// is not known here.
pub const RULE: Rule = Rule {
    name: "confirm-never-comes",
    level: Level::Advice,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/confirm-never-comes.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for cluster in context.broker_clusters() {
        let Some((version, at)) = release(context.system, cluster.id) else { continue };
        if cluster.size() < 2
            || !rabbitmq_has("quorum-queues", version)
            || rabbitmq_has("publishers-registered", version)
        {
            continue;
        }
        sink.finding(format!("with RabbitMQ {version}, a publisher to a quorum queue may never get its confirm"))
            .label(at, "fixed in 3.8.10")
            .confidence(Confidence::Possible)
            .note(
                "a client may publish to a leader that does not respond, but is not yet declared down; it gets neither \
                 ack nor nack, and heartbeats keep the connection open",
            )
            .help("write version=\"3.8.10\" or newer, or give publishers a time-out for confirms (30 s)")
            .help_in_files("install 3.8.10 or newer, or give publishers a time-out for confirms (30 s)")
            .emit();
    }
}
