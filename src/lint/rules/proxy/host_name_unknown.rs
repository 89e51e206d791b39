use std::collections::BTreeSet;

use crate::derive::Way;
use crate::lint::{Check, Confidence, Context, Level, Rule, Sink};
use crate::system::Named;

/// A proxy does not start if it cannot find the address of a server (seen with nginx 1.18 to 1.30: "host not found in upstream"; with
/// HAProxy 2.2: "could not resolve address").
pub const RULE: Rule = Rule {
    name: "host-name-unknown",
    level: Level::Error,
    page: include_str!("../../../../docs/rules/host-name-unknown.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    // `unreachable-target` reports these.
    let lost =
        context.derived.routes.iter().filter(|route| matches!(route.way, Way::None { .. })).filter_map(|route| {
            let forward = &system.forwards[route.forward];
            Some((forward.unit, system.units[system.listens[forward.targets.get(route.target)?.listen].unit].name.span))
        });
    let lost: BTreeSet<_> = lost.collect();
    let mut seen = BTreeSet::new();
    for claim in system.lookups.values().filter(|claim| !claim.again) {
        let (name, unit) = (&claim.name.value, &system.units[claim.unit].name.value);
        let (message, here, there, help) = match claim.found {
            Named::Missing(service) => (
                format!("no container has the name `{name}`, to which `{unit}` connects"),
                "no service, container or alias of the project",
                (service, "looks the name up in its networks"),
                "write the name of the service, or add this name to its `aliases`",
            ),
            Named::Apart(service) if !lost.contains(&(claim.unit, service)) => (
                format!("`{unit}` cannot find `{name}`: they share no network"),
                "Docker knows this name only on the networks of its container",
                (service, "is on other networks"),
                "add a network of the server to `networks` of the proxy",
            ),
            _ => continue,
        };
        if !seen.insert((claim.unit, name)) {
            continue;
        }
        sink.finding(message)
            .confidence(Confidence::Likely)
            .label(claim.name.span, here)
            .label(there.0, there.1)
            .note("the proxy does not start (host not found), and Docker restarts it again and again")
            .help_in_files(help)
            .emit();
    }
}
