//! The hosts that a change can concern. The steps for one cluster do not depend on the machines of another one.

use std::collections::BTreeSet;

use petgraph::unionfind::UnionFind;
use rustc_hash::FxHashMap;

use crate::system::{Id, System, Unit};

/// The hosts with `changed` files, another address or another distribution, and all that share a component or a connection with them on
/// either side. Every effect in [`impact`](super::impact) needs another file, address or distribution.
pub(super) fn near(changed: &BTreeSet<&str>, systems: [&System; 2]) -> BTreeSet<String> {
    let mut numbers: FxHashMap<&str, usize> = FxHashMap::default();
    let mut seeds: Vec<&str> = changed.iter().copied().collect();
    let mut machines = FxHashMap::default();
    for host in systems.iter().flat_map(|system| system.hosts.values()) {
        let (name, next) = (host.name.value.as_str(), numbers.len());
        numbers.entry(name).or_insert(next);
        let machine = (host.address.known(), host.packages.map(|distribution| distribution.value));
        if machines.insert(name, machine).is_some_and(|other| other != machine) {
            seeds.push(name);
        }
    }
    let mut groups = UnionFind::new(numbers.len());
    for system in systems {
        let number = |unit: Id<Unit>| numbers[system.hosts[system.units[unit].host].name.value.as_str()];
        let members = system.components.values().flat_map(|of| of.units.windows(2)).map(|pair| (pair[0], pair[1]));
        let connections = system
            .forwards
            .values()
            .flat_map(|of| of.targets.iter().map(|target| (of.unit, system.listens[target.listen].unit)));
        for (one, other) in members.chain(connections) {
            groups.union(number(one), number(other));
        }
    }
    let concerned: BTreeSet<usize> = seeds.iter().filter_map(|name| Some(groups.find(*numbers.get(name)?))).collect();
    let hosts = numbers.into_iter().filter(|(_, number)| concerned.contains(&groups.find(*number)));
    hosts.map(|(name, _)| name.to_owned()).collect()
}
