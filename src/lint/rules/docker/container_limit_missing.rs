use rustc_hash::FxHashSet;

use crate::lint::members::few;
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};

/// Limits that depend on the Docker host unless a service sets them.
pub const RULE: Rule = Rule {
    name: "container-limit-missing",
    level: Level::Advice,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/container-limit-missing.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let limited: FxHashSet<_> =
        system.containers.values().filter(|claim| claim.open_files.is_written()).map(|claim| claim.unit).collect();
    let services = system.services.values().filter(|service| !system.program(service.unit).is_foreign());
    let places = services.filter_map(|service| {
        let missing = match (limited.contains(&service.unit), service.has_logging) {
            (true, true) => return None,
            (true, false) => "no `logging`",
            (false, true) => "no `ulimits.nofile`",
            (false, false) => "no `ulimits.nofile` and no `logging`",
        };
        Some((service.span, missing.to_owned()))
    });
    let places: Vec<_> = places.collect();
    if !places.is_empty() {
        sink.finding("limits of containers depend on the Docker host")
            .confidence(Confidence::Possible)
            .labels(few(places.into_iter()))
            .note("by default, a log grows until the disk is full, and Docker 29 allows only 1024 open files")
            .help_in_files("write `ulimits: {nofile: 65536}` and `logging: {options: {max-size: 10m}}`")
            .emit();
    }
}
