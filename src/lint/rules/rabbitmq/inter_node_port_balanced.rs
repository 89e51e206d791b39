use std::collections::BTreeMap;

use rustc_hash::{FxHashMap, FxHashSet};

use crate::lint::guarded::between_brokers;
use crate::lint::members::{few, list, names};
use crate::lint::proxies::{component, next, proxies};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::{Component, Engine, Id, Program, ProxyClaim, System};

/// Ports by which brokers reach each other by name, balanced over all of them.
pub const RULE: Rule = Rule {
    name: "inter-node-port-balanced",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/inter-node-port-balanced.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    servers(system, sink);
    // All such ports of a proxy are one mistake.
    let mut found: BTreeMap<(Id<Component>, Id<Component>), Vec<&ProxyClaim>> = BTreeMap::new();
    for proxy in proxies(context).filter(|proxy| proxy.servers.len() > 1) {
        let Some((_, listen)) = next(system, proxy).filter(|(_, listen)| between_brokers(system, listen).is_some())
        else {
            continue;
        };
        let key = (system.units[proxy.unit].component, system.units[listen.unit].component);
        found.entry(key).or_default().push(proxy);
    }
    for proxies in found.into_values() {
        let Some((_, first)) = proxies.first().and_then(|proxy| next(system, proxy)) else { continue };
        let cluster = &component(system, first.unit).name.value;
        let own: Vec<&str> = proxies.iter().map(|proxy| system.listens[proxy.listen].name.as_str()).collect();
        let ports =
            proxies.iter().filter_map(|proxy| next(system, proxy)).map(|(_, listen)| format!("`{}`", listen.name));
        let ports = list(ports);
        let verb = if own.len() == 1 { "balances" } else { "balance" };
        let places = proxies.iter().map(|proxy| {
            (system.forwards[proxy.forward].to.span, "each connection is meant for one broker, by its name".to_owned())
        });
        sink.finding(format!("{} {verb} {ports} of `{cluster}`, which cannot be balanced", names(&own)))
            .labels(few(places))
            .note(
                "joining the cluster and rabbitmqctl fail at random: a connection to `rabbit@mq1` may reach another \
                 broker, which refuses it",
            )
            .help("remove it: brokers on one network reach each other without a proxy, and clients need neither port")
            .help_in_files(
                "remove it: brokers on one network reach each other without a proxy, and clients need neither port",
            )
            .emit();
    }
}

/// Servers in hand-written files with the port between the members of etcd, Galera or Consul, or with that of one broker.
fn servers(system: &System, sink: &mut Sink) {
    let (mut by_unit, mut by_host) = (FxHashMap::default(), FxHashMap::default());
    for (unit, member) in system.databases.iter().filter(|of| matches!(of.1.engine, Engine::Etcd | Engine::Galera)) {
        let Some(port) = member.peer_port.map(i64::from) else { continue };
        let what = (member.engine.title(), member.port.map(i64::from));
        by_unit.insert((*unit, port), what);
        by_host.extend(
            member.peers.iter().filter(|peer| peer.is_routable()).map(|peer| ((peer.host.as_str(), port), what)),
        );
    }
    for listen in system.listens.values() {
        let Some(port) = listen.port.known().copied() else { continue };
        if between_brokers(system, listen).is_some() {
            by_unit.insert((listen.unit, port), ("RabbitMQ", None));
        } else if system.program(listen.unit) == Program::Consul && matches!(port, 8301 | 8302) {
            by_unit.insert((listen.unit, port), ("Consul", None));
        }
    }
    // A port with one server is a tunnel to that member, and `check` reports a port whose first server is such a broker.
    let is_open = |proxy: &&ProxyClaim| {
        proxy.servers.len() > 1
            && next(system, proxy).is_none_or(|(_, listen)| between_brokers(system, listen).is_none())
    };
    let mut open: FxHashSet<_> = system.proxies.values().filter(is_open).map(|proxy| proxy.forward).collect();
    for server in system.server_addresses.values() {
        let Some(port) = server.port.known().copied() else { continue };
        let found = match server.container {
            Some(unit) => by_unit.get(&(unit, port)),
            None => by_host.get(&(server.host.value.as_str(), port)),
        };
        let Some((title, instead)) = found.filter(|_| open.remove(&server.forward)) else { continue };
        let at = server.port.span();
        sink.finding(format!(
            "a proxy sends clients to port {port}, which the members of {title} use among themselves"
        ))
        .confidence(Confidence::Likely)
        .label(if at.is_some() { at } else { server.host.span }, "not a port for clients")
        .note("clients get no answer that they understand, although a check of the connection passes")
        .help_in_files(
            instead.map_or_else(|| "write the port for clients".to_owned(), |port| format!("write port {port}")),
        )
        .emit();
    }
}
