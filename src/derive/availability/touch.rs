//! What an entry depends on: everything through which, or to which, its clients can ever be forwarded.

use std::collections::BTreeSet;

use crate::derive::Way;
use crate::system::{Component, Host, Id, ListenClaim, Segment, Unit, VrrpClaim};

use super::{Availability, Entry};

/// The parts of a system that clients of an entry can need. Other parts can fail without an effect on them.
#[derive(Clone, Debug, Default)]
pub struct Touched {
    /// Units that forward or serve, and the other members of their clusters.
    pub units: BTreeSet<Id<Unit>>,
    /// The components that serve in the end.
    pub ends: BTreeSet<Id<Component>>,
    /// Connections of units to networks.
    pub links: BTreeSet<(Id<Unit>, Id<Segment>)>,
    /// VIPs on the way, by their numbers in [`Derived::vrrp_groups`](crate::derive::Derived::vrrp_groups).
    pub groups: BTreeSet<usize>,
    /// Hosts that are reached, or reach others, over the network between them.
    pub cables: BTreeSet<Id<Host>>,
    /// The ports to which clients connect first.
    pub first: Vec<Id<ListenClaim>>,
    /// Each port that forwards, with one of those to which it forwards, and whether a VIP is between them.
    pub hops: Vec<(Id<ListenClaim>, Id<ListenClaim>, bool)>,
}

impl Availability<'_> {
    /// What clients need that use any of these entries.
    #[must_use]
    pub fn touched(&self, entries: &[Entry]) -> Touched {
        let mut touched = Touched::default();
        let mut next = Vec::new();
        for entry in entries {
            match *entry {
                Entry::Host(host, port) => {
                    touched.cables.insert(host);
                    let uses = self.derived.host_ports.get(&(host, port)).into_iter().flatten();
                    next.extend(uses.filter(|of| !of.bind.is_loopback()).map(|of| of.listen));
                }
                Entry::Vip(ip, segment, port) => next.extend(self.members(&mut touched, ip, segment, Some(port))),
                Entry::Held(ip, segment) => next.extend(self.members(&mut touched, ip, segment, None)),
                Entry::Port(listen) => next.push(listen),
            }
        }
        touched.first.clone_from(&next);
        let mut seen = BTreeSet::new();
        while let Some(listen) = next.pop() {
            if !seen.insert(listen) {
                continue;
            }
            let unit = self.system.listens[listen].unit;
            touched.units.insert(unit);
            let Some(forward) = self.forwards[listen.index()] else {
                self.cluster(&mut touched, unit);
                continue;
            };
            let claim = &self.system.forwards[forward];
            let routes = self.derived.routes.get(self.routes[forward.index()]..).unwrap_or_default();
            for (target, route) in claim.targets.iter().zip(routes) {
                match route.way {
                    Way::Direct { segment, .. } => drop(touched.links.insert((unit, segment))),
                    Way::None { .. } => continue,
                    _ => drop(touched.cables.insert(self.system.units[unit].host)),
                }
                touched.hops.push((listen, target.listen, target.vip.is_some()));
                if let Some((ip, segment)) = target.vip {
                    let port = self.system.listens[target.listen].port.known().copied();
                    next.extend(self.members(&mut touched, ip, segment, port));
                    continue;
                }
                let there = self.system.listens[target.listen].unit;
                match route.way {
                    Way::Direct { segment, .. } => drop(touched.links.insert((there, segment))),
                    _ => drop(touched.cables.insert(self.system.units[there].host)),
                }
                next.push(target.listen);
            }
        }
        touched
    }

    /// Adds the members of a VIP; returns their ports of this number.
    fn members(
        &self,
        touched: &mut Touched,
        ip: std::net::IpAddr,
        segment: Id<Segment>,
        port: Option<i64>,
    ) -> Vec<Id<ListenClaim>> {
        let Some(group) = self.vips.get(&(ip, segment)).copied() else { return Vec::new() };
        touched.groups.insert(group);
        let mut listens = Vec::new();
        for claim in self.derived.vrrp_groups[group].members.iter().map(|id| &self.system.vrrps[*id]) {
            touched.units.insert(claim.unit);
            touched.links.insert((claim.unit, claim.segment));
            listens.extend(port.and_then(|port| self.listen_at(claim.unit, ip, port)));
        }
        listens
    }

    /// Adds the other members of a unit that needs a majority of them.
    fn cluster(&self, touched: &mut Touched, unit: Id<Unit>) {
        let id = self.system.units[unit].component;
        let component = &self.system.components[id];
        // The first one that is found adds all.
        if !touched.ends.insert(id) || self.clusters.needs(id) < 2 {
            return;
        }
        touched.units.extend(component.units.iter().copied());
        if let Some(segment) = self.meetings[id.index()] {
            touched.links.extend(component.units.iter().map(|unit| (*unit, segment)));
        }
    }

    /// The VRRP instance of a unit in one of [`Derived::vrrp_groups`](crate::derive::Derived::vrrp_groups).
    #[must_use]
    pub fn instance(&self, group: usize, unit: Id<Unit>) -> Option<Id<VrrpClaim>> {
        let members = self.derived.vrrp_groups.get(group)?.members.iter().copied();
        members.into_iter().find(|id| self.system.vrrps[*id].unit == unit)
    }
}
