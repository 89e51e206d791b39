//! What still works after a failure, for rules, `diff` and plans.
//!
//! [`Clusters`] decides which clusters serve with how many running members, [`Election`] which member holds a VIP.
//! [`Availability`] combines both: its indexes are built once, and the time of a query depends only on the members that
//! it concerns.

mod cluster;
mod election;
mod failure;
mod hearing;
mod member;
mod reach;
mod servers;
mod touch;

use std::net::IpAddr;

use rustc_hash::FxHashMap;

use crate::system::{
    Component, ForwardClaim, Host, Id, ListenClaim, Needed, ProxyClaim, Segment, System, Unit, VrrpClaim,
};

use super::Derived;

pub use cluster::{Clusters, Minority, Served, enough, heeds_partitions, majority, meeting};
pub use election::Election;
pub use failure::{Failure, Failures};
pub use member::{Member, is_reversed, own_interface, preferred};
pub use reach::{Entry, MAX_DEPTH, Outage, Overruled, Routes, State, Stop};
pub use servers::{Destination, External, Server};
pub use touch::Touched;

/// A system, ready for queries about failures.
#[derive(Clone, Debug)]
pub struct Availability<'a> {
    system: &'a System,
    derived: &'a Derived,
    /// How clusters cope with the loss of members.
    pub clusters: Clusters<'a>,
    /// The election of each of [`Derived::vrrp_groups`].
    pub elections: Vec<Election<'a>>,
    /// The election that decides on each address.
    vips: FxHashMap<(IpAddr, Id<Segment>), usize>,
    /// The ports of each socket.
    sockets: Sockets,
    /// Where each port forwards connections.
    forwards: FxHashMap<Id<ListenClaim>, Vec<Id<ForwardClaim>>>,
    /// What each unit needs as a client.
    dependencies: FxHashMap<Id<Unit>, Vec<Id<ForwardClaim>>>,
    /// The settings of each forward.
    proxies: Vec<Option<&'a ProxyClaim>>,
    /// Its servers outside of the system.
    external: FxHashMap<Id<ForwardClaim>, Vec<External>>,
    /// The first of [`Derived::routes`] of each forward.
    routes: Vec<usize>,
    /// The number of units of a component on each machine.
    on: FxHashMap<(Id<Host>, Id<Component>), usize>,
    /// The network that connects the members of each component that needs a majority.
    meetings: Vec<Option<Id<Segment>>>,
}

/// Ports by their [socket](ListenClaim::socket).
pub type Sockets = FxHashMap<(Id<Unit>, i64, Option<IpAddr>), Vec<Id<ListenClaim>>>;

/// Those of all units.
#[must_use]
pub fn sockets(system: &System) -> Sockets {
    let mut all = Sockets::default();
    for (id, socket) in system.listens.iter().filter_map(|(id, claim)| Some((id, claim.socket()?))) {
        all.entry(socket).or_default().push(id);
    }
    all
}

/// The holders of each VIP before a failure, by its number in [`Derived::vrrp_groups`]. A VIP that is not in it is at
/// its member with the highest priority.
pub type Holders = FxHashMap<usize, Vec<Id<VrrpClaim>>>;

/// A system after some failures.
#[derive(Clone, Copy, Debug)]
pub struct After<'q, 'a> {
    of: &'q Availability<'a>,
    failures: &'q Failures<'a>,
    before: &'q Holders,
    /// Whether these holders are already the result of the failures.
    is_settled: bool,
}

