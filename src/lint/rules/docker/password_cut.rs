use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};

/// Compose replaces `$word` in a password with a variable that does not exist, and only warns.
pub const RULE: Rule = Rule {
    name: "password-cut",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/password-cut.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    for service in system.services.values() {
        let unit = &system.units[service.unit].name.value;
        for (name, _) in &service.cut {
            sink.finding(format!("`{unit}` gets only a part of `{}`", name.value))
                .confidence(Confidence::Likely)
                .label(name.span, "Compose takes the `$` and the letters after it for a variable")
                .note(
                    "no variable has this name, so Compose leaves that part out, and only warns. The container has \
                     another password than its clients",
                )
                .help_in_files("write `$$` for each `$` of the password")
                .emit();
        }
    }
}
