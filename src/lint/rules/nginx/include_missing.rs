use crate::lint::{Check, Context, Level, Rule, Sink};

/// nginx does not start if a file is missing that it includes by its full name. A pattern such as `*.conf` may find nothing.
pub const RULE: Rule = Rule {
    name: "include-missing",
    level: Level::Error,
    page: include_str!("../../../../docs/rules/include-missing.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for claim in context.system.nginxes.values() {
        let Some(build) = claim.build else { continue };
        for file in &claim.missing {
            sink.finding(format!("the container has no file `{}`", file.value))
                .label(file.span, "included here")
                .label(build.span, "not in this image, and not mounted")
                .note("nginx refuses its configuration (open() failed) and does not start")
                .help_in_files("mount the file into the container, or remove the line")
                .emit();
        }
    }
}
