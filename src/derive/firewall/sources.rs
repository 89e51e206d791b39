//! The sources of each port.

use std::collections::BTreeSet;
use std::net::IpAddr;

use ipnet::IpNet;
use rustc_hash::{FxHashMap, FxHashSet};

use crate::derive::Derived;
use crate::system::{Component, Id, ListenClaim, PortProtocol, Program, Segment, SegmentKind, System, Unit};
use crate::values::{CheckKind, CheckPort, Side};

use super::Source;

/// The ports with one number on all members of a component: a VIP leads to any of them, and a proxy can have several names for
/// one socket.
type Key = (Id<Component>, Option<i64>);

pub(super) struct Sources<'a> {
    system: &'a System,
    /// Those that the topology names.
    named: FxHashMap<Key, BTreeSet<Source>>,
    /// The ports for clients that the topology does not have.
    entries: FxHashSet<Key>,
    /// The ports of public entries.
    public: FxHashSet<Key>,
    /// The members with `listen-on="all"`.
    on_all: FxHashSet<Id<Unit>>,
    lans: Vec<&'a Segment>,
}

fn key(system: &System, id: Id<ListenClaim>) -> Key {
    let listen = &system.listens[id];
    (system.units[listen.unit].component, listen.port.known().copied())
}

/// Whether the members of a component connect to each other at a port. Of a service, hacc cannot rule it out.
fn is_between_members(system: &System, listen: &ListenClaim) -> bool {
    match system.program(listen.unit) {
        Program::Rabbitmq => matches!(&*listen.name, "epmd" | "dist" | "health"),
        // Before its start, a server asks the API of the others whether it is still a member.
        Program::Consul => listen.name != "dns",
        program => program == Program::Service,
    }
}

impl<'a> Sources<'a> {
    pub(super) fn of(system: &'a System, derived: &Derived) -> Self {
        let on_all = system.containers.values().filter(|claim| claim.listens_on_all.known() == Some(&true));
        let mut sources = Self {
            system,
            named: FxHashMap::default(),
            entries: FxHashSet::default(),
            public: system.public_ports.keys().map(|id| key(system, *id)).collect(),
            on_all: on_all.map(|claim| claim.unit).collect(),
            lans: system.segments.values().filter(|segment| segment.kind == SegmentKind::Lan).collect(),
        };
        for (id, listen) in system.listens.iter().filter(|(_, listen)| is_between_members(system, listen)) {
            sources.add_member(listen.unit, id);
        }
        for (port, from) in crate::derive::witness_ports(system) {
            sources.add(port, Source::Members(from));
        }
        sources.add_forwards(derived);
        for id in system.monitoring.iter().flat_map(|claim| &claim.listens) {
            sources.add(*id, Source::Prometheus);
        }
        for claim in &system.admits {
            let keys: FxHashSet<Key> = claim.listens.iter().map(|id| key(system, *id)).collect();
            for key in keys {
                sources.named.entry(key).or_default().extend(claim.sources.iter().copied().map(Source::Admitted));
            }
        }
        sources.add_entries(derived);
        sources.add_clients_of_sentinels();
        sources
    }

    fn add(&mut self, to: Id<ListenClaim>, source: Source) {
        self.named.entry(key(self.system, to)).or_default().insert(source);
    }

    fn add_member(&mut self, from: Id<Unit>, to: Id<ListenClaim>) {
        self.add(to, Source::Members(self.system.units[from].component));
    }

    /// Proxies with their checks, `env to=`, links, and the clients of a registry.
    fn add_forwards(&mut self, derived: &Derived) {
        let system = self.system;
        let checks: FxHashMap<_, _> =
            system.proxies.values().filter_map(|proxy| Some((proxy.forward, proxy.check.as_ref()?))).collect();
        let mut published: FxHashMap<Id<Unit>, Vec<_>> = FxHashMap::default();
        for claim in system.publishes.values() {
            published.entry(claim.unit).or_default().push((claim.listen, claim.port.known().copied()));
        }
        // A number may be that of the container, or of its host.
        let numbered = |unit: Id<Unit>, number: i64| {
            let own = system.units[unit].listens.iter().map(|id| (*id, system.listens[*id].port.known().copied()));
            let all = own.chain(published.get(&unit).into_iter().flatten().copied());
            all.filter(|(_, port)| *port == Some(number)).map(|(id, _)| id).collect::<Vec<_>>()
        };
        let named = |unit: Id<Unit>, name: &str| {
            system.units[unit].listens.iter().copied().filter(|id| system.listens[*id].name == name).collect::<Vec<_>>()
        };
        for (id, forward) in system.forwards.iter() {
            let declared = forward.elsewhere.iter().filter_map(|server| server.declared);
            for server in forward.targets.iter().map(|target| target.listen).chain(declared) {
                self.add_member(forward.unit, server);
                let Some(check) = checks.get(&id) else { continue };
                let unit = system.listens[server].unit;
                let checked = match check.asks.port.as_ref().map(|port| &port.value) {
                    Some(CheckPort::Name(name)) => named(unit, name),
                    Some(CheckPort::Number(number)) => numbered(unit, *number),
                    None if check.kind.known() == Some(&CheckKind::Member) => named(unit, "health"),
                    None => continue,
                };
                for port in checked {
                    self.add_member(forward.unit, port);
                }
            }
        }
        for (balancer, probes) in derived.monitored.iter().flat_map(|monitored| &monitored.probes) {
            for (unit, _, number) in probes.iter().flat_map(|probe| &probe.servers) {
                for port in numbered(*unit, *number) {
                    self.add_member(*balancer, port);
                }
            }
        }
    }

