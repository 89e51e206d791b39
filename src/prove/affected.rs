//! What a failure can affect. Each route of a port has its own servers, so asking all routes after each failure would be quadratic.

use std::collections::BTreeSet;

use rustc_hash::{FxHashMap, FxHashSet};

use crate::derive::availability::{Availability, Destination, Routes, Touched};
use crate::system::{Component, ForwardClaim, Host, Id, ListenClaim, Needed, Unit};

use super::Thing;
use super::search::{Failed, Search};

/// The path of an entry, indexed by what can fail.
#[derive(Debug, Default)]
pub(super) struct Affected {
    /// The units and servers of each host.
    on: FxHashMap<Id<Host>, Vec<Thing>>,
    /// The forwards of each unit.
    own: FxHashMap<Id<Unit>, Vec<Id<ForwardClaim>>>,
    /// Forwards that can fail although none of their servers does: they lead to nothing.
    always: Vec<Id<ForwardClaim>>,
    /// The forwards to a VIP, by the ports at which its members answer them.
    through: FxHashMap<Id<ListenClaim>, Vec<Id<ForwardClaim>>>,
    /// All of those.
    to_vips: Vec<Id<ForwardClaim>>,
}

impl Affected {
    pub fn of(of: &Availability<'_>, touched: &Touched) -> Self {
        let (system, mut all) = (of.system(), Self::default());
        let things =
            touched.units.iter().copied().map(Thing::Unit).chain(touched.external.iter().copied().map(Thing::Server));
        for (host, thing) in things.filter_map(|thing| Some((thing.host(system)?, thing))) {
            all.on.entry(host).or_default().push(thing);
        }
        for id in &touched.forwards {
            all.own.entry(system.forwards[*id].unit).or_default().push(*id);
            let mut is_always = of.servers(*id).next().is_none();
            for server in of.servers(*id) {
                is_always |= server.to == Destination::Nowhere;
                let Destination::Vip(ip, on, like) = server.to else { continue };
                all.to_vips.push(*id);
                for listen in of.behind_vip(ip, on, like) {
                    all.through.entry(listen).or_default().push(*id);
                }
            }
            all.always.extend(is_always.then_some(*id));
        }
        all
    }
}

impl Search<'_, '_> {
    /// The units and servers on the path that fail with a thing, or lose a connection.
    pub fn within(&self, thing: Thing) -> Vec<Thing> {
        match thing {
            Thing::Host(host) => self.affected.on.get(&host).cloned().unwrap_or_default(),
            Thing::Zone(host) => {
                let hosts = self.system().zone_of(host).iter();
                hosts.filter_map(|host| self.affected.on.get(host)).flatten().copied().collect()
            }
            Thing::Segment(segment) => {
                self.touched.links.iter().filter(|(_, on)| *on == segment).map(|(unit, _)| Thing::Unit(*unit)).collect()
            }
            _ => vec![thing],
        }
    }

    /// The components at the end of the path that lose a member by these failures.
    pub fn ends(&self, set: &[Failed]) -> BTreeSet<Id<Component>> {
        let units = set.iter().flat_map(|(thing, _)| self.within(*thing)).filter_map(Thing::unit);
        units.map(|unit| self.system().units[unit].component).filter(|id| self.touched.ends.contains(id)).collect()
    }

    /// The routes that these failures can break; `None`: no unit has several.
    pub fn routes(&self, set: &[Failed]) -> Option<Routes> {
        let system = self.system();
        if self.affected.own.len() == self.touched.forwards.len() {
            return None;
        }
        let mut things: Vec<Thing> = set.iter().flat_map(|(thing, _)| self.within(*thing)).collect();
        let (mut forwards, mut clusters) = (self.affected.always.clone(), BTreeSet::new());
        for unit in things.iter().filter_map(|thing| thing.unit()) {
            let (own, id) = (self.affected.own.get(&unit).map_or(&[][..], Vec::as_slice), system.units[unit].component);
            let id = self.of.clusters.cluster_of(id);
            forwards.extend(own);
            if self.of.clusters.needs_others(id) || own.iter().any(|id| system.forwards[*id].needed == Needed::Failover)
            {
                clusters.insert(id);
            }
        }
        things.extend(clusters.into_iter().flat_map(|id| &system.components[id].units).copied().map(Thing::Unit));
        // A VIP moves only if one of its members fails, or loses a connection.
        let is_member = |unit: Id<Unit>| self.instances.contains_key(&unit);
        let is_network = set.iter().any(|(thing, _)| matches!(thing, Thing::Segment(_)));
        if is_network || things.iter().filter_map(|thing| thing.unit()).any(is_member) {
            forwards.extend(&self.affected.to_vips);
        }
        let (mut routes, mut seen, mut done) = (Routes::default(), FxHashSet::default(), FxHashSet::default());
        loop {
            while let Some(id) = forwards.pop() {
                if !done.insert(id) {
                    continue;
                }
                let claim = &system.forwards[id];
                if let Some(listen) = claim.listen {
                    routes.entry(claim.unit).or_default().entry(listen).or_default().insert(id);
                    forwards.extend(self.affected.through.get(&listen).into_iter().flatten());
                } else if is_member(claim.unit) {
                    forwards.extend(&self.affected.to_vips);
                }
                things.push(Thing::Unit(claim.unit));
            }
            let Some(thing) = things.pop() else { return Some(routes) };
            if seen.insert(thing) {
                forwards.extend(self.before.get(&thing).into_iter().flatten().map(|(id, _)| *id));
            }
        }
    }
}
