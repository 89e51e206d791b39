use std::collections::BTreeMap;
use std::net::IpAddr;

use rustc_hash::{FxHashMap, FxHashSet};

use crate::lint::members::few;
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::source::Spanned;
use crate::system::{Component, HostsClaim, Id, System, Unit};

/// Brokers of one cluster do not have the same address for one of them.
pub const RULE: Rule = Rule {
    name: "hosts-differ",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/hosts-differ.md"),
    check: Check::Files(check),
};

/// A broker, and the address that it has for a name.
type HostEntry = (Id<Unit>, Spanned<IpAddr>);

/// What the brokers of a cluster know of each other.
#[derive(Default)]
struct Cluster<'a> {
    /// The brokers by the host names of their nodes.
    nodes: FxHashMap<&'a str, Id<Unit>>,
    /// The lists that have another broker, each with the place of one.
    lists: Vec<HostEntry>,
    /// For each broker with its name, what the brokers have for it.
    said: BTreeMap<(Id<Unit>, &'a str), Vec<HostEntry>>,
    /// The addresses of the servers that proxies call like a broker.
    servers: FxHashMap<&'a str, Vec<HostEntry>>,
}

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let mut clusters: BTreeMap<Id<Component>, Cluster<'_>> = BTreeMap::new();
    for broker in system.brokers.values() {
        if let Some((_, host)) = broker.node.known().and_then(|node| node.split_once('@')) {
            clusters.entry(broker.cluster).or_default().nodes.insert(host, broker.unit);
        }
    }
    for claim in system.host_names.values() {
        if let Some(cluster) = clusters.get_mut(&system.units[claim.unit].component) {
            cluster.add(claim);
        }
    }
    for server in system.server_addresses.values() {
        let forward = &system.forwards[server.forward];
        let first = forward.targets.first().map(|target| system.units[system.listens[target.listen].unit].component);
        if let (Some(cluster), Ok(ip)) =
            (first.and_then(|id| clusters.get_mut(&id)), server.host.value.parse::<IpAddr>())
            && !ip.is_loopback()
        {
            cluster
                .servers
                .entry(&server.name.value)
                .or_default()
                .push((forward.unit, Spanned::new(ip, server.host.span)));
        }
    }
    for cluster in clusters.values() {
        for ((owner, name), said) in &cluster.said {
            other_address(system, name, said.iter().chain(cluster.servers.get(name).into_iter().flatten()), sink);
            // Containers of one host find each other by Docker's names.
            let apart = |unit: Id<Unit>| system.units[unit].host != system.units[*owner].host;
            let known: FxHashSet<Id<Unit>> = said.iter().map(|(unit, _)| *unit).collect();
            let lacking = cluster.lists.iter().find(|(unit, _)| apart(*unit) && !known.contains(unit));
            if let (Some((unit, list)), Some((_, ip))) = (lacking, said.iter().find(|(unit, _)| unit != owner)) {
                sink.finding(format!("`{}` has no address for the broker `{name}`", system.units[*unit].name.value))
                    .confidence(Confidence::Likely)
                    .label(list.span, "it has other brokers here")
                    .label(ip.span, format!("another broker has `{name}`"))
                    .note("unless DNS knows the name, these two brokers cannot connect, and the cluster is partitioned")
                    .help_in_files(format!("add `{name}` with the address {}", ip.value))
                    .emit();
            }
        }
    }
}

impl<'a> Cluster<'a> {
    fn add(&mut self, claim: &'a HostsClaim) {
        let (mut seen, mut other) = (FxHashSet::default(), None);
        for (name, ip) in &claim.names {
            let Some(owner) = self.nodes.get(name.as_str()).copied() else { continue };
            // The first line counts. Debian gives the machine's own name 127.0.1.1.
            if seen.insert((owner, ip.value.is_ipv4())) && (owner != claim.unit || !ip.value.is_loopback()) {
                self.said.entry((owner, name)).or_default().push((claim.unit, *ip));
                other = other.or((owner != claim.unit).then_some(*ip));
            }
        }
        self.lists.extend(other.map(|ip| (claim.unit, ip)));
    }
}

/// Different addresses on one network. On different networks, a machine can have several.
fn other_address<'s>(system: &System, name: &str, said: impl Iterator<Item = &'s HostEntry>, sink: &mut Sink) {
    let mut camps: BTreeMap<IpAddr, Vec<&HostEntry>> = BTreeMap::new();
    for one in said {
        camps.entry(one.1.value).or_default().push(one);
    }
    let Some((usual, most)) = camps.iter().rev().max_by_key(|(_, camp)| camp.len()) else { return };
    let network = |ip: &IpAddr| match ip {
        IpAddr::V4(ip) => u128::from(ip.to_bits() >> 8),
        IpAddr::V6(ip) => ip.to_bits() >> 64,
    };
    let odd = camps.iter().filter(|(ip, _)| *ip != usual && (ip.is_loopback() || network(ip) == network(usual)));
    let label = |(unit, ip): &&HostEntry| (ip.span, format!("`{}`: {}", system.units[*unit].name.value, ip.value));
    let mut labels: Vec<_> = odd.flat_map(|(_, camp)| camp.iter().map(label)).collect();
    if labels.is_empty() {
        return;
    }
    labels.extend(most.first().map(label));
    sink.finding(format!("the files have different addresses for the broker `{name}`"))
        .confidence(Confidence::Likely)
        .labels(few(labels.into_iter()))
        .note("with the wrong address, a broker does not join the cluster, and a proxy does not use this broker")
        .help_in_files("write the same address on every machine")
        .emit();
}
