//! Whether clients are served at an address and a port, and if not, why.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

use rustc_hash::FxHashMap;

use crate::source::Span;
use crate::system::{Avoids, Component, ForwardClaim, Host, Id, ListenClaim, Needed, Program, Segment, Unit};
use crate::values::CheckKind;

use super::{After, Destination, Failure, Minority, Served, Server};

/// The most proxies and dependencies in a row that are followed.
pub const MAX_DEPTH: usize = 32;

/// Where a client connects.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Entry {
    /// A port of a unit, used from another machine through its host.
    Host(Id<Host>, Id<ListenClaim>),
    /// A port of a VIP on its network.
    Vip(IpAddr, Id<Segment>, i64),
    /// A VIP on its network, for whatever its holder serves.
    Held(IpAddr, Id<Segment>),
}

/// Why a port does not serve.
#[derive(Clone, Copy, Debug)]
pub struct Outage {
    /// The cause that is nearest to the data.
    pub stop: Stop,
    /// The dependency of an application behind which that is.
    pub dependency: Option<Id<ForwardClaim>>,
    /// Whether other routes or servers of a port still work.
    pub is_partial: bool,
    /// What a proxy has to notice in order to avoid the port.
    symptom: Avoids,
}

/// Where connections end without an answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Stop {
    /// At the port itself.
    Down,
    /// No server of this forward answers.
    NoServer(Id<ForwardClaim>),
    /// This forward has a working server, but keeps using the failed one that is written there, which has this symptom.
    NotAvoided(Id<ForwardClaim>, Span, Avoids),
    /// Too few members of a cluster are connected.
    Minority(Id<Component>),
}

/// Forwards, by their units and ports.
pub type Routes = FxHashMap<Id<Unit>, BTreeMap<Id<ListenClaim>, BTreeSet<Id<ForwardClaim>>>>;

/// Whether a port serves.
pub type State = Result<(), Outage>;

/// Gives the state of a port that something else than this system decides.
pub type Overruled<'q> = &'q dyn Fn(Id<ListenClaim>) -> Option<State>;

impl Outage {
    /// Of a port at which nothing listens, or whose program answers with errors.
    #[must_use]
    pub const fn of_port(symptom: Avoids) -> Self {
        Self { stop: Stop::Down, dependency: None, is_partial: false, symptom }
    }
}

const fn outage(stop: Stop, symptom: Avoids) -> State {
    Err(Outage { stop, dependency: None, is_partial: false, symptom })
}

const DEAD: State = outage(Stop::Down, Avoids::Dead);

/// The state of the first of these that serves, else of the first one with the deepest cause.
fn best(states: impl IntoIterator<Item = State>) -> State {
    let mut deepest: Option<Outage> = None;
    for state in states {
        let Err(new) = state else { return Ok(()) };
        deepest = deepest.filter(|old| old.stop != Stop::Down).or(Some(new));
    }
    deepest.map_or(DEAD, Err)
}

/// One query, with what it has found so far.
struct Walk<'q, 'a> {
    after: &'q After<'q, 'a>,
    only: Option<&'q Routes>,
    overruled: Overruled<'q>,
    /// Ports that depend on others.
    ports: FxHashMap<Id<ListenClaim>, State>,
    /// The number of running and connected members of each cluster.
    connected: FxHashMap<Id<Component>, usize>,
    /// The ports that are being asked, from the entry on, each with whether an answer assumed that it serves.
    path: Vec<(Id<ListenClaim>, bool)>,
}

impl After<'_, '_> {
    /// Why a client that tries all of these entries is not served. If two members hold a VIP, the better one counts.
    /// With `only`, all other routes are known to work.
    #[must_use]
    pub fn outage(&self, entries: &[Entry], only: Option<&Routes>) -> Option<Outage> {
        self.state(entries, only, &|_| None).err()
    }

    /// The same during a change, in which some ports belong to another system.
    ///
    /// # Errors
    /// Why the client is not served.
    pub fn state(&self, entries: &[Entry], only: Option<&Routes>, overruled: Overruled<'_>) -> State {
        let (ports, connected, path) = Default::default();
        let mut walk = Walk { after: self, only, overruled, ports, connected, path };
        best(entries.iter().map(|entry| walk.entry(*entry)))
    }
}

