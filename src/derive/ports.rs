use std::collections::BTreeMap;
use std::net::IpAddr;

use rustc_hash::{FxHashMap, FxHashSet};

use crate::system::{Host, Id, ListenClaim, PublishClaim, System, Unit};

/// The use of a port of a host.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct PortUse {
    /// The unit.
    pub unit: Id<Unit>,
    /// Its port.
    pub listen: Id<ListenClaim>,
    /// The publish that uses it; `None`: the unit uses host networking, so its port is that of the host.
    pub publish: Option<Id<PublishClaim>>,
    /// The address of the host; `0.0.0.0` is all of them.
    pub bind: IpAddr,
}

/// The used ports of each host: published ports, and ports of units with host networking, one use per address. (Docker
/// ignores published ports of a container with host networking.)
pub(super) fn space(
    system: &System,
    binds: &FxHashMap<Id<ListenClaim>, Vec<IpAddr>>,
) -> BTreeMap<(Id<Host>, i64), Vec<PortUse>> {
    let mut uses = Vec::with_capacity(system.publishes.len());
    for (id, publish) in system.publishes.iter() {
        let (Some(port), Some(bind)) = (publish.port.known(), publish.bind.known()) else { continue };
        if !system.units[publish.unit].on_host_network {
            let (unit, listen) = (publish.unit, publish.listen);
            let used = PortUse { unit, listen, publish: Some(id), bind: *bind };
            uses.push(((publish.host, *port), used));
        }
    }
    // The ports of databases are claimed without their addresses, and a proxy often has the same port on a VIP.
    let databases: FxHashSet<_> = system.databases.iter().map(|(unit, _)| *unit).collect();
    for (listen, claim) in system.listens.iter().filter(|(_, of)| !databases.contains(&of.unit)) {
        let unit = &system.units[claim.unit];
        let binds = binds.get(&listen).filter(|_| unit.on_host_network);
        let (Some(port), Some(binds)) = (claim.port.known(), binds) else { continue };
        for bind in binds {
            let used = PortUse { unit: claim.unit, listen, publish: None, bind: *bind };
            uses.push(((unit.host, *port), used));
        }
    }
    // A sorted list becomes a tree without any search.
    uses.sort_by_key(|(port, _)| *port);
    let ports = uses.chunk_by(|(one, _), (other, _)| one == other);
    ports.map(|uses| (uses[0].0, uses.iter().map(|(_, used)| *used).collect())).collect()
}
