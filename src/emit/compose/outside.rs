use std::collections::BTreeSet;
use std::net::SocketAddr;

use serde::Serialize;

use crate::emit::Emitter;
use crate::system::{Host, Id};

/// A server that hacc did not build, and a port of this host that forwards to it, or a broker that connects to it.
#[derive(Serialize)]
pub(super) struct Outside {
    /// `address:port`
    address: String,
    service: String,
    name: String,
}

impl Emitter<'_> {
    /// The servers elsewhere to which this host connects, by address.
    pub(super) fn outside(&self, host: Id<Host>) -> Vec<Outside> {
        let mut all: BTreeSet<(SocketAddr, &str, &str)> = BTreeSet::new();
        for id in self.units_on[host.index()].values().flatten() {
            let unit = &self.system.units[*id];
            // Of shovels and upstreams: the broker itself connects.
            for forward in self.clients_of.get(id).into_iter().flatten() {
                let servers = &self.system.forwards[*forward].elsewhere;
                all.extend(servers.iter().map(|server| (server.address.value, unit.name.value.as_str(), "amqp")));
            }
            for listen in &unit.listens {
                let Some(forward) = self.forward_from.get(listen) else { continue };
                let name = self.system.listens[*listen].name.as_str();
                let servers = &self.system.forwards[*forward].elsewhere;
                all.extend(servers.iter().map(|server| (server.address.value, unit.name.value.as_str(), name)));
            }
        }
        let outside = |(address, service, name): (SocketAddr, &str, &str)| Outside {
            address: address.to_string(),
            service: service.to_owned(),
            name: name.to_owned(),
        };
        all.into_iter().map(outside).collect()
    }
}
