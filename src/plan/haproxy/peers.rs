//! The port on which the balancers of a VIP ask each other, so that one without servers or without membership yields.

use std::net::IpAddr;

use serde::Serialize;

use crate::system::{Fact, Id, Unit, VrrpClaim};

use super::super::Planner;

/// Plus the VRID, which is unique on its network and stays the same while members come and go.
const FIRST_PORT: i64 = 28_600;

/// Each member asks every other one.
const MOST_MEMBERS: usize = 64;

/// One VIP, for one of its balancers.
#[derive(Serialize)]
pub(in crate::plan) struct Peering {
    /// Its first address.
    pub(in crate::plan) vip: IpAddr,
    pub(in crate::plan) own: IpAddr,
    pub(in crate::plan) port: i64,
    members: Vec<IpAddr>,
    /// Seconds for which another balancer has to be better: they notice the same failure at different times.
    patience: u64,
    /// Seconds in which another balancer has to take the VIP.
    takeover: u64,
}

impl Planner<'_> {
    pub(in crate::plan) fn peerings(&self, unit: Id<Unit>) -> Vec<Peering> {
        let claims = self.vrrps_of.get(&unit).into_iter().flatten();
        claims.filter_map(|claim| self.peering(&self.system.vrrps[*claim])).collect()
    }

    pub(super) fn peering(&self, claim: &VrrpClaim) -> Option<Peering> {
        let system = self.system;
        let units = &system.components[system.units[claim.unit].component].units;
        if claim.check.is_none() || claim.yields.known() == Some(&false) || units.len() > MOST_MEMBERS {
            return None;
        }
        let address = |unit: &Id<Unit>| {
            let mut all = system.units[*unit].addresses.iter().map(|id| &system.addresses[*id]);
            all.find(|of| of.segment == claim.segment)?.ip.known().copied()
        };
        let (own, vip) = (address(&claim.unit)?, *claim.vips.first()?.known()?);
        let members: Vec<IpAddr> = units.iter().filter_map(address).collect();
        // The own address of a member cannot leave it.
        if members.contains(&vip) {
            return None;
        }
        let is_used = |port: i64| {
            let mut hosts = units.iter().map(|unit| system.units[*unit].host);
            hosts.any(|host| self.derived.host_ports.contains_key(&(host, port)))
                || system.units[claim.unit].listens.iter().any(|id| system.listens[*id].port.known() == Some(&port))
        };
        let first = FIRST_PORT + claim.vrid.known()?.rem_euclid(256);
        let chosen = || (first..65_536).step_by(256).find(|port| !is_used(*port));
        let proxies = self.proxies_of(claim.unit);
        let checks = proxies.iter().filter_map(|proxy| proxy.check.as_ref());
        let interval = checks.flat_map(|of| [&of.every, &of.down]).filter_map(Fact::known).max();
        Some(Peering {
            vip,
            own,
            port: claim.peer_port.known().copied().or_else(chosen)?,
            members,
            patience: 2 * interval.map_or(0, |ms| ms.div_ceil(1_000)) + 5,
            takeover: claim.silence().unwrap_or_default().div_ceil(1_000) + 4,
        })
    }
}
