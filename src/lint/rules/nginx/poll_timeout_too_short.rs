use std::collections::BTreeSet;

use crate::lint::members::place;
use crate::lint::{Category, Check, Context, Extent, Fix, Level, Proof, Rule, Sink};
use crate::system::{Form, POLL_GIVE_UP};
use crate::values::Follow;

/// Consul holds a request until something changes: with a shorter time-out, every request fails.
pub const RULE: Rule = Rule {
    name: "poll-timeout-too-short",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/poll-timeout-too-short.md"),
    check: Check::Both(check),
};

/// Seconds after which Consul answers without a change: 5 minutes, and up to a sixteenth more
/// (<https://developer.hashicorp.com/consul/api-docs/features/blocking>). The nginx that hacc configures asks for an earlier answer.
const HOLD: u64 = 319;

fn check(context: &Context<'_>, sink: &mut Sink) {
    if context.system.form == Form::Files {
        return in_files(context, sink);
    }
    let mut seen = BTreeSet::new();
    for claim in context.system.follows.values().filter(|claim| claim.method.known() == Some(&Follow::Upsync)) {
        let at = place(&claim.wait, claim.span);
        if claim.wait.known().is_some_and(|ms| *ms <= POLL_GIVE_UP * 1000) && seen.insert(at) {
            sink.finding("upsync times out before Consul answers")
                .label(at, format!("more than {POLL_GIVE_UP}s"))
                .note(format!(
                    "without changes in Consul, every request ends in the error log (timed out reading upsync_server), \
                     and nginx never tries another server: Consul answers after up to 22s, and nginx waits \
                     {POLL_GIVE_UP}s for it"
                ))
                .help("leave wait= out: the default is 6 minutes, as in the module")
                .emit();
        }
    }
}

fn in_files(context: &Context<'_>, sink: &mut Sink) {
    let mut seen = BTreeSet::new();
    for claim in context.system.follows.values().filter(|claim| claim.method.known() == Some(&Follow::Upsync)) {
        let at = claim.wait.span();
        if !claim.wait.is_written() || claim.wait.known().is_none_or(|ms| *ms > HOLD * 1000) || !seen.insert(at) {
            continue;
        }
        sink.finding("upsync times out before Consul answers")
            .level(Level::Warning)
            .label(at, "Consul answers after up to 5 minutes and 19 seconds")
            .note(
                "without changes in Consul, every request ends in the error log (timed out reading upsync_server), where \
                 it hides real failures",
            )
            .help_in_files("write `upsync_timeout=6m`, the module's default")
            .fix_in_files(Some(Fix {
                title: "wait for 6 minutes".to_owned(),
                safe: true,
                edits: vec![(at, "6m".to_owned())],
            }))
            .emit();
    }
}
