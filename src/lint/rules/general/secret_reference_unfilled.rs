use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};

/// `${secret:NAME}` at a place where it is only text.
pub const RULE: Rule = Rule {
    name: "secret-reference-unfilled",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/secret-reference-unfilled.md"),
    check: Check::Claims(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for at in &context.system.unfilled_references {
        sink.finding("hacc fills in `${secret:NAME}` only in `native` texts")
            .label(*at, "the reference stays text here")
            .note("the program gets the reference itself: a login fails, or anyone can guess the password")
            .help("write secret=\"NAME\" in `env`, `set` or `send`; in a command, let a shell read such a variable")
            .emit();
    }
}
