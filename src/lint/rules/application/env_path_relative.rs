use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};

/// A file of an instance needs an absolute path.
pub const RULE: Rule = Rule {
    name: "env-path-relative",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/env-path-relative.md"),
    check: Check::Claims(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for init in context.system.applications.values().filter_map(|claim| claim.init.as_ref()) {
        for (property, path) in [("env", &init.env), ("script", &init.script)] {
            if !path.is_written() || path.known().is_none_or(|path| path.starts_with('/')) {
                continue;
            }
            sink.finding(format!("{property}= is not an absolute path"))
                .label(path.span(), "does not begin with `/`")
                .note(
                    "the application starts with the values of its image; the path depends on the image's working \
                     folder, so the file is written in one place and read in another",
                )
                .help("write the path as the container sees it, such as \"/var/www/.env\"")
                .emit();
        }
    }
}
