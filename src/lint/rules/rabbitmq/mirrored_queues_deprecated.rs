use crate::lint::brokers::release;
use crate::lint::deprecated::MIRRORING;
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::releases::rabbitmq_has;

/// Mirrored queues on a release in which they are deprecated.
pub const RULE: Rule = Rule {
    name: "mirrored-queues-deprecated",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/mirrored-queues-deprecated.md"),
    check: Check::Both(check),
};

const MOVE: &str = "let clients declare quorum queues (x-queue-type), move the messages of the old queues, then remove \
                    the policy and upgrade";

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let settings = context.settings();
    for claim in system.policies.values() {
        let Some(key) = claim.place_of("ha-mode") else { continue };
        let Some((version, at)) = release(system, claim.cluster) else { continue };
        // Another rule reports that they are removed or denied.
        if !rabbitmq_has("mirrored-queues-deprecated", version) || !rabbitmq_has("mirrored-queues", version) {
            continue;
        }
        if MIRRORING.denied(settings, claim.cluster, version).is_some() {
            continue;
        }
        sink.finding(format!(
            "policy `{}` mirrors queues, which is deprecated in RabbitMQ {version}",
            claim.policy.value
        ))
        .label(key, "removed in 4.0")
        .label(at, "the release")
        .note(
            "3.13 is the last series with mirrored queues; a broker of 4.0 rejects this policy in its definitions and \
             does not boot, and without the policy queues have one replica",
        )
        .help(MOVE)
        .help_in_files(MOVE)
        .emit();
    }
}
