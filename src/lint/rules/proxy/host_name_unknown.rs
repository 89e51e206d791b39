use std::collections::BTreeSet;

use crate::derive::Way;
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::source::Span;
use crate::system::{Unreachable, UnreachableClaim};

/// A proxy does not start if it cannot find the address of a server (seen with nginx 1.18 to 1.30: "host not found in upstream"; with
/// HAProxy 2.2: "could not resolve address").
pub const RULE: Rule = Rule {
    name: "host-name-unknown",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: true,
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
    for UnreachableClaim { endpoint, cause } in &system.unreachable {
        let (name, unit) = (&endpoint.host.value, &system.units[endpoint.from].name);
        let (message, here, there, help) = match cause {
            Unreachable::NoName(meant) => (
                format!("no container has the name `{name}`, to which `{}` connects", unit.value),
                "no service, container or alias of the project",
                (unit.span, "looks the name up in its networks"),
                meant
                    .as_ref()
                    .map_or_else(|| endpoint.consequence.help.to_owned(), |meant| format!("did you mean `{meant}`?")),
            ),
            Unreachable::Apart(other) if !lost.contains(&(endpoint.from, system.units[*other].name.span)) => (
                format!("`{}` cannot find `{name}`: they share no network", unit.value),
                "Docker knows this name only on the networks of its container",
                (system.units[*other].name.span, "is on other networks"),
                "put both services on one network; with `network_mode: host`, write an address and a port of the host"
                    .to_owned(),
            ),
            Unreachable::DesktopOnly => (
                format!("on a Linux server, `{}` cannot find `{name}`", unit.value),
                "only Docker Desktop has this name",
                (unit.span, "has no such entry in `extra_hosts`"),
                "add `extra_hosts: [\"host.docker.internal:host-gateway\"]` to the service".to_owned(),
            ),
            Unreachable::NotInHostsFile => (
                format!("the hosts file of `{}` lacks `{name}`", unit.value),
                "only the hosts file of another machine has this name",
                (Span::NONE, ""),
                "add the name to this machine's hosts file, unless DNS has it".to_owned(),
            ),
            _ => continue,
        };
        if !seen.insert((endpoint.from, name)) {
            continue;
        }
        let finding = sink
            .finding(message)
            .confidence(Confidence::Likely)
            .label(endpoint.host.span, here)
            .label(there.0, there.1)
            .consequence(endpoint.consequence)
            .help_in_files(help);
        match cause {
            Unreachable::DesktopOnly => finding.level(Level::Advice).emit(),
            Unreachable::NotInHostsFile => finding.level(Level::Warning).emit(),
            _ => finding.emit(),
        }
    }
}
