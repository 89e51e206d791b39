//! The port on which the balancers of a VIP ask each other, so that one without servers or without membership yields.

use std::net::IpAddr;

use serde::Serialize;

use crate::derive::{has_port, is_asked_at_vip, peer_port};
use crate::diagnostic::Diagnostic;
use crate::system::{Fact, Id, Program, Unit, VrrpClaim};

use super::super::Emitter;
use super::super::nginx::Probed;

/// Seconds in which the check of nginx notices a failed server: the interval of the script, and its connections.
const PROBE: u64 = 5;

/// The variables of the check script.
#[derive(Serialize)]
pub(in crate::emit) struct Check {
    peerings: Vec<Peering>,
    /// The VIPs of those that are not asked at the VIP.
    routed_vips: Vec<IpAddr>,
    across_hosts: bool,
    /// `None` for HAProxy.
    nginx: Option<Probed>,
}

/// One VIP, for one of its balancers.
#[derive(Serialize)]
pub(in crate::emit) struct Peering {
    /// Its first address.
    pub(in crate::emit) vip: IpAddr,
    pub(in crate::emit) own: IpAddr,
    pub(in crate::emit) port: i64,
    /// Whether the others reach the holder at the VIP on their own network. If not, each says whether it is the holder.
    pub(in crate::emit) at_vip: bool,
    members: Vec<IpAddr>,
    /// Only its addresses get an answer.
    subnet: Option<String>,
    /// The other subnets of the network, which get one too.
    routed: Vec<String>,
    /// Seconds for which another balancer has to be better: they notice the same failure at different times.
    patience: u64,
    /// Seconds in which another balancer has to take the VIP.
    takeover: u64,
}

impl Emitter<'_> {
    pub(in crate::emit) fn peerings(&self, unit: Id<Unit>) -> Vec<Peering> {
        let claims = self.vrrps_of.get(&unit).into_iter().flatten();
        let interval = self.check_interval(unit);
        claims.filter_map(|claim| self.peering(&self.system.vrrps[*claim], interval)).collect()
    }

    /// The VIP that the balancer gives up for a better one; `None` if the balancers do not ask each other.
    pub(super) fn yielded_vip(&self, claim: &VrrpClaim) -> Option<IpAddr> {
        peer_port(self.system, self.derived, claim).and(self.system.private_address(claim))?;
        claim.vips.first()?.known().copied()
    }

    /// The longest interval of a balancer's checks of its servers, in seconds.
    fn check_interval(&self, unit: Id<Unit>) -> u64 {
        if self.system.program(unit) == Program::Nginx {
            return PROBE;
        }
        let checks = self.proxies_of(unit).into_iter().filter_map(|proxy| proxy.check.as_ref());
        checks.flat_map(|of| [&of.every, &of.down]).filter_map(Fact::known).max().map_or(0, |ms| ms.div_ceil(1_000))
    }

    pub(in crate::emit) fn check_script(&mut self, unit: Id<Unit>, nginx: Option<Probed>) -> Check {
        self.check_peer_ports(unit);
        let peerings = self.peerings(unit);
        let routed_vips = peerings.iter().filter(|of| !of.at_vip).map(|of| of.vip).collect();
        Check { peerings, routed_vips, across_hosts: self.system.units[unit].on_host_network, nginx }
    }

    /// Reports a `peer-port=` that is not free: the proxy would share it, and give clients the answer for balancers.
    fn check_peer_ports(&mut self, unit: Id<Unit>) {
        let tables = self.tables;
        for claim in tables.vrrps_of.get(&unit).into_iter().flatten().map(|id| &tables.system.vrrps[*id]) {
            let Some(&port) = claim.peer_port.known() else { continue };
            if has_port(tables.system, tables.derived, claim, port) {
                self.problems.push(
                    Diagnostic::new("cannot-be-written", format!("the balancers cannot ask each other on port {port}"))
                        .label(claim.peer_port.span(), "the topology uses this port for something else")
                        .help("choose a free port, or leave peer-port= out"),
                );
            }
        }
    }

    fn peering(&self, claim: &VrrpClaim, interval: u64) -> Option<Peering> {
        let system = self.system;
        let port = peer_port(system, self.derived, claim)?;
        let (own, vip) = (system.private_address(claim)?, *claim.vips.first()?.known()?);
        let units = system.components[system.units[claim.unit].component].units.iter();
        let members = units.filter_map(|unit| system.address_on(*unit, claim.segment)).collect();
        Some(Peering {
            vip,
            own,
            port,
            at_vip: is_asked_at_vip(system, claim),
            members,
            subnet: system.segments[claim.segment].subnet.known().map(ToString::to_string),
            routed: system.segments[claim.segment].routed.iter().map(|subnet| subnet.value.to_string()).collect(),
            patience: 2 * interval + 5,
            takeover: claim.silence().unwrap_or_default().div_ceil(1_000) + 4,
        })
    }
}
