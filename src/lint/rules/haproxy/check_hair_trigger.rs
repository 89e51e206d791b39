use std::collections::BTreeSet;

use crate::lint::proxies::{proxies, written};
use crate::lint::{Category, Check, Confidence, Context, Extent, Fix, Level, Proof, Rule, Sink};

/// A single failure marks a server as down, and hacc writes `on-marked-down shutdown-sessions`, which ends its
/// sessions.
pub const RULE: Rule = Rule {
    name: "check-hair-trigger",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/check-hair-trigger.md"),
    check: Check::Claims(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let mut seen = BTreeSet::new();
    for proxy in proxies(context) {
        let Some(fall) = proxy.check.as_ref().map(|probe| &probe.fall).filter(|fall| fall.known() == Some(&1)) else {
            continue;
        };
        let Some(span) = written(fall).filter(|span| seen.insert(*span)) else { continue };
        sink.finding("a single failed check ends all sessions of a server")
            .label(span, "the first failure counts")
            .confidence(Confidence::Likely)
            .note(
                "one lost packet or a pause of a second is enough, and all clients of that server reconnect at the \
                 same time",
            )
            .help("write fall=2: the second check follows within a second")
            .fix(Some(Fix {
                title: "wait for a second failure".to_owned(),
                safe: false,
                edits: vec![(span, "2".to_owned())],
            }))
            .emit();
    }
}
