use std::collections::BTreeMap;

use crate::lint::members::{few, names};
use crate::lint::proxies::program;
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::{Host, Id, ServiceClaim};

/// All rights of the host, for a program that needs one or two.
pub const RULE: Rule = Rule {
    name: "privileged-container",
    level: Level::Advice,
    category: Category::Hygiene,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/privileged-container.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    // One finding for the containers of a host that need the same.
    let mut found: BTreeMap<(Id<Host>, bool), Vec<&ServiceClaim>> = BTreeMap::new();
    for service in system.services.values() {
        let known = !program(system, service.unit).is_foreign();
        if known && service.privileged.known() == Some(&true) {
            let host = system.units[service.unit].host;
            found.entry((host, service.keepalived.is_some())).or_default().push(service);
        }
    }
    for ((_, has_vips), services) in found {
        let (needs, help) = if has_vips {
            ("keepalived needs NET_ADMIN", "write `cap_add: [NET_ADMIN, NET_BROADCAST, NET_RAW]` instead")
        } else {
            ("its program needs no rights of the host", "remove it")
        };
        let who: Vec<&str> = services.iter().map(|service| system.units[service.unit].name.value.as_str()).collect();
        let verb = if who.len() == 1 { "has all rights of its" } else { "have all rights of their" };
        sink.finding(format!("{} {verb} host", names(&who)))
            .confidence(Confidence::Likely)
            .labels(few(services.iter().map(|service| (service.privileged.span(), needs.to_owned()))))
            .note("who takes over this program takes over the host, with every other container on it")
            .help_in_files(help)
            .emit();
    }
}
