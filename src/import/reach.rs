//! Networks and addresses that files leave to Docker, and that a topology has to name to say the same.

use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, Ipv4Addr, SocketAddr};

use ipnet::Ipv4Net;
use rustc_hash::{FxHashMap, FxHashSet};

use super::lans;
use crate::source::{Span, Spanned};
use crate::system::{
    AddressClaim, Component, Elsewhere, Fact, Host, Id, ListenClaim, Program, Segment, SegmentKind, ServerAddressClaim,
    System, Target, Unit,
};

/// The first address in a subnet that a container gets, counted from 1.
const FIRST: usize = 11;

/// The beginning of the addresses for servers of which the files have only a host name; from RFC 5737, so no machine has one.
const PLACEHOLDERS: [u8; 3] = [198, 51, 100];

/// Whether the address of a server is in no file.
pub(super) fn is_placeholder(address: Spanned<SocketAddr>) -> bool {
    !address.span.is_some() && matches!(address.value.ip(), IpAddr::V4(ip) if ip.octets().starts_with(&PLACEHOLDERS))
}

/// Takes from a topology what the files do not tell: the addresses of hosts, and the network between them.
pub(super) fn like(system: &mut System, topology: &System) {
    let known: FxHashMap<&str, &Host> = topology.hosts.values().map(|host| (host.name.value.as_str(), host)).collect();
    let names = super::names::Names::of(system);
    for id in system.hosts.iter().map(|(id, _)| id).collect::<Vec<_>>() {
        if let Some(host) = known.get(names.host(id)).filter(|_| system.hosts[id].address.known().is_none()) {
            system.hosts[id].address = host.address.clone();
        }
    }
    lans::like(system, topology, &names);
}

/// Puts the brokers of a cluster with a machine for each on the network between the machines. Files can connect them through published
/// ports; in a topology, they have the ports of their machines.
pub(super) fn brokers(system: &mut System) {
    let first = || system.segments.iter().find(|(_, segment)| segment.kind == SegmentKind::Lan).map(|(id, _)| id);
    let Some(lan) = lans::of_hosts(system).into_values().next().or_else(first) else { return };
    let mut moved: BTreeSet<Id<Unit>> = BTreeSet::new();
    for cluster in system.components.values().filter(|of| of.program == Program::Rabbitmq) {
        let hosts: FxHashSet<Id<Host>> = cluster.units.iter().map(|unit| system.units[*unit].host).collect();
        if hosts.len() > 1 && hosts.len() == cluster.units.len() {
            moved.extend(cluster.units.iter().copied().filter(|unit| !system.units[*unit].on_host_network));
        }
    }
    for unit in moved.iter().copied() {
        let claim = AddressClaim { unit, segment: lan, ip: Fact::absent() };
        // Claims cannot be removed, and must not keep a bridge in use.
        for old in std::mem::take(&mut system.units[unit].addresses) {
            system.addresses[old] = claim.clone();
        }
        system.units[unit].addresses = vec![system.addresses.push(claim)];
        system.units[unit].on_host_network = true;
    }
    let publishes = std::mem::take(&mut system.publishes);
    system.publishes.extend(publishes.values().filter(|claim| !moved.contains(&claim.unit)).cloned());
}

/// Gives subnets to the networks that have to be declared, and addresses to the servers that `to=` cannot name.
pub(super) fn declare(system: &mut System) {
    lans::widen(system);
    let mut planner = Emitter {
        subnets: system.segments.values().filter_map(|segment| segment.subnet.known().copied()).collect(),
        taken: (system
            .addresses
            .values()
            .map(|claim| &claim.ip)
            .chain(system.vrrps.values().flat_map(|claim| &claim.vips)))
        .filter_map(|ip| ip.known().copied())
        .collect(),
        number: 0,
        next: FxHashMap::default(),
    };
    // Containers of different networks must not meet on hacc's own one.
    let mut used: BTreeMap<Id<Host>, BTreeSet<Id<Segment>>> = BTreeMap::new();
    for claim in system.addresses.values() {
        if let Some(host) = system.segments[claim.segment].host() {
            used.entry(host).or_default().insert(claim.segment);
        }
    }
    for segment in used.into_values().filter(|segments| segments.len() > 1).flatten() {
        planner.subnet(system, segment);
    }
    planner.servers(system);
}

struct Emitter {
    subnets: Vec<Ipv4Net>,
    taken: FxHashSet<IpAddr>,
    /// How many subnets were tried.
    number: u8,
    /// How many addresses of each network were.
    next: FxHashMap<Id<Segment>, usize>,
}

impl Emitter {
    /// The subnet of a network of Docker, which gets one if it has none.
    fn subnet(&mut self, system: &mut System, id: Id<Segment>) -> Option<Ipv4Net> {
        let segment = &mut system.segments[id];
        let host = segment.host()?;
        while segment.subnet.known().is_none() {
            self.number = self.number.checked_add(1)?;
            let subnet = Ipv4Net::new(Ipv4Addr::new(172, 29, self.number, 0), 24).ok()?;
            if !self.subnets.iter().any(|other| other.contains(&subnet) || subnet.contains(other)) {
                (segment.subnet, segment.kind) = (Fact::written(subnet, Span::NONE), SegmentKind::Bridge(host));
                if segment.name.value == "default" {
                    "inner".clone_into(&mut segment.name.value);
                }
            }
        }
        segment.subnet.known().copied()
    }

