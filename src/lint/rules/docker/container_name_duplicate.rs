use std::collections::BTreeMap;

use crate::lint::members::few;
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::{Host, Id, ServiceClaim};

/// Docker has each name once on a host, also for containers of different projects.
pub const RULE: Rule = Rule {
    name: "container-name-duplicate",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/container-name-duplicate.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let mut names: BTreeMap<(Id<Host>, &str), Vec<&ServiceClaim>> = BTreeMap::new();
    // Profiles can be alternatives.
    for service in system.services.values().filter(|service| !service.is_optional) {
        if let Some(name) = service.container.known() {
            names.entry((system.units[service.unit].host, name)).or_default().push(service);
        }
    }
    for ((_, name), services) in names.into_iter().filter(|(_, services)| services.len() > 1) {
        // The first one gets the name, so the later ones are shown first.
        let places = services.iter().rev().map(|service| {
            (service.container.span(), format!("the container of `{}`", system.units[service.unit].name.value))
        });
        sink.finding(format!("{} containers of one host have the name `{name}`", services.len()))
            .labels(few(places))
            .note("Docker creates only the first one, and refuses the others: \"the container name is already in use\"")
            .help_in_files("give each container its own name, or leave out `container_name`")
            .emit();
    }
}
