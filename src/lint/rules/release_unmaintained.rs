use crate::lint::members::place;
use crate::lint::{Check, Confidence, Context, Level, Rule, Sink};
use crate::releases::{series_as_of, series_ended};

/// A series that gets no more fixes, by the table in `stdlib/releases/series.tsv` (its date decides, not the clock).
pub const RULE: Rule = Rule {
    name: "release-unmaintained",
    level: Level::Advice,
    page: include_str!("../../../docs/rules/release-unmaintained.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for component in context.system.components.values() {
        // A distribution fixes the releases of its packages itself.
        if component.units.iter().all(|unit| context.system.is_packaged(*unit)) {
            continue;
        }
        let release = &component.release.version;
        let Some(version) = release.known() else { continue };
        let Some(ended) = series_ended(component.program.word(), *version) else { continue };
        let program = component.program.word();
        let help = if component.units.iter().any(|unit| context.system.is_packaged(*unit)) {
            "its containers have the release of the distribution, without its fixes: run all nodes in the same way"
        } else {
            "plan the upgrade: write the new version here, and hacc reports what has to change with it"
        };
        sink.finding(format!("{program} {}.{} gets no more fixes", version.major, version.minor))
            .label(place(release, component.name.span), format!("until {ended}"))
            .confidence(Confidence::Possible)
            .note(format!(
                "vulnerabilities that are found later are not fixed (as known on {}; paid support may last longer)",
                series_as_of(program)
            ))
            .help(help)
            .help_in_files("plan the upgrade to a series that is maintained")
            .emit();
    }
}
