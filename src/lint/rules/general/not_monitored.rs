use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};

/// `monitoring` writes no alert for a part of the cluster.
pub const RULE: Rule = Rule {
    name: "not-monitored",
    level: Level::Advice,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/not-monitored.md"),
    check: Check::Claims(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let Some(monitored) = context.derived.monitored.as_ref().filter(|_| context.is_complete()) else { return };
    for gap in &monitored.gaps {
        let name = &context.system.components[gap.component].name;
        sink.finding(format!("no alert covers {} of `{}`", gap.what, name.value))
            .label(name.span, "not monitored")
            .note(format!("a failure can go unnoticed: {}", gap.why))
            .help(gap.help)
            .emit();
    }
}
