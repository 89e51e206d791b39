//! Services with several containers: a unit for each, and a server for each where a proxy uses all addresses of a name.

use std::collections::BTreeMap;

use rustc_hash::{FxHashMap, FxHashSet};

use super::Container;
use crate::source::Spanned;
use crate::system::{
    AddressClaim, ContainerClaim, Doubt, ForwardClaim, Gap, Id, ListenClaim, Part, Program, ProxyClaim, ServerState,
    System, Target, Unit,
};

/// More replicas change no answer: at most three things fail at once.
const MAX_REPLICAS: u32 = 4;

#[derive(Default)]
struct Replicas {
    /// The further units of a service, and their ports in the same order.
    units: FxHashMap<Id<Unit>, Vec<Id<Unit>>>,
    ports: FxHashMap<Id<ListenClaim>, Vec<Id<ListenClaim>>>,
    /// Services without any container.
    stopped: FxHashMap<Id<Unit>, Gap>,
}

pub(super) fn add(system: &mut System, containers: &[Container<'_>]) {
    let holders: FxHashSet<_> = system.vrrps.values().map(|claim| claim.unit).collect();
    let published: FxHashSet<_> =
        system.publishes.values().filter(|of| of.port.known().is_some()).map(|of| of.unit).collect();
    let mut replicas = Replicas::default();
    for container in containers {
        let (service, unit, name) = (container.runtime.service, container.unit, container.name());
        let Some(count) = service.scale.as_ref().or_else(|| service.deploy.as_ref()?.replicas.as_ref()) else {
            continue;
        };
        let is_single = published.contains(&unit)
            || system.units[unit].on_host_network
            || service.container_name.is_some()
            || service.networks.iter().any(|network| network.ipv4_address.is_some());
        let gap = |cause: String| container.gap(count.span, cause);
        match count.value {
            Some(0) => {
                let gap = gap(format!("`{name}` has no container unless a command scales it"));
                system.gaps.push(gap.clone());
                replicas.stopped.insert(unit, gap);
            }
            Some(1) => {}
            _ if is_single => {
                system.gaps.push(gap(format!("only one replica of `{name}` can have its port, name or address")));
            }
            _ if container.member.program.is_store() || holders.contains(&unit) => {
                let cause = format!("hacc does not know how the replicas of `{name}` form a cluster");
                system.gaps.push(gap(cause).about(Doubt::Verdict));
            }
            known => {
                system.gaps.extend(
                    known.is_none().then(|| gap(format!("the number of replicas of `{name}` is not in the files"))),
                );
                for number in 2..=known.unwrap_or(MAX_REPLICAS).min(MAX_REPLICAS) {
                    replicas.copy_unit(system, unit, number);
                }
            }
        }
    }
    if !replicas.units.is_empty() || !replicas.stopped.is_empty() {
        replicas.connect(system);
    }
}

impl Replicas {
    fn copy_unit(&mut self, system: &mut System, first: Id<Unit>, number: u32) {
        let old = system.units[first].clone();
        let name = Spanned::new(format!("{}-{number}", old.name.value), old.name.span);
        let unit = system.units.push(Unit { name, addresses: Vec::new(), listens: Vec::new(), ..old.clone() });
        system.components[old.component].units.push(unit);
        self.units.entry(first).or_default().push(unit);
        for id in old.addresses {
            let copy = system.addresses.push(AddressClaim { unit, ..system.addresses[id].clone() });
            system.units[unit].addresses.push(copy);
        }
        for id in old.listens {
            let copy = system.listens.push(ListenClaim { unit, ..system.listens[id].clone() });
            system.units[unit].listens.push(copy);
            self.ports.entry(id).or_default().push(copy);
        }
    }

    fn of(&self, unit: Id<Unit>) -> impl Iterator<Item = Id<Unit>> {
        self.units.get(&unit).into_iter().flatten().copied()
    }

    /// Makes replicas servers of forwards, and gives them the forwards and the restart policy of their service.
    fn connect(&self, system: &mut System) {
        let copies = system
            .containers
            .values()
            .flat_map(|of| self.of(of.unit).map(|unit| ContainerClaim { unit, ..of.clone() }));
        let copies: Vec<_> = copies.collect();
        system.containers.extend(copies);
        let proxies: FxHashMap<_, _> = system.proxies.iter().map(|(id, claim)| (claim.forward, id)).collect();
        let again: FxHashSet<_> = system.lookups.values().filter(|of| of.again).map(|of| of.name.span.start).collect();
        let resolving = system.server_addresses.values().filter(|of| again.contains(&of.host.span.start));
        let resolving: FxHashSet<_> = resolving.map(|of| of.forward).collect();
        for id in system.forwards.iter().map(|(id, _)| id).collect::<Vec<_>>() {
            let proxy = proxies.get(&id).copied();
            self.add_servers(system, id, proxy, resolving.contains(&id));
            for (n, unit) in self.of(system.forwards[id].unit).enumerate() {
                let listen = system.forwards[id].listen.and_then(|listen| self.ports.get(&listen)?.get(n).copied());
                let forward = system.forwards.push(ForwardClaim { unit, listen, ..system.forwards[id].clone() });
                if let Some((proxy, listen)) = proxy.zip(listen) {
                    system.proxies.push(ProxyClaim { unit, listen, forward, ..system.proxies[proxy].clone() });
                }
            }
        }
    }

    /// `resolves`: whether the proxy looks the names up again while it runs.
    fn add_servers(&self, system: &mut System, id: Id<ForwardClaim>, proxy: Option<Id<ProxyClaim>>, resolves: bool) {
        let is_haproxy = system.program(system.forwards[id].unit) == Program::Haproxy;
        let (forward, mut none) = (&mut system.forwards[id], Vec::new());
        let servers = proxy.map_or(&mut none, |proxy| &mut system.proxies[proxy].servers);
        let outside = servers.split_off(forward.targets.len().min(servers.len()));
        let part = forward.listen.map_or(Part::Unit(forward.unit), Part::Port);
        let mut slots: BTreeMap<_, Vec<usize>> = BTreeMap::new();
        for (n, target) in forward.targets.iter().enumerate() {
            if let Some((gap, server)) = self.stopped.get(&system.listens[target.listen].unit).zip(servers.get_mut(n)) {
                if server.state == ServerState::Enabled {
                    server.state = ServerState::Unreachable;
                }
                system.gaps.push(Gap { part, ..gap.clone() });
            }
            slots.entry(target.listen).or_default().push(n);
        }
        for (listen, slots) in slots {
            // A `server` of HAProxy has one address at a time.
            let Some(copies) = self.ports.get(&listen).filter(|_| !is_haproxy || resolves || slots.len() > 1) else {
                continue;
            };
            let server = servers.get(slots[0]).cloned();
            if is_haproxy && !(resolves && slots.len() > copies.len()) {
                let at = server.as_ref().map_or(forward.to.span, |server| server.span);
                system.gaps.push(Gap::new(part, at, "hacc does not know which replicas HAProxy uses"));
            }
            for &listen in copies {
                forward.targets.push(Target { listen, vip: None });
                servers.extend(server.clone());
            }
        }
        servers.extend(outside);
    }
}
