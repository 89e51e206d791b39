//! Ports on which a balancer certainly does not listen.

use rustc_hash::{FxHashMap, FxHashSet};

use crate::readers::claims::Builder;
use crate::readers::claims::closed::{Closed, Destination, Ports};
use crate::releases::AMQP_PORTS;
use crate::suggest::is_one_step;
use crate::system::{Id, ListenClaim, Program};

/// Ports of one member that are compared at most.
const MOST: usize = 64;

pub(super) fn find(builder: &Builder<'_>, ports: &Ports, destinations: &[Destination]) -> Vec<Option<Closed>> {
    let system = &builder.system;
    // Balancers whose files name every port.
    let proxies = system.processes.values().map(|claim| claim.unit);
    let whole: FxHashSet<_> = proxies.filter(|unit| system.program(*unit) == Program::Haproxy).collect();
    // The ports to which a balancer forwards, each with its own port for that.
    let mut behind = FxHashMap::default();
    for server in system.server_addresses.values() {
        let forward = &system.forwards[server.forward];
        if let (Some(port), Some(listen)) = (server.port.known(), forward.listen) {
            behind.entry((forward.unit, *port)).or_insert(listen);
        }
    }
    // A VIP of balancers. Their machines can have other programs, so the port has to resemble one of theirs.
    let at_vip = |to: &Destination| {
        let port = to.port.value;
        let unit =
            builder.holder_of(&to.host.value).filter(|unit| whole.contains(unit) && !ports.unsure.contains(unit))?;
        let resembles = |listen: &Id<ListenClaim>| {
            let own = system.listens[*listen].port.known();
            // 443 and 8443, or 8080 and 8081, are often two programs.
            own.is_some_and(|own| AMQP_PORTS.contains(own) && is_one_step(&own.to_string(), &port.to_string()))
        };
        let similar = || system.units[unit].listens.iter().copied().take(MOST).find(resembles);
        let meant = behind.get(&(unit, port)).copied().filter(|_| AMQP_PORTS.contains(&port)).or_else(similar);
        (!to.is_check && (meant.is_some() || !system.units[unit].on_host_network)).then_some((unit, meant, false))
    };
    let closed = |to: &Destination| match builder.container_at(to.from, &to.host.value) {
        Some(unit) => whole.contains(&unit).then_some((unit, Some(*system.units[unit].listens.first()?), false)),
        None => at_vip(to),
    };
    destinations.iter().map(closed).collect()
}
