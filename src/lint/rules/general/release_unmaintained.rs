use crate::lint::databases::databases;
use crate::lint::members::place;
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::releases::{Series, first_maintained, series_as_of, series_of, stops_hint};
use crate::source::Span;

/// A series that gets no more fixes, by the table in `stdlib/releases/series.tsv` (its date decides, not the clock).
pub const RULE: Rule = Rule {
    name: "release-unmaintained",
    level: Level::Advice,
    category: Category::Hygiene,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/release-unmaintained.md"),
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
        let program = component.program.word();
        let series = series_of(program, &[version.major, version.minor]);
        let Some(series) = series.filter(|series| series.ended.is_some()) else { continue };
        let help = if component.units.iter().any(|unit| context.system.is_packaged(*unit)) {
            "its containers have the release of the distribution, without its fixes: run all nodes in the same way"
                .to_owned()
        } else if let Some(next) = first_maintained(program, *version) {
            format!("plan the upgrade to {next}{}", stops_hint(program, *version, next))
        } else {
            "plan the upgrade to a series that is maintained".to_owned()
        };
        report(sink, program, series, place(release, component.name.span), &help);
    }
    for database in databases(context.system) {
        let help =
            "upgrade by the steps of the program's manual, and skip none: a later series may refuse the old data";
        report(sink, database.program, database.series, database.at, help);
    }
}

/// Reports a series if it has ended.
fn report(sink: &mut Sink, program: &str, series: &Series, at: Span, help: &str) {
    let Some(ended) = series.ended else { return };
    sink.finding(format!("{program} {} gets no more fixes", series.name))
        .label(at, format!("until {ended}"))
        .confidence(Confidence::Possible)
        .note(format!(
            "vulnerabilities that are found later are not fixed (as known on {}; paid support may last longer)",
            series_as_of(program)
        ))
        .help(help.to_owned())
        .help_in_files(help.to_owned())
        .emit();
}