impl Walk<'_, '_> {
    fn entry(&mut self, entry: Entry) -> State {
        let (of, failures) = (self.after.of, self.after.failures);
        match entry {
            Entry::Host(host, listen) if failures.is_reached(host) => self.port(listen, false),
            Entry::Host(..) => DEAD,
            Entry::Vip(ip, segment, port) => self.vip(ip, segment, |unit| of.listens_at(unit, ip, port)),
            Entry::Held(ip, segment) => {
                best(self.after.holders(ip, segment).iter().map(|id| self.unit(of.system.vrrps[*id].unit, false)))
            }
        }
    }

    /// All these ports of the holder of a VIP.
    fn vip<'l>(
        &mut self,
        ip: IpAddr,
        segment: Id<Segment>,
        ports: impl Fn(Id<Unit>) -> &'l [Id<ListenClaim>],
    ) -> State {
        let after = self.after;
        best(after.holders(ip, segment).into_iter().map(|id| {
            let unit = after.of.system.vrrps[id].unit;
            let all = ports(unit);
            let states: Vec<State> = match self.only {
                Some(only) if all.len() > 1 => {
                    let open =
                        only.get(&unit).into_iter().flat_map(BTreeMap::keys).filter(|id| all.binary_search(id).is_ok());
                    all.first().into_iter().chain(open).map(|id| self.port(*id, false)).collect()
                }
                _ => all.iter().map(|id| self.port(*id, false)).collect(),
            };
            let worst = states.iter().copied().reduce(State::and).unwrap_or(DEAD);
            worst.map_err(|of| Outage { is_partial: of.is_partial || states.iter().any(State::is_ok), ..of })
        }))
    }

    /// A unit with its cluster. `gated`: behind the membership check of brokers.
    fn unit(&mut self, unit: Id<Unit>, gated: bool) -> State {
        let (after, system, clusters) = (self.after, self.after.of.system, &self.after.of.clusters);
        if !after.failures.runs(unit) {
            return if after.failures.has(Failure::Hung(unit)) { outage(Stop::Down, Avoids::Hung) } else { DEAD };
        }
        let id = system.units[unit].component;
        if !clusters.needs_others(id) {
            return Ok(());
        }
        let (size, sees) = (clusters.voters(id).len(), after.sees(unit, self.connected(id)));
        let served = if gated { clusters.serves(id, size, sees) } else { clusters.gives(id, size, sees) };
        if served == Served::Everything {
            return Ok(());
        }
        let closes_ports = system.program(unit) == Program::Rabbitmq && clusters.minority(id) == Minority::Pauses;
        outage(Stop::Minority(id), if closes_ports { Avoids::Dead } else { Avoids::Failing })
    }

    fn connected(&mut self, id: Id<Component>) -> usize {
        *self.connected.entry(id).or_insert_with(|| self.after.connected(id))
    }

    /// A port with all that is behind it.
    fn port(&mut self, listen: Id<ListenClaim>, gated: bool) -> State {
        if let Some(state) = (self.overruled)(listen) {
            return state;
        }
        let of = self.after.of;
        let unit = of.system.listens[listen].unit;
        self.unit(unit, gated)?;
        // `Touched::too_deep` names what is cut off here.
        if of.needs(listen).next().is_none() || self.path.len() >= 4 * MAX_DEPTH {
            return Ok(());
        }
        if let Some(known) = self.ports.get(&listen) {
            return *known;
        }
        if let Some(first) = self.path.iter().position(|(id, _)| *id == listen) {
            self.path[first].1 = true;
            // Applications that need each other work while both run. A circle of proxies serves nothing.
            return if self.path[first..].iter().all(|(id, _)| of.forwards.contains_key(id)) { DEAD } else { Ok(()) };
        }
        self.path.push((listen, false));
        let component = of.system.units[unit].component;
        let (mut state, mut has_route) = (Ok(()), false);
        let needs: Vec<_> = match self.only {
            Some(only) => {
                let routes = only.get(&unit).and_then(|ports| ports.get(&listen)).into_iter().flatten();
                routes.chain(of.dependencies.get(&unit).into_iter().flatten()).copied().collect()
            }
            None => of.needs(listen).collect(),
        };
        for id in needs {
            let claim = &of.system.forwards[id];
            if claim.needed == Needed::Failover
                && self.connected(component) == of.system.components[component].units.len()
            {
                continue;
            }
            let own = self.forward(id);
            has_route |= own.is_ok() && claim.listen.is_some();
            let dependency = claim.listen.is_none().then_some(id);
            state = state.and(own.map_err(|outage| Outage { dependency: outage.dependency.or(dependency), ..outage }));
        }
        let state = state.map_err(|outage| Outage { is_partial: outage.is_partial || has_route, ..outage });
        if self.path.pop().is_some_and(|(_, was_assumed)| was_assumed) && state.is_err() {
            self.ports.retain(|_, known| known.is_err());
        }
        self.ports.insert(listen, state);
        state
    }

    /// A forward serves if it has a working server, and avoids the failed ones.
    fn forward(&mut self, id: Id<ForwardClaim>) -> State {
        let of = self.after.of;
        let claim = &of.system.forwards[id];
        // Only the running program knows its servers.
        if claim.targets.is_empty() && !of.external.contains_key(&id) {
            return Ok(());
        }
        // The last node of a service is its primary.
        if of.replicas_of(id).is_some_and(|service| self.connected(service) == 1) {
            return outage(Stop::NoServer(id), Avoids::Failing);
        }
        let (mut deepest, mut kept) = (DEAD, None);
        for is_backup in [false, true] {
            let (mut works, mut blocks) = (false, kept);
            for server in of.servers(id).filter(|server| server.is_backup == is_backup) {
                if works && server.avoids == Avoids::Failing {
                    continue;
                }
                let Err(failed) = self.server(claim, &server) else {
                    works = true;
                    continue;
                };
                deepest = best([deepest, Err(failed)]);
                if server.avoids < failed.symptom {
                    let stop = Stop::NotAvoided(id, server.at, failed.symptom);
                    kept = kept.or(Some(stop));
                    blocks = blocks.or((is_backup || !of.moves_on(id, failed.symptom)).then_some(stop));
                }
            }
            if works {
                let partial = |stop| Outage { stop, dependency: None, is_partial: true, symptom: Avoids::Failing };
                return blocks.map(partial).map_or(Ok(()), Err);
            }
        }
        deepest.map_err(|failed| {
            let stop = if failed.stop == Stop::Down { Stop::NoServer(id) } else { failed.stop };
            Outage { stop, symptom: Avoids::Failing, ..failed }
        })
    }

    fn server(&mut self, from: &ForwardClaim, server: &Server) -> State {
        let (system, failures) = (self.after.of.system, self.after.failures);
        let here = system.units[from.unit].host;
        let routed = |there: Id<Host>| here == there || failures.is_reached(here) && failures.is_reached(there);
        if server.segment.is_some_and(|segment| failures.is_off(from.unit, segment)) {
            return DEAD;
        }
        match server.to {
            Destination::Port(listen) => {
                let to = system.listens[listen].unit;
                let direct = |segment| !failures.is_off(to, segment) && !failures.apart(from.unit, to);
                let arrives = server.segment.map_or_else(|| routed(system.units[to].host), direct);
                if arrives { self.port(listen, from.check == Some(CheckKind::Member)) } else { DEAD }
            }
            Destination::Vip(ip, on, listen)
                if server.segment.is_some()
                    || system.segments[on].host().map_or_else(|| failures.is_reached(here), routed) =>
            {
                let of = self.after.of;
                self.vip(ip, on, |unit| of.listens_like(unit, ip, listen))
            }
            Destination::External(to) if to.host.map_or_else(|| failures.is_reached(here), routed) => {
                let failed =
                    [Avoids::Dead, Avoids::Hung].into_iter().find(|how| failures.has(Failure::External(to, *how)));
                failed.map_or(Ok(()), |symptom| outage(Stop::Down, symptom))
            }
            _ => DEAD,
        }
    }
}
