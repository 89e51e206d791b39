use crate::lint::brokers::release;
use crate::lint::{Category, Check, Confidence, Context, Extent, Fix, Level, Proof, Rule, Sink};
use crate::releases::rabbitmq_has;
use crate::system::PolicyClaim;
use crate::values::PolicyValue;

/// Mirrors that do not get the messages of their queue, or take over without them.
pub const RULE: Rule = Rule {
    name: "mirror-unsynchronised",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/mirror-unsynchronised.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    for claim in system.policies.values() {
        let Some(mode) = claim.get("ha-mode") else { continue };
        if release(system, claim.cluster).is_none_or(|(version, _)| !rabbitmq_has("mirrored-queues", version)) {
            continue;
        }
        let is = |key: &str, word: &str| says(claim, key, word);
        if !is("ha-sync-mode", "automatic") {
            let written = claim.get("ha-sync-mode");
            let (at, text, edit) = match written {
                Some(value) => (value.span, "only by hand", "\"automatic\"".to_owned()),
                None => (mode.span, "no ha-sync-mode: only by hand", "; ha-sync-mode \"automatic\"".to_owned()),
            };
            let place = if written.is_some() { at } else { crate::source::Span { start: at.end, ..at } };
            sink.finding(format!("new mirrors of policy `{}` do not get the existing messages", claim.policy.value))
                .confidence(Confidence::Likely)
                .label(at, text)
                .note(
                    "a restarted broker has only newer messages: if the last broker with the older ones crashes, they are \
                     lost; if you stop it, the queue is down until it is back",
                )
                .help(
                    "write ha-sync-mode \"automatic\"; for many gigabytes, use a quorum queue, because a mirrored \
                     queue is blocked while it is copied",
                )
                .help_in_files(
                    "add `\"ha-sync-mode\": \"automatic\"`; for many gigabytes, use a quorum queue, because a mirrored \
                     queue is blocked while it is copied",
                )
                .fix(Some(Fix {
                    title: "copy existing messages to new mirrors".to_owned(),
                    safe: false,
                    edits: vec![(place, edit)],
                }))
                .emit();
        }
        if let Some(value) = claim.get("ha-promote-on-shutdown").filter(|_| is("ha-promote-on-shutdown", "always")) {
            sink.finding(format!("policy `{}` loses messages when a broker is stopped", claim.policy.value))
                .confidence(Confidence::Likely)
                .label(value.span, "a mirror takes over without the messages")
                .note("a planned restart of one broker after the other empties the queues that were not copied in time")
                .help("leave it out: `when-synced` is the default, and the queue waits for its broker")
                .help_in_files("leave it out: `when-synced` is the default, and the queue waits for its broker")
                .fix(Some(Fix {
                    title: "wait for the broker".to_owned(),
                    safe: false,
                    edits: vec![(value.span, "\"when-synced\"".to_owned())],
                }))
                .emit();
        }
    }
}

fn says(claim: &PolicyClaim, key: &str, word: &str) -> bool {
    claim.get(key).is_some_and(|value| matches!(&value.value, PolicyValue::Text(text) if text == word))
}
