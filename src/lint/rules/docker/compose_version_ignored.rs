use std::collections::BTreeSet;

use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};

/// Docker Compose 2 ignores `version`, and warns at every command.
pub const RULE: Rule = Rule {
    name: "compose-version-ignored",
    level: Level::Advice,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/compose-version-ignored.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let mut seen = BTreeSet::new();
    for at in context.system.services.values().filter_map(|service| service.version).filter(|at| seen.insert(*at)) {
        sink.finding("Docker Compose ignores `version`")
            // docker-compose 1.x needs it.
            .confidence(Confidence::Possible)
            .label(at, "obsolete since Docker Compose 2")
            .note("Docker Compose warns about it at every command, and other warnings are easily missed")
            .help_in_files("remove the line, unless you use docker-compose 1.x")
            .emit();
    }
}
