use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::Effect;

/// Settings of servers in a `frontend`, and settings of ports in a `backend`: HAProxy ignores them, with a warning when it starts.
pub const RULE: Rule = Rule {
    name: "setting-in-wrong-section",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/setting-in-wrong-section.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for line in context.system.lines.values() {
        let Effect::Ignored { setting, section } = &line.effect else { continue };
        let right = if *section == "frontend" { "backend" } else { "frontend" };
        sink.finding(format!("`{setting}` has no effect in a `{section}`"))
            .label(line.at, "ignored")
            .note("HAProxy starts with its default, or with what `defaults` sets, and logs a warning; 3.2 refuses some such options")
            .help_in_files(format!("write it in the `{right}`, or in `defaults`"))
            .emit();
    }
}
