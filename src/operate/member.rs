//! The services of a topology, with what it takes to start and stop each.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use crate::commands::{Platform, systemd_units};
use crate::diff::Side;
use crate::diff::impact::{HEALTH_LIMIT_SECONDS, Impact, have_storage, ranks, startup_seconds};
use crate::redact::has_or_had_password;
use crate::system::{Component, Id, Program, System, Unit};
use crate::values::Version;

/// Milliseconds for which nginx avoids a server that has failed.
const NGINX_FAIL_TIMEOUT: u64 = 10_000;

/// A service on a host. During a move, two hosts have a service of one name.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Place {
    /// The name of the host.
    pub host: String,
    /// The name of the node, or of its `register` container.
    pub service: String,
}

impl Place {
    /// From the two names.
    pub fn new(host: &str, service: &str) -> Self {
        Self { host: host.to_owned(), service: service.to_owned() }
    }

    /// That of a node.
    pub fn of(system: &System, unit: Id<Unit>) -> Self {
        let unit = &system.units[unit];
        Self::new(&system.hosts[unit.host].name.value, &unit.name.value)
    }
}

/// The names of services, for a sentence.
pub fn names<'a>(places: impl IntoIterator<Item = &'a Place>) -> String {
    places.into_iter().map(|place| place.service.as_str()).collect::<Vec<_>>().join(", ")
}

/// What a topology says of a service.
#[derive(Clone, Debug)]
#[allow(clippy::struct_excessive_bools, reason = "independent facts")]
pub struct Member {
    /// The name of its component.
    pub component: String,
    /// What it runs.
    pub program: Program,
    /// The release of that, if the topology names one.
    pub version: Option<Version>,
    /// Whether it only registers a node.
    pub is_register: bool,
    /// Whether it runs once, and ends.
    pub runs_once: bool,
    /// The components that run once, and have to end before it starts.
    pub after: Vec<String>,
    /// Of the task of a `before-release`: the servers that its variables lead to, also through proxies.
    pub release_servers: Option<Vec<Place>>,
    /// How many nodes its component needs, unless that is a majority.
    needs: usize,
    /// The component in which it counts: its own, or that of which it is a witness.
    pub cluster: String,
    /// How many nodes count there.
    pub voters: usize,
    /// Whether its nodes replicate their data, although one alone confirms writes.
    pub writes_alone: bool,
    /// Whether its cluster counts a removed node until that has left, or is forgotten.
    pub lists_members: bool,
    /// The command of its `configure`, unless that contains a password.
    pub configure: Option<String>,
    /// Whether its hooks have to read its secret variables.
    hides_secrets: bool,
    /// Whether its program or a `volume` says that it has data on disk.
    pub has_data: bool,
    /// Whether it may have data, also in a native mount.
    pub has_storage: bool,
    /// Servers have a lower rank than their clients.
    pub rank: (usize, usize),
    /// Seconds in which it has to become healthy.
    pub start_seconds: u64,
    /// Milliseconds from its recovery until all proxies use it again.
    pub rise_ms: u64,
    /// The script with which it hands its role over.
    pub switchover: Option<String>,
    /// The name of its topology.
    topology: String,
    /// Its systemd units; none: it is a container.
    units: Vec<&'static str>,
}

/// Services by their places.
pub type Members = BTreeMap<Place, Member>;

/// All services of a side.
pub fn members(side: &Side) -> Members {
    let [storage] = have_storage([side]);
    with_storage(side, &storage)
}

/// The same before and after a change.
pub(super) fn members_of_change(old: &Side, new: &Side, impact: &Impact<'_>) -> (Members, Members) {
    let [before, after] = &impact.storage;
    (with_storage(old, before), with_storage(new, after))
}

