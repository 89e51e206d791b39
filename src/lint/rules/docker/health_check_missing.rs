use rustc_hash::FxHashMap;

use crate::lint::members::place;
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::{Id, ServiceClaim, Unit};

/// A container waits until another one is healthy, and Docker never checks that.
pub const RULE: Rule = Rule {
    name: "health-check-missing",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Fatal(Extent::File),
    from_absence: true,
    page: include_str!("../../../../docs/rules/health-check-missing.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let checks: FxHashMap<Id<Unit>, &ServiceClaim> =
        system.services.values().map(|service| (service.unit, service)).collect();
    for service in system.services.values() {
        for wait in &service.waits {
            let Some(other) = checks.get(&wait.value).filter(|other| other.health.known() == Some(&false)) else {
                continue;
            };
            let (name, other_name) = (&system.units[service.unit].name.value, &system.units[wait.value].name.value);
            sink.finding(format!(
                "`{name}` waits until `{other_name}` is healthy, but Docker does not check its health"
            ))
            .label(wait.span, "waits here")
            .label(place(&other.health, other.span), "no health check, and its image has none")
            .note(format!("Compose does not start `{name}`: \"container has no healthcheck configured\""))
            .help_in_files(format!("write a `healthcheck` for `{other_name}`, or `condition: service_started`"))
            .emit();
        }
    }
}