impl<'a> Availability<'a> {
    /// Builds the indexes, in linear time.
    #[must_use]
    pub fn of(system: &'a System, derived: &'a Derived) -> Self {
        let elections = derived.vrrp_groups.iter().map(|group| Election::of(system, &group.members, None));
        let mut vips = FxHashMap::default();
        for (n, group) in derived.vrrp_groups.iter().enumerate() {
            for claim in group.members.iter().map(|id| &system.vrrps[*id]) {
                vips.extend(claim.vips.iter().filter_map(|vip| Some(((*vip.known()?, claim.segment), n))));
            }
        }
        let mut forwards: FxHashMap<_, Vec<_>> = FxHashMap::default();
        let mut dependencies: FxHashMap<_, Vec<_>> = FxHashMap::default();
        let mut proxies = vec![None; system.forwards.len()];
        for proxy in system.proxies.values() {
            proxies[proxy.forward.index()] = Some(proxy);
        }
        let mut routes = Vec::with_capacity(system.forwards.len());
        let mut first = 0;
        for (id, claim) in system.forwards.iter() {
            match claim.listen {
                _ if claim.needed == Needed::Never => {}
                Some(listen) => forwards.entry(listen).or_default().push(id),
                None => dependencies.entry(claim.unit).or_default().push(id),
            }
            routes.push(first);
            first += claim.targets.len();
        }
        let mut on = FxHashMap::default();
        for unit in system.units.values() {
            *on.entry((unit.host, unit.component)).or_default() += 1;
        }
        let clusters = Clusters::of(system);
        let meeting = |id| clusters.needs_others(id).then(|| meeting(system, clusters.voters(id))).flatten();
        let meetings = system.components.iter().map(|(id, _)| meeting(id)).collect();
        let elections = elections.collect();
        let external = External::all(system);
        Self {
            system,
            derived,
            clusters,
            elections,
            vips,
            sockets: sockets(system),
            forwards,
            dependencies,
            proxies,
            external,
            routes,
            on,
            meetings,
        }
    }

    /// The system itself.
    #[must_use]
    pub const fn system(&self) -> &'a System {
        self.system
    }

    /// What follows from its claims.
    #[must_use]
    pub const fn derived(&self) -> &'a Derived {
        self.derived
    }

    /// The ports of a unit that accept connections to this address: several if they serve different host names.
    #[must_use]
    pub fn listens_at(&self, unit: Id<Unit>, ip: IpAddr, port: i64) -> &[Id<ListenClaim>] {
        let found = [Some(ip), None].into_iter().find_map(|bind| self.sockets.get(&(unit, port, bind)));
        found.map_or(&[], Vec::as_slice)
    }

    /// The service of which only replicas pass the check of a forward.
    fn replicas_of(&self, forward: Id<ForwardClaim>) -> Option<Id<Component>> {
        let path = self.proxy(forward)?.check.as_ref()?.path.known()?;
        let server = self.system.listens[self.system.forwards[forward].targets.first()?.listen].unit;
        let service = self.system.units[server].component;
        let has_primary = || self.system.operations.get(&service).is_some_and(|of| of.has_primary);
        (path == "/replica" && self.system.form == crate::system::Form::Topology && has_primary()).then_some(service)
    }

    /// The ports of all members of a VIP that a forward to the port `like` of one of them uses.
    pub fn behind_vip(
        &self,
        ip: IpAddr,
        on: Id<Segment>,
        like: Id<ListenClaim>,
    ) -> impl Iterator<Item = Id<ListenClaim>> {
        let members = self.vips.get(&(ip, on)).into_iter().flat_map(|group| &self.derived.vrrp_groups[*group].members);
        members.flat_map(move |id| self.listens_like(self.system.vrrps[*id].unit, ip, like)).copied()
    }

    /// Those of them that a forward to the port `like` of another member uses.
    fn listens_like(&self, unit: Id<Unit>, ip: IpAddr, like: Id<ListenClaim>) -> &[Id<ListenClaim>] {
        let like = &self.system.listens[like];
        let all = self.listens_at(unit, ip, like.port.known().copied().unwrap_or_default());
        all.iter().find(|id| self.system.listens[**id].name == like.name).map_or(all, std::slice::from_ref)
    }

    /// How many units of a component run on a host.
    #[must_use]
    pub fn members_on(&self, host: Id<Host>, component: Id<Component>) -> usize {
        self.on.get(&(host, component)).copied().unwrap_or_default()
    }

    /// The routes of a port, and the dependencies of its unit.
    pub fn needs(&self, listen: Id<ListenClaim>) -> impl Iterator<Item = Id<ForwardClaim>> {
        let of_unit = self.dependencies.get(&self.system.listens[listen].unit);
        self.forwards.get(&listen).into_iter().chain(of_unit).flatten().copied()
    }

    /// The system after these failures, with the VIPs where they were `before`.
    #[must_use]
    pub const fn after<'q>(&'q self, failures: &'q Failures<'a>, before: &'q Holders) -> After<'q, 'a> {
        After { of: self, failures, before, is_settled: false }
    }

    /// The same, if the elections after these failures have chosen the `holders`.
    #[must_use]
    pub const fn settled<'q>(&'q self, failures: &'q Failures<'a>, holders: &'q Holders) -> After<'q, 'a> {
        After { is_settled: true, ..self.after(failures, holders) }
    }
}

