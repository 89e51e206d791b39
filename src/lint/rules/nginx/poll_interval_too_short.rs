use std::collections::BTreeSet;

use crate::lint::members::place;
use crate::lint::{Category, Check, Context, Extent, Fix, Level, Proof, Rule, Sink};
use crate::schema;
use crate::values::Follow;

/// The pause after each answer of Consul limits the load while all answers are errors.
pub const RULE: Rule = Rule {
    name: "poll-interval-too-short",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/poll-interval-too-short.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let mut seen = BTreeSet::new();
    // A choice: the module's own documentation has 500 ms in its examples and 5 s as default.
    let range = schema::range("nginx/http", "interval");
    for claim in context.system.follows.values().filter(|claim| claim.method.known() == Some(&Follow::Upsync)) {
        let at = place(&claim.interval, claim.span);
        let Some(ms) = claim.interval.known().copied().filter(|ms| !range.contains(*ms)) else { continue };
        if !seen.insert(at) {
            continue;
        }
        let help = "leave interval= out (500ms): nginx learns of a change at once anyway, because Consul holds the \
                    request until then";
        let in_files = "write `upsync_interval=500ms`: nginx learns of a change at once anyway, because Consul holds the \
                        request until then";
        let fix = claim.interval.is_written().then(|| Fix {
            title: "pause for 500ms".to_owned(),
            safe: true,
            edits: vec![(at, "500ms".to_owned())],
        });
        if ms == 0 {
            sink.finding("upsync ignores an interval of 0")
                .level(Level::Error)
                .label(at, "its default applies: 5s")
                .note("after an error or a change, nginx gets no further changes for 5s")
                .help(help)
                .help_in_files(in_files)
                .fix_in_files(fix)
                .emit();
        } else {
            sink.finding(format!("upsync repeats a failed request to Consul after only {ms}ms"))
                .label(at, range.to_string())
                .note(
                    "only this pause limits the load on Consul and the lines in the error log: while no instance is \
                     registered, or Consul has no leader, every request of every nginx worker fails immediately",
                )
                .help(help)
                .help_in_files(in_files)
                .fix_in_files(fix)
                .emit();
        }
    }
}
