//! The port on which the balancers of a VIP ask each other.

use std::net::IpAddr;

use rustc_hash::FxHashMap;

use crate::system::{Id, Program, Segment, System, Unit, VrrpClaim};

use super::Derived;

/// Plus the VRID, which is unique on its network and stays the same while members come and go.
const FIRST_PORT: i64 = 28_600;

/// Each member asks every other one.
const MOST_MEMBERS: usize = 64;

/// How many VIPs have a `peer-port=` on an address of a network.
pub(super) type WrittenPorts = FxHashMap<(Id<Segment>, Option<IpAddr>, i64), usize>;

pub(super) fn written(system: &System) -> WrittenPorts {
    let mut all = WrittenPorts::default();
    for claim in system.vrrps.values().filter(|claim| asks(claim)) {
        if let Some(port) = claim.peer_port.known() {
            *all.entry((claim.segment, system.private_address(claim), *port)).or_default() += 1;
        }
    }
    all
}

fn asks(claim: &VrrpClaim) -> bool {
    claim.check.is_some() && claim.yields.known() != Some(&false)
}

/// The port on which the balancers of a VIP ask each other; `None` if they do not.
pub(crate) fn peer_port(system: &System, derived: &Derived, claim: &VrrpClaim) -> Option<i64> {
    let units = &system.components[system.units[claim.unit].component].units;
    let vip = *claim.vips.first()?.known()?;
    let is_off = !asks(claim) || units.len() > MOST_MEMBERS;
    // The own address of a member cannot leave it.
    if is_off || units.iter().any(|unit| system.address_on(*unit, claim.segment) == Some(vip)) {
        return None;
    }
    let first = FIRST_PORT + claim.vrid.known()?.rem_euclid(256);
    claim
        .peer_port
        .known()
        .copied()
        .or_else(|| (first..65_536).step_by(256).find(|port| !has_port(system, derived, claim, *port)))
}

/// Whether that port is on the VIP too. nginx would need a socket for every address.
pub(crate) fn is_asked_at_vip(system: &System, claim: &VrrpClaim) -> bool {
    !system.is_public_or_floating(claim) && system.program(claim.unit) != Program::Nginx
}

/// Whether a balancer, the host of any balancer of its component, or another VIP there has this port for something else.
pub(crate) fn has_port(system: &System, derived: &Derived, claim: &VrrpClaim, port: i64) -> bool {
    let own = usize::from(claim.peer_port.known() == Some(&port));
    let is_taken = |id: &Id<Unit>| {
        let (unit, socket) = (&system.units[*id], (claim.segment, system.address_on(*id, claim.segment), port));
        unit.on_host_network && derived.host_ports.contains_key(&(unit.host, port))
            || derived.peer_ports.get(&socket).is_some_and(|vips| *vips > own)
    };
    system.components[system.units[claim.unit].component].units.iter().any(is_taken)
        || derived.unit_ports.contains(&(claim.unit, port))
}
