use std::collections::BTreeSet;

use crate::lint::members::name_of;
use crate::lint::scripts::{commands, program};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::Form;

/// keepalived runs commands by their path; a command without one depends on the PATH with which keepalived was started.
pub const RULE: Rule = Rule {
    name: "script-relative",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/script-relative.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let mut seen = BTreeSet::new();
    for claim in context.system.vrrps.values() {
        for (command, what) in commands(claim) {
            let Some(program) = program(command).filter(|program| !program.starts_with('/')) else { continue };
            if !seen.insert(command.span()) {
                continue;
            }
            sink.finding(format!(
                "the {what} of `{}` runs `{program}` without its path",
                name_of(context.system, claim)
            ))
            // Most machines have the programs that people write there in their PATH.
            .confidence(if context.system.form == Form::Files { Confidence::Possible } else { Confidence::Certain })
            .label(command.span(), "no path")
            .help_in_files(format!("write the full path, for instance /usr/bin/{program}"))
            .note("keepalived searches its own PATH; if the program is not there, keepalived turns the check off")
            .help(format!("write the full path, for instance /usr/bin/{program}"))
            .emit();
        }
    }
}
