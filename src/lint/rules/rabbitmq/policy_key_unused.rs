use crate::lint::brokers::release;
use crate::lint::members::place;
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::releases::{Key, Kinds, rabbitmq_has, rabbitmq_policy_keys};

/// A key of a policy that has no effect on what the policy applies to. The broker accepts it (measured with 4.0.5 and
/// 4.3.6).
pub const RULE: Rule = Rule {
    name: "policy-key-unused",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/policy-key-unused.md"),
    check: Check::Both(check),
};

/// Keys that a release accepts, but ignores: the key, the feature (of `stdlib/releases/rabbitmq.tsv`), and why.
const PAST: [(&str, &str, &str); 3] = [
    ("max-in-memory-bytes", "in-memory-limits", "quorum queues keep messages on disk anyway"),
    ("max-in-memory-length", "in-memory-limits", "quorum queues keep messages on disk anyway"),
    ("queue-mode", "queue-mode", "classic queues keep messages on disk anyway"),
];

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    for claim in system.policies.values() {
        let Some(apply_to) = claim.apply_to.known() else { continue };
        let Some((version, at)) = release(system, claim.cluster) else { continue };
        let kinds = Kinds::of_policy(apply_to);
        // Another rule reports an invalid apply-to.
        if kinds == Kinds::default() {
            continue;
        }
        for (key, _) in &claim.definition {
            let name = key.value.as_str();
            let heeded_by = match rabbitmq_policy_keys().ask(name, version) {
                Key::Taken(taken) => taken.heeded_by,
                Key::Refused(..) | Key::Unknown { .. } => None,
            };
            if let Some(heeded_by) = heeded_by.filter(|heeded_by| !heeded_by.meets(kinds)) {
                sink.finding(format!("`{name}` has no effect on {}", kinds.in_words()))
                    .label(key.span, format!("works for {}", heeded_by.in_words()))
                    .label(place(&claim.apply_to, claim.policy.span), "what the policy applies to")
                    .note("the broker accepts the policy and shows it at each queue, but ignores this key")
                    .help("leave the key out, or write it in a policy with another apply-to=")
                    .help_in_files("leave the key out, or write it in a policy with another `apply-to`")
                    .emit();
            } else if let Some((_, _, why)) =
                PAST.iter().find(|(known, feature, _)| *known == name && !rabbitmq_has(feature, version))
            {
                sink.finding(format!("`{name}` has no effect in RabbitMQ {version}"))
                    .level(Level::Advice)
                    .label(key.span, "accepted, but ignored")
                    .label(at, "the release")
                    .note(*why)
                    .help("leave it out")
                    .help_in_files("leave it out")
                    .emit();
            }
        }
    }
}
