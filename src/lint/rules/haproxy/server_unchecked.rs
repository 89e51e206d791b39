use crate::lint::members::few;
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::Effect;

/// HAProxy checks only servers that have `check`.
pub const RULE: Rule = Rule {
    name: "server-unchecked",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/server-unchecked.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for line in context.system.lines.values() {
        let Effect::Unchecked { some, meant } = line.effect else { continue };
        let message = if some {
            "HAProxy checks other servers, but not this one"
        } else {
            "HAProxy checks none of these servers"
        };
        let other = match (some, meant) {
            (true, _) => "this one is checked",
            (false, true) => "has no effect without `check`",
            (false, false) => "not checked either",
        };
        sink.finding(message)
            .confidence(Confidence::Likely)
            .label(line.at, "without `check`")
            .labels(few(line.others.iter().map(|span| (*span, other.to_owned()))))
            .note("HAProxy never marks such a server as down: while it is dead, it still gets its share of the clients")
            .help_in_files("write `check` at each `server`, or once in `default-server`")
            .emit();
    }
}
