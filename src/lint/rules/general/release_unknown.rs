use crate::lint::members::place;
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::releases::{Published, published, series_as_of};
use crate::system::Form;

/// A release that was never published, or that is newer than hacc's table.
pub const RULE: Rule = Rule {
    name: "release-unknown",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/release-unknown.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for component in context.system.components.values() {
        // Your own image can have any version: vendors with paid support continue a series after its last public
        // release.
        let (release, word) = (&component.release, component.program.word());
        let own = match context.system.form {
            Form::Topology => release.image.is_written(),
            // The official images have no other name before theirs.
            Form::Files => {
                release.image.known().is_none_or(|image| image.contains('/')) || !release.version.is_written()
            }
        };
        let Some(version) = release.version.known().filter(|_| !own) else { continue };
        let at = place(&release.version, component.name.span);
        match published(word, *version) {
            Published::Yes => {}
            Published::Never(last) => sink
                .finding(format!("there is no {word} {version}"))
                .label(
                    at,
                    last.map_or_else(
                        || format!("there is no series {}.{}", version.major, version.minor),
                        |last| format!("the last release of this series is {last}"),
                    ),
                )
                .confidence(Confidence::Likely)
                .note("Docker finds no image with this tag (manifest unknown), and the component does not start")
                .help("write a release that is published; with your own image, set image= as well")
                .help_in_files("write a release that is published")
                .emit(),
            Published::Newer(_) if context.system.form == Form::Files => {}
            Published::Newer(newest) => sink
                .finding(format!("hacc does not know {word} {version}"))
                .level(Level::Advice)
                .label(at, format!("the newest release that hacc knows here is {newest}"))
                .note(format!(
                    "hacc checks it like {newest} and cannot tell what has changed since (its table is of {})",
                    series_as_of(word)
                ))
                .help("check that the release exists, and read its release notes; a newer hacc may know it")
                .emit(),
        }
    }
}
