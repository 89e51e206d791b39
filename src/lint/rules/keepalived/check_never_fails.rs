use crate::lint::keepalived::{cause, effects};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::line::keepalived::{FalseMatch, KeepalivedEffect, Passing};

/// A check of keepalived that passes while its service is dead.
pub const RULE: Rule = Rule {
    name: "check-never-fails",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/check-never-fails.md"),
    check: Check::Files(check),
};

const EXACT: &str = "look for the exact name: `pidof NAME`";

fn check(context: &Context<'_>, sink: &mut Sink) {
    for (line, effect) in effects(context.system) {
        let KeepalivedEffect::Passes(why, impact) = effect else { continue };
        let (message, label, help) = match why {
            Passing::EveryPath => (
                "this check exits with 0 on every path",
                "the status is 0 here too",
                "end with `exit 1` when the service is dead",
            ),
            Passing::Finds(FalseMatch::Grep) => {
                ("this check finds its own `grep`", "`ps` lists this command too", EXACT)
            }
            Passing::Finds(FalseMatch::Script) => {
                ("this check finds its own script", "the name of the script matches too", EXACT)
            }
            Passing::Finds(FalseMatch::Header) => {
                ("this check counts the header of `ps`", "prints at least one line", EXACT)
            }
            Passing::HttpErrors => (
                "this check passes on an HTTP error such as 503",
                "exits with 0 for every HTTP status",
                "write `curl -f`",
            ),
        };
        sink.finding(message)
            .impact(*impact)
            .label(line.at, "the check")
            .label(cause(line), label)
            .note("the VIP stays on a member whose service has failed: keepalived reads only the exit status")
            .help_in_files(help)
            .emit();
    }
}
