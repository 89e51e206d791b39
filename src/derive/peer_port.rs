//! The port on which the balancers of a VIP ask each other.

use crate::system::{Id, Program, System, Unit, VrrpClaim};

use super::Derived;

/// Plus the VRID, which is unique on its network and stays the same while members come and go.
const FIRST_PORT: i64 = 28_600;

/// Each member asks every other one.
const MOST_MEMBERS: usize = 64;

/// The port on which the balancers of a VIP ask each other; `None` if they do not.
pub(crate) fn peer_port(system: &System, derived: &Derived, claim: &VrrpClaim) -> Option<i64> {
    let units = &system.components[system.units[claim.unit].component].units;
    let vip = *claim.vips.first()?.known()?;
    let is_off = claim.check.is_none() || claim.yields.known() == Some(&false) || units.len() > MOST_MEMBERS;
    // The own address of a member cannot leave it.
    if is_off || units.iter().any(|unit| system.address_on(*unit, claim.segment) == Some(vip)) {
        return None;
    }
    let first = FIRST_PORT + claim.vrid.known()?.rem_euclid(256);
    claim
        .peer_port
        .known()
        .copied()
        .or_else(|| (first..65_536).step_by(256).find(|port| !has_port(system, derived, claim.unit, *port)))
}

/// Whether that port is on the VIP too. nginx would need a socket for every address.
pub(crate) fn is_asked_at_vip(system: &System, claim: &VrrpClaim) -> bool {
    !system.is_public_or_floating(claim) && system.program(claim.unit) != Program::Nginx
}

/// Whether a balancer, or the host of any balancer of its component, has this port for something else.
pub(crate) fn has_port(system: &System, derived: &Derived, unit: Id<Unit>, port: i64) -> bool {
    let mut all = system.components[system.units[unit].component].units.iter().map(|id| &system.units[*id]);
    all.any(|of| of.on_host_network && derived.host_ports.contains_key(&(of.host, port)))
        || derived.unit_ports.contains(&(unit, port))
}
