use crate::lint::keepalived::{ALWAYS_FAILS, cause, effects};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::line::keepalived::{Failing, KeepalivedEffect};

/// A check of keepalived that fails while its service works.
pub const RULE: Rule = Rule {
    name: "check-always-fails",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/check-always-fails.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for (line, effect) in effects(context.system) {
        let KeepalivedEffect::Fails(why, impact) = effect else { continue };
        let (message, label, help) = match why {
            Failing::EveryPath => (
                "this check fails on every path",
                "also when the service works",
                "end with `exit 0` when the service works".to_owned(),
            ),
            Failing::Inverted => (
                "this check passes only while the service is down",
                "fails when the service works",
                "exit with 0 when the service works, and with 1 when it does not".to_owned(),
            ),
            Failing::Reversed => (
                "with `reverse`, a working service counts as failed",
                "passes while the service works",
                "remove `reverse`".to_owned(),
            ),
            Failing::Timeout => (
                "this check always sleeps until its timeout",
                "keepalived ends the script here",
                "remove the `sleep`, or raise `timeout` and `interval`".to_owned(),
            ),
            Failing::Misspelt(meant) => {
                ("this check looks for a misspelt name", "finds nothing", format!("write `{meant}`"))
            }
        };
        sink.finding(message)
            .impact(*impact)
            .label(line.at, "the check")
            .label(cause(line), label)
            .note(ALWAYS_FAILS)
            .help_in_files(help)
            .emit();
    }
}
