use crate::lint::members::place;
use crate::lint::patterns::Names;
use crate::lint::{Category, Check, Confidence, Context, Extent, Fix, Level, Proof, Rule, Sink};

/// A policy for all names, also for those that RabbitMQ gives itself.
pub const RULE: Rule = Rule {
    name: "policy-catches-amq",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/policy-catches-amq.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for claim in context.system.policies.values() {
        let everything =
            claim.pattern.known().is_some_and(|pattern| Names::of(pattern) == Names::Prefix(String::new()));
        // Types of queues that no client uses for answers.
        let typed = claim.apply_to.known().is_some_and(|to| matches!(to.as_str(), "quorum_queues" | "streams"));
        if !everything || typed {
            continue;
        }
        // Limits and times to live do harm there; other keys are often intended for every queue. Queues for answers are exclusive, and
        // RabbitMQ never mirrors those.
        let hurts = |key: &str| matches!(key, "expires" | "max-length" | "max-length-bytes" | "message-ttl");
        let harmful = claim.definition.iter().any(|(key, _)| hurts(&key.value));
        let effect = if harmful { ": answers expire, or are dropped" } else { "" };
        sink.finding(format!("policy `{}` applies to `amq.` names as well", claim.policy.value))
            .confidence(if harmful { Confidence::Likely } else { Confidence::Possible })
            .label(place(&claim.pattern, claim.policy.span), "every name")
            .note(format!(
                "it also applies to queues that RabbitMQ names for its clients (`amq.gen-…`, for answers){effect}; a queue \
                 has only one policy, so another one applies to them only with a higher priority"
            ))
            .help(r##"write pattern=#"^(?!amq\.)"#"##)
            .help_in_files("write the pattern `^(?!amq\\.)`")
            .fix(claim.pattern.is_written().then(|| Fix {
                title: "leave out names that begin with `amq.`".to_owned(),
                safe: false,
                edits: vec![(claim.pattern.span(), r##"#"^(?!amq\.)"#"##.to_owned())],
            }))
            .emit();
    }
}
