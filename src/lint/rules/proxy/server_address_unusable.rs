use crate::lint::proxies::proxies;
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::{Form, Id, System, Unit, Unreachable, UnreachableClaim};
use crate::values::is_shared;

/// The address of a server that runs elsewhere must lead to another machine.
pub const RULE: Rule = Rule {
    name: "server-address-unusable",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::Section),
    from_absence: true,
    page: include_str!("../../../../docs/rules/server-address-unusable.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    endpoints(system, sink);
    for proxy in proxies(context) {
        let unit = &system.units[proxy.unit];
        for server in &system.forwards[proxy.forward].elsewhere {
            let ip = server.address.value.ip();
            let (label, help) = if ip.is_loopback() && !unit.on_host_network && system.form == Form::Topology {
                (
                    format!("inside a container this is the container itself, here `{}`", unit.name.value),
                    "write the address of the host, and let the server listen on it",
                )
            } else if ip.is_unspecified() {
                ("not the address of a machine".to_owned(), "write the address of the machine on which the server runs")
            } else if is_shared(&ip) {
                (
                    "not the address of a single machine".to_owned(),
                    "write the address of the machine on which the server runs",
                )
            } else {
                continue;
            };
            let name = &system.listens[proxy.listen].name;
            sink.finding(format!("`{name}` cannot reach a server at {}", server.address.value))
                .label(server.address.span, label)
                .note("every connection to it is refused")
                .help(help)
                .help_in_files(help)
                .emit();
        }
    }
}

/// Addresses in hand-written files at which nothing answers.
fn endpoints(system: &System, sink: &mut Sink) {
    for UnreachableClaim { endpoint, cause } in &system.unreachable {
        let name = |unit: Id<Unit>| &system.units[unit].name.value;
        let (label, help) = match cause {
            Unreachable::Loopback(meant) => (
                "inside a container this is the container itself".to_owned(),
                match meant {
                    Some(meant) => format!("write `{}`, the service that has this port", name(*meant)),
                    None => "write the name of the server's service; for a server on the host, write the address of the host".to_owned(),
                },
            ),
            Unreachable::NoAddress(network) => (
                format!("no container on `{}` has this address", system.segments[*network].name.value),
                "write the `ipv4_address` of the server".to_owned(),
            ),
            Unreachable::OtherSubnet(meant) => (
                "on none of the container's networks".to_owned(),
                format!("did you mean the `ipv4_address` of `{}`?", name(*meant)),
            ),
            Unreachable::Loop => (
                "the proxy's own port: it forwards each connection to itself".to_owned(),
                "write the address of the server, or let the two listen on different ports".to_owned(),
            ),
            _ => continue,
        };
        let port = endpoint.port.map_or_default(|port| format!(":{}", port.value));
        let finding = sink
            .finding(format!("`{}` cannot reach a server at {}{port}", name(endpoint.from), endpoint.host.value))
            .label(endpoint.host.span, label)
            .consequence(endpoint.consequence)
            .help_in_files(help);
        match cause {
            Unreachable::OtherSubnet(_) => finding.level(Level::Warning).confidence(Confidence::Likely).emit(),
            _ => finding.emit(),
        }
    }
}
