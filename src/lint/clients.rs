//! From where clients can connect to a component: other declared components, and its published ports.

use rustc_hash::{FxHashMap, FxHashSet};

use crate::source::Span;
use crate::system::{Component, Host, Id, ListenClaim, PublishClaim, Segment, SegmentKind, System, Unit};

use super::Context;

/// A port of all nodes of a component.
type Port<'a> = (Id<Component>, &'a str);

/// How a client connects to a component.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum WayIn {
    /// From other machines, or from a declared component.
    Open,
    /// Only from its host: this port is published on 127.0.0.1.
    Host(Id<PublishClaim>),
    /// Only from containers on its bridges: no port for clients is published.
    Bridge,
}

/// Which ports clients can reach.
pub(super) struct Clients<'a> {
    system: &'a System,
    /// Ports to which a declared component connects, or that are open to other machines.
    open: FxHashSet<Port<'a>>,
    /// Ports that are published only for their host.
    local: FxHashMap<Port<'a>, Id<PublishClaim>>,
    /// Bridges on which an application runs: what it connects to is not declared.
    segments: FxHashSet<Id<Segment>>,
    /// Hosts with an application that uses host networking, which can reach all bridges of the host.
    hosts: FxHashSet<Id<Host>>,
}

impl<'a> Clients<'a> {
    pub(super) fn of(context: &Context<'a>) -> Self {
        let system = context.system;
        let port = |listen: Id<ListenClaim>| {
            let listen = &system.listens[listen];
            (system.units[listen.unit].component, listen.name.as_str())
        };
        let mut open: FxHashSet<Port<'a>> =
            system.forwards.values().flat_map(|forward| &forward.targets).map(|target| port(target.listen)).collect();
        // Servers given by an address that belongs to a port of the topology.
        let by_address = system.forwards.values().flat_map(|forward| &forward.elsewhere);
        open.extend(by_address.filter_map(|server| server.declared).map(port));
        let public = context.derived.binds.iter().filter(|(_, binds)| binds.iter().any(|ip| !ip.is_loopback()));
        open.extend(public.map(|(listen, _)| port(*listen)));
        let mut local = FxHashMap::default();
        for (id, publish) in system.publishes.iter().filter(|(_, publish)| !system.units[publish.unit].on_host_network)
        {
            if publish.bind.known().is_some_and(std::net::IpAddr::is_loopback) {
                local.entry(port(publish.listen)).or_insert(id);
            } else {
                open.insert(port(publish.listen));
            }
        }
        let applications = system.units.values().filter(|unit| system.components[unit.component].program.is_foreign());
        let (mut segments, mut hosts) = (FxHashSet::default(), FxHashSet::default());
        for unit in applications {
            segments.extend(unit.addresses.iter().map(|id| system.addresses[*id].segment));
            if unit.on_host_network {
                hosts.insert(unit.host);
            }
        }
        Self { system, open, local, segments, hosts }
    }

    /// Whether a port is open to other machines, or a declared component connects to it.
    pub(super) fn reach(&self, component: Id<Component>, port: &str) -> bool {
        self.open.contains(&(component, port))
    }

    /// Whether a port is published only for its host.
    pub(super) fn is_local(&self, component: Id<Component>, port: &str) -> bool {
        self.local.contains_key(&(component, port))
    }

    /// Whether an application runs beside a unit, and can connect to all its ports.
    pub(super) fn beside(&self, unit: Id<Unit>) -> bool {
        let unit = &self.system.units[unit];
        let mut segments = unit.addresses.iter().map(|id| self.system.addresses[*id].segment);
        self.hosts.contains(&unit.host) || segments.any(|segment| self.segments.contains(&segment))
    }

    /// How clients connect to a component; `None` if it has no port for them.
    pub(super) fn way_in(&self, id: Id<Component>) -> Option<WayIn> {
        let component = &self.system.components[id];
        let listens = component.units.iter().flat_map(|unit| &self.system.units[*unit].listens);
        let mut ports = listens
            .map(|listen| self.system.listens[*listen].name.as_str())
            .filter(|port| (component.program.info().is_client_port)(port));
        // It has no port for clients.
        ports.clone().next()?;
        if ports.clone().any(|port| self.reach(id, port)) || component.units.iter().any(|unit| self.beside(*unit)) {
            return Some(WayIn::Open);
        }
        let local = ports.find_map(|port| self.local.get(&(id, port)));
        Some(local.map_or(WayIn::Bridge, |publish| WayIn::Host(*publish)))
    }
}

/// The bridges on which the nodes of a component are ("`front` of host `vm`"), each with its declaration if it has one.
pub(super) fn bridges(system: &System, component: Id<Component>) -> Vec<(String, Span)> {
    let units = system.components[component].units.iter();
    let addresses = units.flat_map(|unit| &system.units[*unit].addresses).map(|id| &system.addresses[*id]);
    let mut seen = FxHashSet::default();
    let segments = addresses.map(|claim| claim.segment).filter(|segment| seen.insert(*segment));
    let named = segments.filter_map(|id| {
        let segment = &system.segments[id];
        let host = &system.hosts[segment.host()?].name.value;
        let at = if matches!(segment.kind, SegmentKind::Bridge(_)) { segment.name.span } else { Span::NONE };
        Some((format!("`{}` of host `{host}`", segment.name.value), at))
    });
    named.collect()
}
