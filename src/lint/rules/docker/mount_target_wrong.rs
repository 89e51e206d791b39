use super::effects::{Line, lines};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::line::docker::DockerEffect;

/// A file or a volume is at a path of the container where it cannot work.
pub const RULE: Rule = Rule {
    name: "mount-target-wrong",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Fatal(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/mount-target-wrong.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for Line { name, effect, at, .. } in lines(context) {
        match effect {
            DockerEffect::WrongKind { is_file } => {
                let (source, target) = if *is_file { ("file", "folder") } else { ("folder", "file") };
                sink.finding(format!("`{name}` mounts a {source} where its program needs a {target}"))
                    .label(at, format!("the path of a {target}"))
                    .note("Docker does not start the container (\"not a directory\"), or the program cannot read it")
                    .help_in_files("write the name of the file on both sides of the mount, or a folder on both")
                    .emit();
            }
            DockerEffect::TargetUnread { meant } => sink
                .finding(format!("the program of `{name}` does not use this path"))
                .level(Level::Warning)
                .confidence(Confidence::Likely)
                .label(at, "no command or configuration names it")
                .note("the program runs without what is put here, and reports no error")
                .help_in_files(format!("write `{meant}` as the path in the container"))
                .emit(),
            DockerEffect::TargetOfHost { variable } => sink
                .finding(format!("a path in `{name}` depends on `${variable}` of the host"))
                .level(Level::Warning)
                .confidence(Confidence::Likely)
                .label(at, "Compose replaces the variable before the container exists")
                .note("the program does not find what is mounted: the path depends on the shell that runs Compose")
                .help_in_files("write the path in the container without a variable")
                .emit(),
            _ => {}
        }
    }
}
