use crate::lint::members::place;
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::releases::stops_hint;

/// A release that cannot read the files that hacc writes for it.
pub const RULE: Rule = Rule {
    name: "release-too-old",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/release-too-old.md"),
    check: Check::Claims(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for component in context.system.components.values() {
        let release = &component.release.version;
        let Some(version) = release.known() else { continue };
        let Some((oldest, lacks, so)) = component.program.info().oldest else { continue };
        if *version >= oldest {
            continue;
        }
        let program = component.program.word();
        sink.finding(format!("{program} {version} is too old for the files that hacc writes"))
            .label(place(release, component.name.span), format!("older than {oldest}"))
            .note(format!("{program} before {oldest} has no {lacks}: {so}"))
            .help(format!(
                "choose {oldest} or newer, preferably a release that is still maintained{}",
                stops_hint(program, *version, oldest)
            ))
            .emit();
    }
}
