use super::effects::{Line, lines};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::line::docker::DockerEffect;

/// A container does not get the configuration of its program.
pub const RULE: Rule = Rule {
    name: "configuration-not-mounted",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Fatal(Extent::Section),
    from_absence: true,
    page: include_str!("../../../../docs/rules/configuration-not-mounted.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for Line { name, effect, at, other, .. } in lines(context) {
        let finding = match effect {
            DockerEffect::ConfigurationAbsent { path, found, has_evidence } => {
                let label = found.as_ref().map(|found| format!("its configuration is at `{found}`"));
                sink.finding(format!("`{name}` starts with `{path}`, which its container does not have"))
                    .level(if *has_evidence { Level::Error } else { Level::Warning })
                    .confidence(if *has_evidence { Confidence::Certain } else { Confidence::Possible })
                    .label(at, label.unwrap_or_else(|| "no mount or `COPY` provides it".to_owned()))
                    .label(other, "put there by this line")
                    .note("the program cannot open its configuration, and the container ends")
                    .help_in_files(format!("put the configuration at `{path}`, or name its path in `command`"))
            }
            DockerEffect::MountReplaced => sink
                .finding(format!("`{name}` loses a mount of its anchor"))
                .level(Level::Warning)
                .confidence(Confidence::Likely)
                .label(at, "replaces the whole list")
                .label(other, "not mounted")
                .note("the container starts without this file: `<<` merges keys, and does not join lists")
                .help_in_files("repeat the mount in this list, or use `extends`, which joins the lists"),
            DockerEffect::NoConfiguration { folder } => sink
                .finding(format!("`{name}` gets no configuration"))
                .level(Level::Warning)
                .confidence(Confidence::Likely)
                .label(at, format!("has nothing in `{folder}`"))
                .label(other, "it does not get this one")
                .note("the program runs with the defaults of its image")
                .help_in_files(format!("mount the configuration into `{folder}`")),
            _ => continue,
        };
        finding.emit();
    }
}
