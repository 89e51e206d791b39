use super::effects::{Line, lines};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::line::docker::{DockerEffect, Obstacle};

/// The start or the health check of a container names a program that cannot run there.
pub const RULE: Rule = Rule {
    name: "command-cannot-run",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Fatal(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/command-cannot-run.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for Line { name, effect, at, other, .. } in lines(context) {
        let DockerEffect::CannotRun { program, obstacle, in_check, is_fatal } = effect else { continue };
        let (label, help) = match obstacle {
            Obstacle::NoFile => ("no mount or `COPY` provides it", "correct the path, or mount the file there"),
            Obstacle::NotInstalled => ("not in the image", "use a program that the image has, or install it"),
            Obstacle::NotExecutable => ("not executable", "run `chmod +x` on the file, and commit its mode"),
            Obstacle::NoBash => ("its first line names bash", "write the script for `#!/bin/sh`, or install bash"),
            Obstacle::OneWord => ("Docker takes all of it for one name", "write each word as an item of the list"),
        };
        let (what, note) = if *in_check {
            ("the health check", "the container never becomes healthy, and services that wait for that do not start")
        } else {
            ("the start command", "this step fails; if it is the main command, the container ends")
        };
        sink.finding(format!("{what} of `{name}` cannot run `{program}`"))
            .level(if *is_fatal { Level::Error } else { Level::Warning })
            .confidence(Confidence::Likely)
            .label(at, label)
            .label(other, if *obstacle == Obstacle::NotExecutable { "keeps the mode of the file" } else { "the image" })
            .note(note)
            .help_in_files(help)
            .emit();
    }
}