/// `storage`: as [`have_storage`].
fn with_storage(side: &Side, storage: &[bool]) -> Members {
    let system = &side.checked.system;
    let (ranks, startup) = (ranks(system), startup_seconds(system));
    let own: BTreeMap<_, _> = system.applications.values().map(|claim| (claim.application, &claim.own)).collect();
    let with_vips: BTreeSet<_> = system.vips.values().map(|vip| vip.component).collect();
    let registers: BTreeMap<_, _> =
        side.services.iter().filter_map(|of| Some((of.registers.as_ref()?, &of.name))).collect();
    let mut rise = BTreeMap::new();
    let avoided: BTreeMap<_, _> =
        system.registers.values().filter_map(|of| Some((of.unit, *of.fail_timeout.known()?))).collect();
    for proxy in system.proxies.values() {
        let checks = proxy.check.as_ref().and_then(|check| check.every.known().zip(check.rise.known()));
        for target in &system.forwards[proxy.forward].targets {
            let ms = if system.program(proxy.unit) == Program::Nginx && target.vip.is_none() {
                avoided.get(&system.listens[target.listen].unit).copied().unwrap_or(NGINX_FAIL_TIMEOUT)
            } else {
                checks.map_or(0, |(every, n)| every.saturating_mul(n.unsigned_abs()))
            };
            let longest: &mut u64 = rise.entry(system.listens[target.listen].unit).or_default();
            *longest = ms.max(*longest);
        }
    }
    let (mut all, once) = (Members::new(), system.tasks());
    let releases = system.releases();
    let waiting: BTreeSet<_> = releases.values().flatten().copied().collect();
    for (id, unit) in system.units.iter() {
        let cluster = own.get(&unit.component).and_then(|own| own.witness_of).map_or(unit.component, |of| of.value);
        let needs = own.get(&cluster).map_or(1, |own| own.needed());
        let (component, own, node) = (&system.components[unit.component], own.get(&unit.component), &unit.name.value);
        let after = own.into_iter().flat_map(|own| &own.after).filter(|after| once.contains(&after.value));
        let after: Vec<String> = after.map(|after| system.components[after.value].name.value.clone()).collect();
        let configure = own.and_then(|own| own.hooks.configure.as_ref()).map(|of| &of.command.value);
        for service in std::iter::once(node).chain(registers.get(node).copied()) {
            let member = Member {
                component: component.name.value.clone(),
                program: component.program,
                is_register: service != node,
                runs_once: once.contains(&unit.component),
                after: after.clone(),
                release_servers: releases.contains_key(&unit.component).then(|| servers(system, id, &waiting)),
                needs,
                cluster: system.components[cluster].name.value.clone(),
                voters: system.witnesses(cluster).chain([cluster]).map(|id| system.components[id].units.len()).sum(),
                writes_alone: own.and_then(|own| own.failover).is_some_and(|of| of.value.writes_alone),
                lists_members: component.program.is_store()
                    || needs > 1 && own.is_some_and(|own| own.hooks.leave.is_some()),
                configure: configure.filter(|line| service == node && !has_or_had_password(line)).cloned(),
                hides_secrets: own.is_some_and(|own| own.hides_secrets.is_some()),
                has_data: component.program.is_store() || own.is_some_and(|own| !own.volumes.is_empty()),
                has_storage: storage[id.index()],
                rank: (ranks[unit.component.index()], unit.component.index()),
                start_seconds: startup.get(service.as_str()).copied().unwrap_or_default().max(HEALTH_LIMIT_SECONDS),
                rise_ms: rise.get(&id).copied().unwrap_or_default(),
                version: component.release.version.known().copied(),
                switchover: system.switchover(unit.component).filter(|_| service == node).map(str::to_owned),
                topology: system.name.value.clone(),
                units: if system.is_packaged(id) {
                    systemd_units(component.program, with_vips.contains(&unit.component))
                } else {
                    Vec::new()
                },
            };
            all.insert(Place::new(&system.hosts[unit.host].name.value, service), member);
        }
    }
    all
}

/// The members on which the connections of a client depend, without those that are `waiting` for a release.
fn servers(system: &System, client: Id<Unit>, waiting: &BTreeSet<Id<Component>>) -> Vec<Place> {
    let mut open: Vec<_> = system.forwards.values().filter(|of| of.unit == client).collect();
    let mut listens = BTreeSet::new();
    while let Some(forward) = open.pop() {
        let new: BTreeSet<_> = forward.targets.iter().map(|to| to.listen).filter(|to| listens.insert(*to)).collect();
        if !new.is_empty() {
            open.extend(system.forwards.values().filter(|of| of.listen.is_some_and(|listen| new.contains(&listen))));
        }
    }
    let units = listens.into_iter().map(|listen| system.listens[listen].unit);
    let units = units.filter(|unit| !waiting.contains(&system.units[*unit].component));
    let places: BTreeSet<_> = units.map(|unit| Place::of(system, unit)).collect();
    places.into_iter().collect()
}

impl Member {
    /// Whether it has data or a vote.
    pub const fn is_stateful(&self) -> bool {
        self.program.is_store() || self.has_storage || self.needs > 1
    }

    /// How many of `total` nodes its component needs.
    pub const fn needed(&self, total: usize) -> usize {
        if self.program.is_store() { total / 2 + 1 } else { self.needs }
    }

    /// Whether its component needs several nodes, so that it can count for a majority while it is unhealthy.
    pub const fn may_vote(&self) -> bool {
        self.program.is_store() || self.needs > 1
    }

    /// Whether both are nodes or witnesses of one component.
    pub fn is_peer(&self, other: &Self) -> bool {
        self.cluster == other.cluster && !self.is_register && !other.is_register
    }

    /// Whether it votes in another component, without the data.
    pub fn is_witness(&self) -> bool {
        self.cluster != self.component
    }

    /// Whether systemd runs it.
    pub const fn is_packaged(&self) -> bool {
        !self.units.is_empty()
    }

    /// What renders its commands.
    pub fn platform<'a>(&'a self, place: &'a Place) -> Platform<'a> {
        if self.is_packaged() {
            Platform::Packages { units: [(place.service.as_str(), self.units.clone())].into() }
        } else {
            Platform::Docker { old: &self.topology, new: &self.topology, hides_secrets: self.hides_secrets }
        }
    }
}
