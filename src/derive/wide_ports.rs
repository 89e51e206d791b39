//! Ports that the user's own lines keep on every address of a host.

use std::net::IpAddr;

use rustc_hash::{FxHashMap, FxHashSet};

use crate::releases::Protocol;
use crate::system::native::Statement;
use crate::system::{Id, ListenClaim, Program, System};
use crate::values::ANY_ADDRESS;

type Binds = FxHashMap<Id<ListenClaim>, Vec<IpAddr>>;

/// Gives [these ports](wide_ports) every address.
pub(super) fn widened(system: &System, mut binds: Binds) -> Binds {
    for id in wide_ports(system) {
        let listen = &system.listens[id];
        if listen.bind.is_none() && (system.program(listen.unit).info().is_client_port)(&listen.name) {
            binds.entry(id).and_modify(|addresses| *addresses = vec![ANY_ADDRESS]);
        }
    }
    binds
}

/// Ports for clients that are published on every address, that `set` opens, or that native lines open too. nginx would send all
/// requests to the server with the exact address, and a native `bind` would no longer replace hacc's.
fn wide_ports(system: &System) -> FxHashSet<Id<ListenClaim>> {
    let published = system.publishes.values().filter(|claim| {
        let listen = &system.listens[claim.listen];
        let is_plugin = ["mqtt", "stomp", "stream"].contains(&&*listen.name) || listen.name.starts_with("web-");
        let program = system.program(claim.unit);
        claim.bind.known().is_some_and(IpAddr::is_unspecified)
            && claim.port.known() == listen.port.known()
            && (is_plugin || matches!(program, Program::Haproxy | Program::Nginx))
    });
    let mut wide: FxHashSet<_> = published.map(|claim| claim.listen).collect();
    wide.extend(system.listens.iter().filter(|(_, of)| of.key.is_some() && of.port.is_written()).map(|(id, _)| id));
    // The addresses of the plugins for browsers were tried from RabbitMQ 3.10 on. Their key `listener` has an address of its own.
    let own =
        system.settings.values().filter(|of| of.key.value.starts_with("web_") && of.key.value.contains(".listener"));
    let own: FxHashSet<_> = own.map(|of| of.cluster).collect();
    for (id, listen) in system.listens.iter().filter(|(_, of)| of.protocol == Some(Protocol::WebSocket)) {
        let cluster = system.units[listen.unit].component;
        let is_tried = system.components[cluster].release.version.known().is_some_and(|of| of.at_least(3, 10, 0));
        wide.extend((own.contains(&cluster) || !is_tried).then_some(id));
    }
    for (unit, natives) in system.natives.iter().filter(|(unit, _)| system.units[**unit].on_host_network) {
        let (mut ports, mut all) = (FxHashSet::<i64>::default(), false);
        for native in natives {
            all |= native.section == "http" && native.content.statements.iter().any(|line| line.word(0) == "include");
            let mut lines: Vec<&Statement> = native.content.statements.iter().collect();
            while let Some(line) = lines.pop() {
                lines.extend(line.children());
                match line.word(0) {
                    "bind" | "listen" => {
                        ports.extend(
                            line.word(1).split(',').filter_map(|of| of.rsplit(':').next()?.parse::<i64>().ok()),
                        );
                    }
                    "server" if line.block.is_some() && line.children().iter().all(|of| of.word(0) != "listen") => {
                        ports.insert(80);
                    }
                    word => all |= word.starts_with("virtual_ipaddress"),
                }
            }
        }
        let is_named =
            |id: &&Id<ListenClaim>| system.listens[**id].port.known().is_some_and(|port| ports.contains(port));
        wide.extend(system.units[*unit].listens.iter().filter(|id| all || is_named(id)));
    }
    wide
}
