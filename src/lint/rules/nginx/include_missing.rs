use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};

/// nginx does not start if a file is missing that it includes by its full name, or a certificate. A pattern such as `*.conf` may find nothing.
pub const RULE: Rule = Rule {
    name: "include-missing",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Fatal(Extent::File),
    from_absence: true,
    page: include_str!("../../../../docs/rules/include-missing.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for claim in context.system.nginxes.values() {
        let Some(build) = claim.build else { continue };
        for file in &claim.missing {
            let what = if file.value.ends_with('/') { "folder" } else { "file" };
            sink.finding(format!("the container has no {what} `{}`", file.value))
                .label(file.span, "nginx opens it when it starts")
                .label(build.span, "not in this image, and not mounted")
                .note("nginx refuses its configuration (open() failed) and does not start")
                .help_in_files(format!("mount the {what} into the container, or correct the path"))
                .emit();
        }
    }
}
