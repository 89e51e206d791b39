use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::Happens;

/// A file that its program refuses.
pub const RULE: Rule = Rule {
    name: "file-refused",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Fatal(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/file-refused.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for problem in context.system.problems.iter().filter(|problem| problem.refused) {
        let text = &problem.text;
        let labels = text.labels.iter().map(|label| (label.span, label.text.clone()));
        let (level, confidence) = match problem.happens {
            Happens::Yes => (Level::Error, Confidence::Certain),
            Happens::Unknown => (Level::Warning, Confidence::Likely),
            Happens::Later => (Level::Warning, Confidence::Possible),
        };
        sink.finding(text.message.clone())
            .level(level)
            .confidence(confidence)
            .labels(labels)
            .note(text.note.clone().unwrap_or_default())
            .help_in_files(text.help.clone().unwrap_or_default())
            .emit();
    }
}
