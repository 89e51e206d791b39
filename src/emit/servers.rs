//! Where the ports of a unit listen, and the servers to which they forward.

use std::net::IpAddr;

use crate::derive::Way;
use crate::system::{ForwardClaim, Id, ListenClaim, MEMBER_PORT, ProxyClaim, Unit};

use super::Emitter;

/// A server to which a port forwards connections.
pub(super) struct Server {
    pub(super) name: String,
    pub(super) ip: IpAddr,
    pub(super) port: i64,
    /// The address of a broker's membership check; `None` if it cannot be reached.
    pub(super) gate: Option<i64>,
    /// The unit that it leads to, and whether through a published port; `None`: it runs elsewhere.
    pub(super) unit: Option<(Id<Unit>, bool)>,
}

impl<'a> Emitter<'a> {
    /// How the ports of a unit forward, in the order of declaration.
    pub(super) fn proxies_of(&self, unit: Id<Unit>) -> Vec<&'a ProxyClaim> {
        let system = self.system;
        let proxies = system.units[unit].listens.iter().filter_map(|listen| self.proxy_of.get(listen));
        proxies.map(|proxy| &system.proxies[*proxy]).collect()
    }

    /// The servers to which `listen` forwards.
    pub(super) fn servers(&self, listen: Id<ListenClaim>) -> Vec<Server> {
        self.forward_from.get(&listen).map_or_default(|forward| self.servers_of(*forward))
    }

    /// The servers that `forward` leads to.
    pub(super) fn servers_of(&self, forward: Id<ForwardClaim>) -> Vec<Server> {
        let claim = &self.system.forwards[forward];
        let routes = self.routes_of.get(&forward).into_iter().flatten().map(|n| &self.derived.routes[*n]);
        let elsewhere = claim.elsewhere.iter().map(|server| Server {
            name: server.name.value.clone(),
            ip: server.address.value.ip(),
            port: i64::from(server.address.value.port()),
            gate: None,
            unit: None,
        });
        routes
            .filter_map(|route| {
                let unit = self.system.listens[claim.targets.get(route.target)?.listen].unit;
                let (ip, port, published) = match route.way {
                    Way::Direct { ip, port, .. } | Way::Routed { ip, port } => (ip, port, false),
                    Way::Published { ip, port, .. } => (ip, port, true),
                    Way::None { ip, port } => (ip?, port, false),
                    // Only hand-written files have it, and hacc writes none for them.
                    Way::Near { .. } => return None,
                };
                let gate = if published { self.published_port(unit, ip, "health") } else { Some(MEMBER_PORT) };
                let name = self.system.units[unit].name.value.clone();
                Some(Server { name, ip, port, gate, unit: Some((unit, published)) })
            })
            .chain(elsewhere)
            .collect()
    }

    /// The port of the host on which other machines can reach a port of a unit.
    pub(super) fn published_port(&self, unit: Id<Unit>, ip: IpAddr, name: &str) -> Option<i64> {
        let claims = self.publishes_of.get(&unit).into_iter().flatten().map(|claim| &self.system.publishes[*claim]);
        claims
            .filter(|claim| self.system.listens[claim.listen].name == name)
            .filter(|claim| claim.bind.known().is_some_and(|bind| *bind == ip || bind.is_unspecified()))
            .find_map(|claim| claim.port.known().copied())
    }

    /// The addresses of the host on which a port of a unit with host networking listens; empty for other units.
    pub(super) fn binds_of(&self, unit: Id<Unit>, port: &str) -> &[IpAddr] {
        let listen = self.listen_of.get(&(unit, port));
        listen.and_then(|listen| self.derived.binds.get(listen)).map_or(&[], Vec::as_slice)
    }
}
