//! What a client can reach through an address and a port.

use std::net::IpAddr;
use std::ops::ControlFlow;

use rustc_hash::{FxHashMap, FxHashSet};

use crate::derive::Way;
use crate::system::{Component, ForwardClaim, Host, Id, ListenClaim, Segment, Unit};
use crate::values::CheckKind;

use super::{After, Served};

/// Where a client connects.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Entry {
    /// A port of a machine, used from another one.
    Host(Id<Host>, i64),
    /// A port of a VIP on its network.
    Vip(IpAddr, Id<Segment>, i64),
    /// A VIP on its network, for whatever its holder serves.
    Held(IpAddr, Id<Segment>),
    /// A port of a unit, at its own address.
    Port(Id<ListenClaim>),
}

/// A reachable port, and whether through a balancer that checks the membership of brokers.
type Reached = (Id<ListenClaim>, bool);

/// The way of one client through the cluster.
struct Walk<'q, 'a> {
    after: &'q After<'q, 'a>,
    seen: FxHashSet<Reached>,
    next: Vec<Reached>,
    connected: &'q mut Connected,
}

/// The number of running and connected members of each cluster that was asked for.
type Connected = FxHashMap<Id<Component>, usize>;

impl After<'_, '_> {
    /// How much a client gets at `entry`. If two members hold a VIP, the better one counts.
    #[must_use]
    pub fn served(&self, entry: Entry) -> Served {
        self.served_at_best([entry])
    }

    /// How much a client gets that tries all of these entries.
    #[must_use]
    pub fn served_at_best(&self, entries: impl IntoIterator<Item = Entry>) -> Served {
        let (mut best, mut connected) = (Served::Nothing, Connected::default());
        // The first that serves in full is enough.
        let _ = entries.into_iter().try_for_each(|entry| {
            self.walk(entry, &mut connected, |_, served| {
                best = best.max(served);
                if best == Served::Everything { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
            })
        });
        best
    }

    /// The units that can answer a client at `entry`, behind all proxies, and how much each serves; in their order.
    #[must_use]
    pub fn reached(&self, entry: Entry) -> Vec<(Id<Unit>, Served)> {
        let mut found = Vec::new();
        let _ = self.walk(entry, &mut Connected::default(), |unit, served| {
            if served > Served::Nothing {
                found.push((unit, served));
            }
            ControlFlow::Continue(())
        });
        found.sort_unstable();
        found.dedup();
        found
    }

    fn walk(
        &self,
        entry: Entry,
        connected: &mut Connected,
        mut tell: impl FnMut(Id<Unit>, Served) -> ControlFlow<()>,
    ) -> ControlFlow<()> {
        if let Entry::Held(ip, segment) = entry {
            let holders = self.holders(ip, segment).into_iter().map(|claim| self.of.system.vrrps[claim].unit);
            for unit in holders.filter(|unit| self.failures.runs(*unit)) {
                tell(unit, Served::Everything)?;
            }
        }
        let (next, seen) = (self.first(entry), FxHashSet::default());
        let mut walk = Walk { after: self, seen, next, connected };
        while let Some(reached) = walk.next.pop() {
            let unit = self.of.system.listens[reached.0].unit;
            if !walk.seen.insert(reached) || !self.failures.runs(unit) {
                continue;
            }
            match self.of.forwards[reached.0.index()] {
                Some(forward) => {
                    // Nothing is known of a server that runs elsewhere: it counts as serving.
                    if !self.of.system.forwards[forward].elsewhere.is_empty() {
                        tell(unit, Served::Everything)?;
                    }
                    walk.forward(forward);
                }
                None => tell(unit, walk.served(unit, reached.1))?,
            }
        }
        ControlFlow::Continue(())
    }

    /// The ports to which a client connects.
    fn first(&self, entry: Entry) -> Vec<Reached> {
        match entry {
            Entry::Host(host, port) if self.failures.is_reached(host) => {
                let uses = self.of.derived.host_ports.get(&(host, port)).into_iter().flatten();
                uses.filter(|of| !of.bind.is_loopback()).map(|of| (of.listen, false)).collect()
            }
            Entry::Host(..) | Entry::Held(..) => Vec::new(),
            Entry::Vip(ip, segment, port) => self.behind_vip(ip, segment, port).map(|listen| (listen, false)).collect(),
            Entry::Port(listen) => vec![(listen, false)],
        }
    }

    /// The port of this number of each unit that holds a VIP.
    fn behind_vip(&self, ip: IpAddr, segment: Id<Segment>, port: i64) -> impl Iterator<Item = Id<ListenClaim>> {
        let holders = self.holders(ip, segment).into_iter();
        holders.filter_map(move |claim| self.of.listen_at(self.of.system.vrrps[claim].unit, ip, port))
    }
}

impl Walk<'_, '_> {
    /// Continues to the reachable servers of a forward.
    fn forward(&mut self, id: Id<ForwardClaim>) {
        let (of, failures) = (self.after.of, self.after.failures);
        let claim = &of.system.forwards[id];
        let gated = claim.check == Some(CheckKind::Member);
        let routes = of.derived.routes.get(of.routes[id.index()]..).unwrap_or_default();
        // The first target is the next one.
        for (target, route) in claim.targets.iter().zip(routes).rev() {
            let to = of.system.listens[target.listen].unit;
            let (here, there) = (of.system.units[claim.unit].host, of.system.units[to].host);
            let leaves = || here == there || failures.is_reached(here);
            let arrives = match route.way {
                Way::Direct { segment, .. } => !failures.is_off(claim.unit, segment),
                Way::Routed { .. } | Way::Published { .. } | Way::Near { .. } => leaves(),
                Way::None { .. } => false,
            };
            if !arrives {
                continue;
            }
            if let Some((ip, segment)) = target.vip {
                let port = of.system.listens[target.listen].port.known().copied().unwrap_or_default();
                self.next.extend(self.after.behind_vip(ip, segment, port).map(|listen| (listen, gated)));
                continue;
            }
            let is_there = match route.way {
                Way::Direct { segment, .. } => !failures.is_off(to, segment) && !failures.apart(claim.unit, to),
                _ => here == there || failures.is_reached(there),
            };
            if is_there {
                self.next.push((target.listen, gated));
            }
        }
    }

    /// How much a unit serves that does not forward.
    fn served(&mut self, unit: Id<Unit>, gated: bool) -> Served {
        let (after, system) = (self.after, self.after.of.system);
        let id = system.units[unit].component;
        let component = &system.components[id];
        if !after.of.clusters.needs_others(id) {
            return Served::Everything;
        }
        let connected = *self.connected.entry(id).or_insert_with(|| after.connected(id));
        let (size, sees) = (component.units.len(), after.sees(unit, connected));
        let clusters = &after.of.clusters;
        if gated { clusters.serves(id, size, sees) } else { clusters.gives(id, size, sees) }
    }
}
