use crate::lint::keepalived::{cause, effects};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::line::keepalived::{KeepalivedEffect, NotRun};

/// A command that keepalived does not run as it is written (seen with 2.2.7).
pub const RULE: Rule = Rule {
    name: "script-not-run",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/script-not-run.md"),
    check: Check::Files(check),
};

const DISABLED: &str = "keepalived turns the script off; without its check, the VIP stays on a dead service";

fn check(context: &Context<'_>, sink: &mut Sink) {
    for (line, effect) in effects(context.system) {
        let KeepalivedEffect::NotRun(why, impact) = effect else { continue };
        let (message, note, help) = match why {
            NotRun::Shebang => (
                "this script does not begin with `#!` and the path of a shell",
                "most builds of keepalived cannot start it, and count such a check as passed",
                "write `#!/bin/sh` or `#!/bin/bash` in its first line",
            ),
            NotRun::CarriageReturns => (
                "the lines of this script end with CR LF",
                "keepalived cannot start it, and counts such a check as passed",
                "convert it: `sed -i 's/\\r$//' FILE`",
            ),
            NotRun::Mode => ("this script is not executable", DISABLED, "run `chmod +x` on the file"),
            NotRun::User => {
                ("the user of the scripts is almost `root`", DISABLED, "write `root`, or a user that exists")
            }
            NotRun::ShellSyntax => (
                "this command needs a shell, but keepalived starts none",
                "keepalived 2.0 or newer passes `|`, `&&` and `>` to the first program as arguments",
                "write one program with its arguments, or put the command into a script",
            ),
            NotRun::Unquoted => (
                "the arguments of this command are outside of its quotes",
                "keepalived runs a check without them; in a notify line, it takes them for a user and a group",
                "write the program and its arguments in one pair of double quotes",
            ),
            NotRun::Interrupted => (
                "the timeout can end this check before it stops keepalived",
                "only the weight applies, so the VIP can stay: the script waits until its timeout",
                "raise `timeout` and `interval` above the time of a `sleep`; give `curl` a limit with `-m`",
            ),
        };
        sink.finding(message)
            .impact(*impact)
            .label(line.at, "here")
            .label(cause(line), "in the script")
            .note(note)
            .help_in_files(help)
            .emit();
    }
}
