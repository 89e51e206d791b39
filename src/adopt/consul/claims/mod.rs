//! Consul: servers, agents and their ports.
//!
//! Defaults are those of Consul 1.21 (`agent/config/default.go`).

mod agent;
mod clusters;
mod keys;

use std::net::IpAddr;

use crate::adopt::claims::{Builder, ClaimPass};
use crate::adopt::folder::Folder;
use crate::adopt::machines::Member;
use crate::source::{Span, Spanned};
use crate::system::{ConsulClaim, Fact, Id, ListenClaim, Origin, Program, Transport, Unit, Value};
use crate::values::{ANY_ADDRESS, LOOPBACK, listened};
use agent::Agent;

/// Ports by name: the key under `ports`, the option, the default, the key of the address on which it listens, and the transport.
const PORTS: [(&str, &str, &str, i64, &str, Transport); 6] = [
    ("http", "http", "http-port", 8500, "client_addr", Transport::Tcp),
    ("dns", "dns", "dns-port", 8600, "client_addr", Transport::TcpAndUdp),
    // Closed by default.
    ("grpc", "grpc", "grpc-port", -1, "client_addr", Transport::Tcp),
    ("server", "server", "server-port", 8300, "bind_addr", Transport::Tcp),
    ("serf", "serf_lan", "serf-lan-port", 8301, "bind_addr", Transport::TcpAndUdp),
    ("serf-wan", "serf_wan", "serf-wan-port", 8302, "bind_addr", Transport::TcpAndUdp),
];

pub(super) struct Pass;

impl<'f> ClaimPass<'f> for Pass {
    fn member(&mut self, builder: &mut Builder<'f>, member: &'f Member, unit: Id<Unit>) {
        builder.consul(member, unit);
    }

    fn finish(&mut self, builder: &mut Builder<'f>) {
        builder.consul_clusters();
        builder.keys();
    }
}

impl<'f> Builder<'f> {
    /// What a Consul server or agent claims.
    fn consul(&mut self, member: &'f Member, unit: Id<Unit>) {
        let Some(agent) = Agent::of(self.folder, member).filter(|_| member.program == Program::Consul) else { return };
        let server = agent.is_server();
        for (name, key, option, default, address, transport) in PORTS {
            if !server && matches!(name, "server" | "serf-wan") {
                continue;
            }
            let port = agent.port(key, option).unwrap_or_else(|| Fact::usual(default));
            // -1 closes it.
            if port.known().is_some_and(|port| *port < 0) {
                continue;
            }
            self.listen(ListenClaim {
                unit,
                name: name.to_owned(),
                port,
                bind: bind(&agent, key, address),
                transport,
                protocol: None,
                tls: false,
                key: None,
            });
        }
        let gossip = match agent.text("encrypt") {
            Some(Fact { value: Value::Known(key), origin }) => {
                let at = if let Origin::Written(at) = origin { at } else { Span::NONE };
                self.secret(&key, at)
            }
            Some(unknown) => unknown,
            None => agent.absent(),
        };
        let claim = ConsulClaim {
            unit,
            // Servers that join each other are put together when all are known.
            cluster: self.system.units[unit].component,
            node: agent.text("node_name").unwrap_or_else(|| agent.absent()),
            datacenter: agent.text("datacenter").unwrap_or_else(|| match agent.absent() {
                Fact { value: Value::Absent, .. } => Fact::usual("dc1".to_owned()),
                unknown => unknown,
            }),
            bootstrap_expect: agent.number("bootstrap_expect").unwrap_or_else(|| match agent.absent() {
                Fact { value: Value::Absent, .. } => Fact::usual(0),
                Fact { origin, .. } => Fact { value: Value::unresolved(""), origin },
            }),
            gossip,
        };
        if server {
            self.system.consuls.push(claim);
        } else {
            self.system.consul_clients.push(claim);
        }
    }
}

/// Whether the files show that a member is a server of Consul.
pub(super) fn is_server(folder: &Folder, member: &Member) -> bool {
    Agent::of(folder, member).is_some_and(|agent| agent.is_server())
}

/// The address on which a port listens; `None` if only the running program knows it. A default has no place.
fn bind(agent: &Agent<'_>, port: &str, key: &'static str) -> Option<Spanned<IpAddr>> {
    let is_client = key == "client_addr";
    let own = if is_client { agent.address(port) } else { None };
    match own.or_else(|| agent.text(key)) {
        Some(written) => Some(Spanned::new(listened(written.known()?.parse().ok()?), written.span())),
        None if is_client => agent.knows_client().then_some(Spanned::new(LOOPBACK, Span::NONE)),
        None => Some(Spanned::new(ANY_ADDRESS, Span::NONE)),
    }
}

/// The name of a default port. That between datacenters keeps its number as name.
pub(super) fn port_name(port: i64) -> Option<&'static str> {
    PORTS.iter().find_map(|&(name, _, _, default, ..)| (default == port && name != "serf-wan").then_some(name))
}
