use crate::lint::brokers::release;
use crate::lint::policies::{Plain, nested, plain};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::releases::{Key, rabbitmq_policy_keys};

/// A policy replaces a wider one, but lacks its keys.
pub const RULE: Rule = Rule {
    name: "policies-not-merged",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/policies-not-merged.md"),
    check: Check::Both(check),
};

/// Keys that protect messages, and what happens without. Few leave them out for some queues on purpose: for the others, such as
/// limits, a narrower policy is the usual way to make an exception.
const PROTECTS: [(&str, &str); 3] = [
    ("ha-mode", "these queues have one copy: they are down with their broker, and lost with its disk"),
    ("dead-letter-exchange", "messages that these queues reject or drop are lost instead of being dead-lettered"),
    ("alternate-exchange", "messages that these exchanges cannot route are lost"),
];

/// Keys that are exceptions as often as they are forgotten.
const LIMITS: [&str; 8] = [
    "delivery-limit",
    "expires",
    "federation-upstream",
    "federation-upstream-set",
    "max-age",
    "max-length",
    "max-length-bytes",
    "message-ttl",
];

fn check(context: &Context<'_>, sink: &mut Sink) {
    for policies in plain(context.system) {
        for inner in nested(&policies) {
            let mut outers: Vec<&Plain<'_>> = Vec::new();
            for (kind, outer) in &inner.around {
                // `policy-shadowed` reports one with the same or a higher priority.
                let Some(outer) = outer.filter(|outer| outer.priority < inner.policy.priority) else { continue };
                let Some((version, _)) = release(context.system, outer.claim.cluster) else { continue };
                let heeded = |name: &str| match rabbitmq_policy_keys().ask(name, version) {
                    Key::Taken(taken) => taken.heeded_by.is_none_or(|heeded_by| heeded_by.meets(*kind)),
                    Key::Refused(..) | Key::Unknown { .. } => false,
                };
                let lost = |name: &str| {
                    outer.claim.get(name).is_some() && inner.policy.claim.get(name).is_none() && heeded(name)
                };
                if outers.iter().any(|seen| std::ptr::eq(*seen, outer)) {
                    continue;
                }
                let protects: Vec<_> = PROTECTS.into_iter().filter(|(name, _)| lost(name)).collect();
                let limits: Vec<_> = LIMITS.into_iter().filter(|name| lost(name)).collect();
                if protects.is_empty() && limits.is_empty() {
                    continue;
                }
                outers.push(outer);
                report(inner.policy, outer, &protects, &limits, sink);
            }
        }
    }
}

fn report(inner: &Plain<'_>, outer: &Plain<'_>, protects: &[(&str, &str)], limits: &[&str], sink: &mut Sink) {
    let (name, other) = (inner.name(), outer.name());
    let keys = protects.iter().map(|(name, _)| name).chain(limits);
    let listed = keys.clone().map(|name| format!("`{name}`")).collect::<Vec<_>>().join(", ");
    let mut draft = sink
        .finding(format!("policy `{name}` replaces `{other}`, and lacks its {listed}"))
        .confidence(if protects.is_empty() { Confidence::Possible } else { Confidence::Likely })
        .label(inner.at(), format!("only `{name}` applies here: its priority is {}", inner.priority));
    for key in keys {
        if let Some(at) = outer.claim.place_of(key) {
            draft = draft.label(at, format!("does not apply to the names of `{name}`"));
        }
    }
    let effect = protects.first().map_or("these names are exempt from it", |(_, effect)| effect);
    draft
        .note(format!(
            "{effect}; RabbitMQ applies one policy to a queue, that with the highest priority, and merges none"
        ))
        .help(format!("write {listed} in `{name}` as well; if the exception is meant, allow this rule there"))
        .help_in_files(format!("write {listed} in `{name}` as well, if no exception is meant"))
        .emit();
}
