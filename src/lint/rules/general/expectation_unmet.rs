use crate::lint::{Category, Check, Context, Level, Proof, Rule, Sink};
use crate::prove::{Defect, Inputs, missed};

/// An `expect` that the cluster does not meet.
pub const RULE: Rule = Rule {
    name: "expectation-unmet",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Harmless,
    from_absence: false,
    page: include_str!("../../../../docs/rules/expectation-unmet.md"),
    check: Check::Proof(check),
};

fn check(context: &Context<'_>, defects: &[Defect<'_>], sink: &mut Sink) {
    if !context.is_complete() {
        return;
    }
    for missed in missed(context.system, context.derived, defects, Inputs::default()) {
        let told = missed.told();
        let mut draft =
            sink.finding(told.message).level(if missed.is_unknown() { Level::Warning } else { Level::Error });
        for label in told.labels {
            draft = draft.label(label.span, label.text);
        }
        draft.note(told.note.unwrap_or_default()).help(told.help.unwrap_or_default()).emit();
    }
}
