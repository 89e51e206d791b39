use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::Happens;

/// A part of a file that its program ignores.
pub const RULE: Rule = Rule {
    name: "part-ignored",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/part-ignored.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for problem in context.system.problems.iter().filter(|problem| !problem.refused) {
        let text = &problem.text;
        let labels = text.labels.iter().map(|label| (label.span, label.text.clone()));
        sink.finding(text.message.clone())
            .level(if problem.happens == Happens::Later { Level::Advice } else { Level::Warning })
            .labels(labels)
            .note(text.note.clone().unwrap_or_default())
            .help_in_files(text.help.clone().unwrap_or_default())
            .emit();
    }
}
