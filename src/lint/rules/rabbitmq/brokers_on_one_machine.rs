use std::net::IpAddr;

use rustc_hash::{FxHashMap, FxHashSet};

use crate::lint::members::few;
use crate::lint::proxies::{Hops, is_amqp, proxies};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::{ForwardClaim, Id, ServerAddressClaim};

/// Brokers behind one address, which differ only in their ports.
pub const RULE: Rule = Rule {
    name: "brokers-on-one-machine",
    level: Level::Warning,
    category: Category::Pedantic,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/brokers-on-one-machine.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let mut hops = Hops::of(context);
    let likely = context.likely_brokers();
    let mut servers: FxHashMap<Id<ForwardClaim>, Vec<&ServerAddressClaim>> = FxHashMap::default();
    for server in system.server_addresses.values() {
        servers.entry(server.forward).or_default().push(server);
    }
    for proxy in proxies(context) {
        let Some(servers) = servers.get(&proxy.forward).filter(|servers| servers.len() > 1) else { continue };
        let ip = servers[0].host.value.parse::<IpAddr>().ok().filter(|ip| !ip.is_loopback());
        let ports: FxHashSet<i64> = servers.iter().filter_map(|server| server.port.known().copied()).collect();
        let one = servers.iter().all(|server| server.host.value == servers[0].host.value);
        let brokers = hops.end(proxy).is_some_and(is_amqp) || likely.amqp(proxy).is_some();
        let Some(ip) = ip.filter(|_| one && brokers && ports.len() == servers.len()) else { continue };
        let name = &system.listens[proxy.listen].name;
        sink.finding(format!("all brokers behind `{name}` run on one machine"))
            .confidence(Confidence::Likely)
            .labels(few(servers.iter().map(|server| (server.host.span, ip.to_string()))))
            .note(
                "they survive the failure of a process, but not a power cut, a kernel crash or a reboot of the machine",
            )
            .help_in_files("run each broker on its own machine")
            .emit();
    }
}