    /// The address at which `from` reaches a container.
    fn address(&mut self, system: &mut System, from: Id<Unit>, unit: Id<Unit>) -> Option<IpAddr> {
        let near: Vec<Id<Segment>> =
            system.units[from].addresses.iter().map(|id| system.addresses[*id].segment).collect();
        let claim =
            system.units[unit].addresses.iter().copied().find(|id| near.contains(&system.addresses[*id].segment))?;
        if system.units[unit].on_host_network {
            return system.hosts[system.units[unit].host].address.known().copied();
        }
        let segment = system.addresses[claim].segment;
        while system.addresses[claim].ip.known().is_none() {
            let subnet = self.subnet(system, segment)?;
            let next = self.next.entry(segment).or_insert(FIRST - 1);
            let ip = IpAddr::V4(subnet.hosts().nth(*next)?);
            *next += 1;
            if self.taken.insert(ip) {
                system.addresses[claim].ip = Fact::written(ip, Span::NONE);
            }
        }
        system.addresses[claim].ip.known().copied()
    }

    /// `to=` means one port of all nodes of one component. Other servers are named by their addresses.
    fn servers(&mut self, system: &mut System) {
        let forwarding: FxHashSet<Id<ListenClaim>> = system.proxies.values().map(|proxy| proxy.listen).collect();
        let mut named_hosts: FxHashMap<String, u8> = FxHashMap::default();
        let mut written: BTreeMap<_, ServerAddressClaim> = BTreeMap::new();
        written.extend(
            system.server_addresses.values().map(|claim| ((claim.forward, claim.host.span.start), claim.clone())),
        );
        for id in system.proxies.iter().map(|(id, _)| id).collect::<Vec<_>>() {
            let (from, forward) = (system.proxies[id].unit, system.proxies[id].forward);
            let targets = system.forwards[forward].targets.clone();
            let named = named(system, &targets, &forwarding);
            let mut servers = std::mem::take(&mut system.proxies[id].servers).into_iter();
            let (mut kept, mut moved, mut seen) = (Vec::new(), Vec::new(), FxHashSet::default());
            for (target, server) in targets.into_iter().zip(servers.by_ref()) {
                if named == Some(port(system, &target)) && seen.insert(target.listen) {
                    kept.push((target, server));
                    continue;
                }
                let said = written
                    .range((forward, server.span.start)..(forward, server.span.end))
                    .next()
                    .map(|(_, claim)| claim);
                let literal = said.and_then(|claim| Some((claim.host.value.parse().ok()?, *claim.port.known()?)));
                let (unit, number) =
                    (system.listens[target.listen].unit, system.listens[target.listen].port.known().copied());
                let Some((ip, number)) = literal.or_else(|| self.address(system, from, unit).zip(number)) else {
                    continue;
                };
                let Ok(number) = u16::try_from(number) else { continue };
                let address = Spanned::new(SocketAddr::new(ip, number), Span::NONE);
                moved.push((Elsewhere { name: system.units[unit].name.clone(), address, declared: None }, server));
            }
            let (targets, mut all): (Vec<_>, Vec<_>) = kept.into_iter().unzip();
            let (elsewhere, others): (Vec<_>, Vec<_>) = moved.into_iter().unzip();
            all.extend(others);
            all.extend(servers.by_ref().take(system.forwards[forward].elsewhere.len()));
            // Of the rest only host names are known, which a topology cannot have.
            for server in servers {
                let Some(claim) = written
                    .range((forward, server.span.start)..(forward, server.span.end))
                    .next()
                    .map(|(_, claim)| claim)
                else {
                    continue;
                };
                let Some(number) = claim.port.known().and_then(|port| u16::try_from(*port).ok()) else { continue };
                let next = u8::try_from(named_hosts.len() + 1).unwrap_or(u8::MAX);
                let [a, b, c] = PLACEHOLDERS;
                let ip = Ipv4Addr::new(a, b, c, *named_hosts.entry(claim.host.value.clone()).or_insert(next));
                let address = Spanned::new(SocketAddr::new(ip.into(), number), Span::NONE);
                system.forwards[forward].elsewhere.push(Elsewhere {
                    name: claim.name.clone(),
                    address,
                    declared: None,
                });
                all.push(server);
            }
            system.proxies[id].servers = all;
            system.forwards[forward].targets = targets;
            system.forwards[forward].elsewhere.splice(0..0, elsewhere);
        }
    }
}

/// A component and one of its ports; `None` is the first port of each instance of an application, whatever its number is.
type Port = (Id<Component>, Option<i64>);

fn port(system: &System, target: &Target) -> Port {
    let listen = &system.listens[target.listen];
    let unit = &system.units[listen.unit];
    let is_main = system.components[unit.component].program == Program::Application
        && unit.listens.first() == Some(&target.listen);
    (unit.component, listen.port.known().copied().filter(|_| !is_main))
}

/// The port that `to=` can name, if these servers have one: all its nodes are among them, or it is reached by a VIP.
fn named(system: &System, targets: &[Target], forwarding: &FxHashSet<Id<ListenClaim>>) -> Option<Port> {
    let mut units: BTreeMap<Port, (FxHashSet<Id<Unit>>, bool)> = BTreeMap::new();
    for target in targets {
        let port = port(system, target);
        // The ports of a proxy are those that forward.
        if !system.components[port.0].program.is_proxy() || forwarding.contains(&target.listen) {
            let (units, by_vip) = units.entry(port).or_default();
            units.insert(system.listens[target.listen].unit);
            *by_vip |= target.vip.is_some();
        }
    }
    let whole = units
        .into_iter()
        .filter(|(port, (units, by_vip))| *by_vip || units.len() == system.components[port.0].units.len());
    whole.rev().max_by_key(|(_, (units, _))| units.len()).map(|(port, _)| port)
}
