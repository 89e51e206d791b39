use rustc_hash::FxHashSet;

use crate::lint::members::{few, place};
use crate::lint::proxies::program;
use crate::lint::{Check, Confidence, Context, Level, Rule, Sink};
use crate::system::{Id, ListenClaim, Origin, Program, Unit};

/// The port of HAProxy's Data Plane API (haproxy.com, "Data Plane API installation").
const DATA_PLANE: i64 = 5_555;

/// Docker publishes a port of a balancer on which its configuration does not listen.
pub const RULE: Rule = Rule {
    name: "published-port-closed",
    level: Level::Warning,
    page: include_str!("../../../../docs/rules/published-port-closed.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    // Another file of these containers is missing.
    let unsure: FxHashSet<Id<Unit>> =
        system.services.values().filter(|service| !service.missing.is_empty()).map(|service| service.unit).collect();
    for claim in system.publishes.values() {
        let unit = &system.units[claim.unit];
        let listens = || unit.listens.iter().map(|id| &system.listens[*id]);
        let guessed = |listen: &ListenClaim| matches!(listen.port.origin, Origin::Inferred { certain: false, .. });
        let Some(port) = system.listens[claim.listen].port.known().filter(|_| guessed(&system.listens[claim.listen]))
        else {
            continue;
        };
        // The API of HAProxy Technologies' images is not in the configuration.
        let own: Vec<&ListenClaim> = listens().filter(|listen| !guessed(listen)).collect();
        let all_known = own.iter().all(|listen| listen.port.known().is_some());
        let is_haproxy = program(system, claim.unit) == Program::Haproxy;
        if !is_haproxy || own.is_empty() || !all_known || *port == DATA_PLANE || unsure.contains(&claim.unit) {
            continue;
        }
        let name = &unit.name.value;
        let places = own.iter().map(|listen| (place(&listen.port, unit.span), "it listens here".to_owned()));
        sink.finding(format!("`{name}` does not listen on port {port}, which Docker publishes"))
            .confidence(Confidence::Likely)
            .label(claim.span, format!("port {port} of the container"))
            .labels(few(places))
            .note("clients of this port are refused, although the container runs and is healthy")
            .help_in_files(format!("publish a port of its configuration, or write `bind *:{port}` there"))
            .emit();
    }
}
