use crate::lint::brokers::release;
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::releases::rabbitmq_has;

/// A script starts a broker although it did not join its cluster.
pub const RULE: Rule = Rule {
    name: "join-goes-on",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/join-goes-on.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    for claim in system.joins.values() {
        let Some(start) = claim.starts_alone else { continue };
        // `ram-node-removed` reports an option with which the broker never joins.
        let removed = claim.ram.is_some()
            && release(system, claim.cluster).is_some_and(|(version, _)| !rabbitmq_has("ram-nodes", version));
        if removed {
            continue;
        }
        sink.finding(format!("the script starts the broker even if it cannot join `{}`", claim.to.name.value))
            .confidence(Confidence::Likely)
            .label(claim.span, "fails while the other broker does not answer")
            .label(start, "runs in any case")
            .note(if claim.resets {
                "the broker, which `reset` has emptied, then runs alone: clients that connect to it find no queues, users \
                 or policies"
            } else {
                "the broker then runs alone, and clients that connect to it find other queues than on the rest of the \
                 cluster"
            })
            .help_in_files("write `set -e` at the beginning of the script, or `&&` between the commands")
            .emit();
    }
}
