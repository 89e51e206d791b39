use std::collections::BTreeMap;

use crate::lint::guarded::between_brokers;
use crate::lint::members::{few, list, names};
use crate::lint::proxies::{component, next, proxies};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::{Component, Id, ProxyClaim};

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