    fn add_entries(&mut self, derived: &Derived) {
        let system = self.system;
        // With the ACLs that hacc adds, no client outside has a token yet.
        let protected = system.consuls.values().filter(|claim| claim.acl.secret().is_some() && claim.acl.is_written());
        let protected: FxHashSet<_> = protected.map(|claim| claim.unit).collect();
        let proxied = system.forwards.values().filter(|claim| claim.listen.is_some()).flat_map(|claim| &claim.targets);
        let proxied: FxHashSet<Key> = proxied.map(|target| key(system, target.listen)).collect();
        let given = derived.entries.iter().flat_map(|entry| &entry.addresses).map(|address| address.listen);
        let given: FxHashSet<Key> = given.map(|id| key(system, id)).collect();
        for (id, listen) in system.listens.iter() {
            let (program, key) = (system.program(listen.unit), key(system, id));
            let is_entry = match program {
                _ if program.is_proxy() && (program.info().is_client_port)(&listen.name) => true,
                // Without ACLs, every client could change what nginx follows.
                Program::Consul => given.contains(&key) && listen.name == "http" && protected.contains(&listen.unit),
                Program::Rabbitmq => given.contains(&key) && !is_between_members(system, listen),
                // A Sentinel sends its clients to the servers themselves.
                _ if system.declared_protocol(listen).is_some_and(|of| of.value == PortProtocol::Redis) => {
                    given.contains(&key) || !proxied.contains(&key) && system.units[listen.unit].on_host_network
                }
                _ => given.contains(&key),
            };
            self.entries.extend(is_entry.then_some(key));
        }
    }

    /// A Sentinel sends its clients to the servers that name it. On a bridge, it tells addresses that no rule covers.
    fn add_clients_of_sentinels(&mut self) {
        let system = self.system;
        let speaks = |id: Id<ListenClaim>, protocol: PortProtocol| {
            system.declared_protocol(&system.listens[id]).is_some_and(|of| of.value == protocol)
        };
        let mut pairs: BTreeSet<(Key, Key)> = BTreeSet::new();
        for forward in system.forwards.values().filter(|claim| system.units[claim.unit].on_host_network) {
            for target in forward.targets.iter().filter(|target| speaks(target.listen, PortProtocol::Sentinel)) {
                let servers = system.units[forward.unit].listens.iter().filter(|id| speaks(**id, PortProtocol::Redis));
                pairs.extend(servers.map(|id| (key(system, target.listen), key(system, *id))));
            }
        }
        for (sentinel, server) in pairs {
            let mut clients = self.named.get(&sentinel).cloned().unwrap_or_default();
            clients.remove(&Source::Prometheus);
            self.named.entry(server).or_default().extend(clients);
            if self.entries.contains(&sentinel) {
                self.entries.insert(server);
            }
        }
    }

    /// The sources of a port at these addresses of its host; none stand for all.
    pub(super) fn of_port(&self, id: Id<ListenClaim>, addresses: &[IpAddr], is_published: bool) -> BTreeSet<Source> {
        let (system, key) = (self.system, key(self.system, id));
        if addresses.iter().any(IpAddr::is_loopback) {
            return BTreeSet::new();
        }
        let mut sources = self.named.get(&key).cloned().unwrap_or_default();
        let is_public = system.side_of(id) == Side::Public || self.public.contains(&key);
        if !is_public && !self.entries.contains(&key) {
            return sources;
        }
        let unit = system.listens[id].unit;
        let program = system.program(unit);
        let own = if is_published { addresses.to_vec() } else { system.lan_addresses(unit) };
        let lans = self.lans.iter().filter(|lan| own.iter().any(|ip| lan.subnet_of(ip).is_some()));
        let subnets: Vec<_> = lans.flat_map(|lan| lan.subnets()).map(|of| Source::Lan(IpNet::V4(of.value))).collect();
        let is_wide = if is_published {
            // Where another component connects, that explains the publish.
            let is_used = sources.iter().any(|source| matches!(source, Source::Members(id) if *id != key.0));
            subnets.is_empty() && (program.is_proxy() || !is_used)
        } else {
            // A program of the user may listen on every address without being told to.
            addresses.is_empty() && (!program.is_foreign() || self.on_all.contains(&unit))
        };
        if is_public || is_wide {
            sources.insert(Source::Anyone);
        } else if !subnets.is_empty() {
            // Containers have the address of their host only at other hosts: they would lose a VIP that moves to their own.
            sources.extend(subnets.into_iter().chain([Source::Bridges]));
        }
        sources
    }
}
