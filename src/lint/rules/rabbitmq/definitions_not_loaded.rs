use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};

/// A broker has definitions that it does not load, or loads a file that it does not have.
pub const RULE: Rule = Rule {
    name: "definitions-not-loaded",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Fatal(Extent::Section),
    from_absence: true,
    page: include_str!("../../../../docs/rules/definitions-not-loaded.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    for claim in system.loads.values() {
        let name = &system.units[claim.unit].name.value;
        match (&claim.path, &claim.file) {
            (None, Some(file)) => sink
                .finding(format!("`{name}` does not load its definitions"))
                .level(Level::Warning)
                .confidence(Confidence::Likely)
                .label(file.span, format!("`{}`: no setting names this file", file.value))
                .note("the broker starts without the users, queues and policies of the file, and reports nothing")
                .help_in_files(format!("write `load_definitions = {}` in rabbitmq.conf", file.value))
                .emit(),
            (Some(path), file) if file.as_ref().is_none_or(|file| !is_below(&file.value, &path.value)) => {
                let draft = sink
                    .finding(format!("`{name}` loads definitions from a file that it does not have"))
                    .label(path.span, "no such file in the container");
                let draft = match file {
                    Some(file) => draft.label(file.span, format!("the definitions are in `{}`", file.value)),
                    None => draft,
                };
                draft
                    .note("the broker does not boot: it stops when it cannot read the file")
                    .help_in_files(match file {
                        Some(file) => format!("write {}", file.value),
                        None => "mount the file there, or leave the line out".to_owned(),
                    })
                    .emit();
            }
            _ => {}
        }
    }
}

/// Whether a file is this one, or in this folder.
fn is_below(file: &str, path: &str) -> bool {
    camino::Utf8Path::new(file).starts_with(path)
}
