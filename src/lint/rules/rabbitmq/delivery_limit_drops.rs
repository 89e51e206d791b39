use std::collections::BTreeSet;

use crate::lint::brokers::release;
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::releases::rabbitmq_has;

/// Messages that RabbitMQ drops after some deliveries.
pub const RULE: Rule = Rule {
    name: "delivery-limit-drops",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/delivery-limit-drops.md"),
    check: Check::Both(check),
};

const DROPPED: &str = "RabbitMQ silently drops a message that makes its consumers crash, and also one whose consumers \
                       were restarted too often";

const POLICY: &str = "write a policy for quorum_queues with dead-letter-exchange, or with delivery-limit -1 if no \
                      message may be lost";

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let mut thought_of = BTreeSet::new();
    for claim in system.policies.values() {
        let limit = claim.get("delivery-limit");
        if limit.is_some() || claim.get("dead-letter-exchange").is_some() {
            thought_of.insert(claim.cluster);
        }
        let Some(limit) = limit.filter(|_| claim.get("dead-letter-exchange").is_none()) else { continue };
        // -1: never, from 4.0 on.
        if limit.value.whole().is_none_or(|limit| limit < 0) {
            continue;
        }
        sink.finding(format!("policy `{}` drops messages", claim.policy.value))
            .confidence(Confidence::Likely)
            .label(limit.span, "after this many deliveries, without a dead-letter-exchange")
            .note(DROPPED)
            .help("add dead-letter-exchange \"NAME\", and a queue behind it that you monitor")
            .help_in_files("add `\"dead-letter-exchange\": \"NAME\"`, and a queue behind it that you monitor")
            .emit();
    }
    for (id, component) in system.components.iter() {
        if component.program != crate::system::Program::Rabbitmq
            || component.defaults.lifts_delivery_limit
            || thought_of.contains(&id)
        {
            continue;
        }
        let Some((version, at)) =
            release(system, id).filter(|(version, _)| rabbitmq_has("default-delivery-limit", *version))
        else {
            continue;
        };
        sink.finding(format!("quorum queues of `{}` drop messages after 20 deliveries", component.name.value))
            .level(Level::Advice)
            .confidence(Confidence::Possible)
            .label(at, format!("the default of RabbitMQ {version}"))
            .note(DROPPED)
            .help(POLICY)
            .help_in_files(POLICY)
            .emit();
    }
}
