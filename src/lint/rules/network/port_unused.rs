use std::collections::BTreeMap;

use rustc_hash::FxHashSet;

use crate::lint::clients::{WayIn, bridges};
use crate::lint::members::{few, list, names};
use crate::lint::proxies::proxies;
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::{Component, Id, Program, ProxyClaim};

/// A port of a proxy, or a whole cluster, to which only containers on its own bridge can connect, and none there is declared.
pub const RULE: Rule = Rule {
    name: "port-unused",
    level: Level::Advice,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/port-unused.md"),
    check: Check::Claims(check),
};

const NOTE: &str = "a bridge ends at its host: clients on other machines get \"connection refused\", although all \
                    containers are healthy";

fn check(context: &Context<'_>, sink: &mut Sink) {
    if !context.is_complete() {
        return;
    }
    let system = context.system;
    let clients = context.clients();
    // With one host the clients may be containers that are not declared.
    let level = |way: Option<WayIn>| {
        if system.hosts.len() > 1 && way == Some(WayIn::Bridge) { Level::Warning } else { Level::Advice }
    };
    let networks = |id| list(bridges(system, id).into_iter().map(|(network, _)| network));
    // vip-on-bridge reports VIPs that no client can reach.
    let vips: FxHashSet<Id<Component>> =
        system.vrrps.values().map(|claim| system.units[claim.unit].component).collect();
    let is_open = |proxy: &ProxyClaim| {
        let (id, port) = (system.units[proxy.unit].component, system.listens[proxy.listen].name.as_str());
        let mut keys = system.natives.get(&proxy.unit).into_iter().flatten().flat_map(|of| &of.content.entries);
        clients.reach(id, port) || clients.is_local(id, port) || keys.any(|entry| entry.key == "ports")
    };
    // With one host name or path, all others of the port are open.
    let open: FxHashSet<_> =
        proxies(context).filter(|proxy| is_open(proxy)).map(|of| system.listens[of.listen].socket()).collect();
    let mut ports: BTreeMap<Id<Component>, Vec<(&ProxyClaim, &str)>> = BTreeMap::new();
    for proxy in proxies(context) {
        let (id, port) = (system.units[proxy.unit].component, system.listens[proxy.listen].name.as_str());
        if !(open.contains(&system.listens[proxy.listen].socket()) || vips.contains(&id)) {
            ports.entry(id).or_default().push((proxy, port));
        }
    }
    for (id, ports) in ports {
        let named: Vec<&str> = ports.iter().map(|(_, port)| *port).collect();
        let places = ports.iter().map(|(proxy, _)| {
            let at = system.listens[proxy.listen].port.span();
            (at, "not published, and nothing that is declared forwards to it".to_owned())
        });
        let word = if ports.len() == 1 { "port" } else { "ports" };
        let name = &system.components[id].name.value;
        sink.finding(format!(
            "only containers on {} can connect to {word} {} of `{name}`",
            networks(id),
            names(&named)
        ))
        .level(level(clients.way_in(id)))
        // An application on the same network may be its client.
        .confidence(if clients.beside(ports[0].0.unit) { Confidence::Possible } else { Confidence::Likely })
        .labels(few(places))
        .note(NOTE)
        .help(
            "write `publish port=… bind=\"0.0.0.0\"` inside the braces of the port, let another component forward to \
             it, or remove it; or allow it, if your clients are containers on this network",
        )
        .emit();
    }
    for (id, component) in system.components.iter() {
        let has_clients = component.program.is_store();
        let way = has_clients.then(|| clients.way_in(id)).flatten();
        if way != Some(WayIn::Bridge) {
            continue;
        }
        let name = &component.name.value;
        let publish = if component.program == Program::Rabbitmq {
            format!(
                "declare a `haproxy` with a port to=\"{name}/amqp\" and publish that port, or write `publish \"amqp\" \
                 port=5672 bind=\"0.0.0.0\"` at a node"
            )
        } else {
            "write `publish \"http\" port=8500 bind=\"IP\"` at a node, with the address at which clients reach the host"
                .to_owned()
        };
        let places = bridges(system, id).into_iter().filter(|(_, at)| at.is_some());
        sink.finding(format!("only containers on {} can connect to `{name}`", networks(id)))
            .level(level(way))
            .confidence(Confidence::Likely)
            .label(
                component.name.span,
                "no port for clients is published, and nothing that is declared connects to one",
            )
            .labels(places.map(|(network, at)| (at, network)).take(4))
            .note(NOTE)
            .help(format!("{publish}; or allow it, if your clients are containers on this network"))
            .emit();
    }
}