impl After<'_, '_> {
    /// The members that hold the addresses of a VRRP group, by its number in [`Derived::vrrp_groups`]. More than one is a split.
    #[must_use]
    pub fn masters(&self, group: usize) -> Vec<Id<VrrpClaim>> {
        let Some(election) = self.of.elections.get(group) else { return Vec::new() };
        match self.before.get(&group) {
            Some(holders) if self.is_settled => holders.clone(),
            Some(before) => election.masters(self.failures, before),
            None => election.masters(self.failures, election.best().as_slice()),
        }
    }

    /// The members that have this address. Empty if the master does not list it.
    #[must_use]
    pub fn holders(&self, ip: IpAddr, segment: Id<Segment>) -> Vec<Id<VrrpClaim>> {
        let Some(group) = self.of.vips.get(&(ip, segment)) else { return Vec::new() };
        let mut masters = self.masters(*group);
        masters.retain(|id| {
            let claim = &self.of.system.vrrps[*id];
            claim.segment == segment && claim.vips.iter().any(|vip| vip.known() == Some(&ip))
        });
        masters
    }

    /// How many members of a component run and are connected to its network.
    fn connected(&self, id: Id<Component>) -> usize {
        let (system, failures) = (self.of.system, self.failures);
        let units = &system.components[id].units;
        if failures.cut_off() {
            return units.iter().filter(|unit| self.is_present(**unit)).count();
        }
        // There are fewer failures than running units.
        let lost = failures.iter().map(|failure| match failure {
            Failure::Host(host) => self.of.members_on(*host, id),
            Failure::Unit(unit) if system.units[*unit].component == id => {
                usize::from(!failures.has(Failure::Host(system.units[*unit].host)))
            }
            Failure::Program(unit) if system.units[*unit].component == id => usize::from(!failures.is_down(*unit)),
            Failure::Hung(unit) if system.units[*unit].component == id => {
                usize::from(!failures.is_down(*unit) && !failures.has(Failure::Program(*unit)))
            }
            _ => 0,
        });
        units.len().saturating_sub(lost.sum())
    }

    /// Whether a unit runs and is connected to the network of its component's members.
    fn is_present(&self, unit: Id<Unit>) -> bool {
        let Unit { component, host, .. } = self.of.system.units[unit];
        let (system, component) = (self.of.system, self.of.clusters.cluster_of(component));
        let is_spread = || {
            self.of.members_on(host, component) < system.components[component].units.len()
                || self.of.clusters.witnesses(component).iter().any(|of| system.units[*of].host != host)
        };
        let is_cut = match self.of.meetings[component.index()] {
            Some(segment) => self.failures.is_off(unit, segment),
            None => !self.failures.is_reached(host) && is_spread(),
        };
        self.failures.runs(unit) && !is_cut
    }

    /// How many voters a running unit is connected with, itself included, if `connected` nodes are on their network.
    fn sees(&self, unit: Id<Unit>, connected: usize) -> usize {
        let component = self.of.system.units[unit].component;
        let witnesses = self.of.clusters.witnesses(component).iter();
        let connected =
            connected + witnesses.filter(|of| self.is_present(**of) && !self.failures.apart(unit, **of)).count();
        if !self.failures.cut_off() {
            return connected;
        }
        if !self.is_present(unit) {
            return 1;
        }
        let apart = self.failures.apart_from(unit);
        let lost = apart.filter(|other| self.of.system.units[*other].component == component && self.is_present(*other));
        connected.saturating_sub(lost.count())
    }
}
