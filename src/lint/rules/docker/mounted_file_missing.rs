use crate::lint::{Check, Confidence, Context, Level, Rule, Sink};

/// A mounted configuration that does not exist, although others are beside its place.
pub const RULE: Rule = Rule {
    name: "mounted-file-missing",
    level: Level::Error,
    page: include_str!("../../../../docs/rules/mounted-file-missing.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    for service in system.services.values() {
        let name = &system.units[service.unit].name.value;
        for path in &service.missing {
            sink.finding(format!("`{name}` mounts a file that does not exist: `{}`", path.value))
                .confidence(Confidence::Likely)
                .label(path.span, "no such file, but others are in this folder")
                .note(
                    "Docker creates an empty folder in its place. The container then does not start, or its program \
                     cannot read its configuration",
                )
                .help_in_files("write the name that the file has")
                .emit();
        }
    }
}
