use crate::lint::keepalived::{cause, effects};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::line::keepalived::KeepalivedEffect;

/// A notify script that looks for the state where keepalived does not pass it (seen with 2.1.5 to 2.3.3).
pub const RULE: Rule = Rule {
    name: "notify-state-unread",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/notify-state-unread.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for (line, _) in effects(context.system).filter(|(_, effect)| **effect == KeepalivedEffect::StateUnread) {
        sink.finding("this notify script never recognises the state")
            .label(line.at, "started here")
            .label(cause(line), "never matches")
            .note("the commands for the states never run: only `notify` adds arguments, and the state is the third")
            .help_in_files("with `notify`, compare `$3` with `MASTER`; with `notify_master`, pass the state yourself")
            .emit();
    }
}
