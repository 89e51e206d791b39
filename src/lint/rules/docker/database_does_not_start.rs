use super::effects::{Line, lines};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::line::docker::{DockerEffect, StartCondition};

/// The official image of a database refuses its first start.
pub const RULE: Rule = Rule {
    name: "database-does-not-start",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Fatal(Extent::Section),
    from_absence: true,
    page: include_str!("../../../../docs/rules/database-does-not-start.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for Line { name, effect, at, other, .. } in lines(context) {
        let DockerEffect::ConditionUnmet { condition, is_certain } = effect else { continue };
        let (cause, help) = match condition {
            StartCondition::Variable(missing) => (format!("`{missing}` is not set"), "set it in `environment`"),
            StartCondition::UserIsRoot => ("`MYSQL_USER` is `root`".to_owned(), "remove it: root exists already"),
            StartCondition::OldDataFolder => (
                "PostgreSQL 18 has another data folder".to_owned(),
                "mount a new volume at `/var/lib/postgresql`; for existing data, pin the release that wrote it",
            ),
        };
        sink.finding(format!("the image of `{name}` does not create its database"))
            .level(if *is_certain { Level::Error } else { Level::Warning })
            .confidence(Confidence::Likely)
            .label(at, cause)
            .label(other, "this image needs it")
            .note("with an empty data folder, the entry point of the image stops with an error")
            .help_in_files(help)
            .emit();
    }
}
