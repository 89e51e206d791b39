use super::effects::{Line, lines};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::line::docker::DockerEffect;

/// The source of a mount does not exist, and no setup creates it.
pub const RULE: Rule = Rule {
    name: "mounted-file-missing",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Fatal(Extent::File),
    from_absence: true,
    page: include_str!("../../../../docs/rules/mounted-file-missing.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for Line { name, effect, at, .. } in lines(context) {
        let DockerEffect::SourceMissing { path, meant, is_needed, has_evidence } = effect else { continue };
        let help = meant.as_ref().map(|meant| format!("did you mean `{meant}`?"));
        sink.finding(format!("`{name}` mounts a path that does not exist: `{path}`"))
            .level(if *is_needed && *has_evidence { Level::Error } else { Level::Warning })
            .confidence(if *has_evidence { Confidence::Likely } else { Confidence::Possible })
            .label(at, "not found")
            .note(
                "Docker creates an empty folder in its place. The container then does not start, or its program \
                 cannot read its configuration",
            )
            .help_in_files(help.unwrap_or_else(|| "write the name that the file has, or add the file".to_owned()))
            .emit();
    }
}
