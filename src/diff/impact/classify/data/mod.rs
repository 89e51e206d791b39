//! Where the data of each node are before and after a change. Effects, steps, refusals and consents all ask this.

mod mounts;
mod tell;

use std::collections::{BTreeMap, BTreeSet};

use camino::Utf8Path;

use crate::diff::{Side, renames};
use crate::system::{Component, Id, OwnClaim, System, Unit};

use self::mounts::{Disk, Location, disks};
use super::networks::Remade;

pub use tell::{DataChange, last_copy};

/// The data of both sides. Arrays have the old side first.
#[derive(Default)]
pub(crate) struct Data {
    disks: [Vec<Disk>; 2],
    /// As [`have_storage`].
    pub(crate) storage: [Vec<bool>; 2],
    /// Components whose nodes have copies of the same data, each with the number of nodes that it needs.
    pub(crate) clusters: [BTreeMap<Id<Component>, usize>; 2],
    /// Services whose nodes only vote, each with the service in which they do.
    pub(crate) witnesses: [BTreeMap<Id<Component>, Id<Component>>; 2],
    /// For nodes of the new side, the node that each one was.
    pub(crate) former: BTreeMap<Id<Unit>, Id<Unit>>,
    /// For nodes of the old side, the data that they no longer have.
    pub(crate) left: BTreeMap<Id<Unit>, Left>,
    /// Components of the new side that go on with a node on its host, each with what it was. That of a cluster has its data.
    pub(crate) continued: BTreeMap<Id<Component>, Id<Component>>,
}

/// Data that a node leaves on its host.
#[derive(Default)]
pub(crate) struct Left {
    pub(crate) places: BTreeSet<Location>,
    /// Whether the node has nothing left of its data; in a cluster, of those that the members share.
    pub(crate) is_all: bool,
    /// Whether some of them are in service on no node afterwards.
    pub(crate) is_last_copy: bool,
}

/// The host and the name of a node.
pub(crate) fn at(system: &System, unit: Id<Unit>) -> (&str, &str) {
    let unit = &system.units[unit];
    (&system.hosts[unit.host].name.value, &unit.name.value)
}

/// For each node of each side, whether one of its mounts can hold data.
pub(crate) fn have_storage<const N: usize>(sides: [&Side; N]) -> [Vec<bool>; N] {
    storage(&disks(sides))
}

fn storage<const N: usize>(disks: &[Vec<Disk>; N]) -> [Vec<bool>; N] {
    disks.each_ref().map(|of_side| of_side.iter().map(|disk| disk.data().next().is_some()).collect())
}

fn clusters(system: &System) -> BTreeMap<Id<Component>, usize> {
    let is_cluster = |own: &OwnClaim| own.needed() > 1 || own.failover.is_some_and(|of| of.value.writes_alone);
    let services = system.applications.values().filter(|claim| is_cluster(&claim.own));
    let stores = system.components.iter().filter(|(_, of)| of.program.is_store());
    services
        .map(|claim| (claim.application, claim.own.needed()))
        .chain(stores.map(|(id, of)| (id, of.units.len() / 2 + 1)))
        .collect()
}

fn witnesses(system: &System) -> BTreeMap<Id<Component>, Id<Component>> {
    system.applications.values().filter_map(|claim| Some((claim.application, claim.own.witness_of?.value))).collect()
}

impl Data {
    pub(crate) fn of(sides: [&Side; 2], remade: &[Remade<'_>]) -> Self {
        let systems = sides.map(|side| &side.checked.system);
        let disks = disks(sides);
        let mut data = Self {
            storage: storage(&disks),
            disks,
            clusters: systems.map(clusters),
            witnesses: systems.map(witnesses),
            ..Self::default()
        };
        data.former = data.pair(systems);
        let [before, after] = &mut data.disks;
        for (is, was) in &data.former {
            let (old, new) = (&mut before[was.index()], &mut after[is.index()]);
            if old.folder != new.folder && old.folder.is_some() && new.folder.is_some() {
                for disk in [old, new] {
                    disk.store.clone_from(&disk.folder);
                }
            }
        }
        data.follow(systems, &remade.iter().flat_map(|of| of.old.iter().copied()).collect());
        data
    }

    /// A component of the old side (0) or of the new one (1); for a witness, its service.
    pub(crate) fn cluster_of(&self, side: usize, component: Id<Component>) -> Id<Component> {
        self.witnesses[side].get(&component).copied().unwrap_or(component)
    }

    /// The disk of a node of the old side (0) or of the new one (1).
    pub(crate) fn disk(&self, side: usize, unit: Id<Unit>) -> &Disk {
        &self.disks[side][unit.index()]
    }

    /// Whether a node of the old side (0) or of the new one (1) stores data.
    pub(crate) fn stores(&self, side: usize, unit: Id<Unit>) -> bool {
        self.disk(side, unit).data().next().is_some()
    }

    /// Whether a node of the new side starts with data that it had.
    pub(crate) fn keeps(&self, unit: Id<Unit>) -> bool {
        self.former.get(&unit).is_some_and(|was| self.stores(0, *was) && self.left.get(was).is_none_or(|of| !of.is_all))
    }

    /// Whether a component of the new side is a cluster that forms from nothing.
    pub(crate) fn is_founded(&self, component: Id<Component>) -> bool {
        self.clusters[1].contains_key(&component) && !self.continued.contains_key(&component)
    }

    /// A node is known by its name, by `was=`, or by the storage of a removed one: a rollback has no `was=`.
    fn pair(&self, [was, is]: [&System; 2]) -> BTreeMap<Id<Unit>, Id<Unit>> {
        let renamed = renames(was, is);
        let mut open: BTreeMap<&str, Id<Unit>> = is.units.iter().map(|(id, of)| (of.name.value.as_str(), id)).collect();
        let (mut former, mut removed, mut vacant) = (BTreeMap::new(), BTreeSet::new(), BTreeMap::new());
        for (id, _) in was.units.iter() {
            let (host, name) = at(was, id);
            if let Some(next) = open.remove(renamed.get(name).unwrap_or(&name)) {
                former.insert(next, id);
            } else {
                removed.insert(id);
                vacant.extend(self.disk(0, id).data().map(|place| ((host, place), id)));
            }
        }
        for id in open.into_values() {
            let mut users = self.disk(1, id).data().filter_map(|place| vacant.get(&(at(is, id).0, place)));
            former.extend(users.find(|user| removed.remove(*user)).map(|user| (id, *user)));
        }
        former
    }

    /// Compares each path of each node. The containers of the `removed` do not pass anonymous volumes on.
    fn follow(&mut self, [was, is]: [&System; 2], removed: &BTreeSet<&str>) {
        let next: BTreeMap<Id<Unit>, Id<Unit>> = self.former.iter().map(|(is, was)| (*was, *is)).collect();
        let [before, after] = &self.disks;
        // The components that write to each place afterwards, with the path in their containers.
        let mut writers: BTreeMap<_, BTreeSet<(Id<Component>, &Utf8Path)>> = BTreeMap::new();
        for ((id, unit), disk) in is.units.iter().zip(after) {
            for (path, place) in disk.paths().filter_map(|path| Some((path, disk.data_at(path)?))) {
                writers.entry((at(is, id).0, place)).or_default().insert((unit.component, path));
            }
        }
        // What clusters still have, and what nodes leave that no other one mounts.
        let (mut copies, mut unused) = (BTreeSet::new(), Vec::new());
        for ((id, unit), old) in was.units.iter().zip(before) {
            let (host, name) = at(was, id);
            let heir = next.get(&id).map(|next| is.units[*next].component);
            let new = next.get(&id).filter(|next| at(is, **next).0 == host).map(|next| &after[next.index()]);
            let is_cluster = self.clusters[0].contains_key(&unit.component);
            let (mut left, mut has_some) = (Left::default(), false);
            for path in old.paths().chain(new.into_iter().flat_map(|new| new.paths().skip(new.store.iter().len()))) {
                let Some(place) = old.data_at(path) else { continue };
                let is_store = old.store.as_deref() == Some(path);
                let is_shared = is_store || old.store.is_none();
                let copy = (unit.component, if is_store { Utf8Path::new("") } else { path });
                let is_dropped = matches!(place, Location::Anonymous(..)) && removed.contains(name);
                let found = new.and_then(|new| new.locate(new.store.as_deref().filter(|_| is_store).unwrap_or(path)));
                if found.as_ref() == Some(&place) && !is_dropped {
                    has_some |= is_shared;
                    copies.extend((is_cluster && is_shared).then_some(copy));
                    continue;
                }
                let writers = writers.get(&(host, place.clone())).filter(|_| !is_dropped);
                let is_served = writers.is_some_and(|all| match heir {
                    // The volume can stay where it was, while the data folder leaves it.
                    Some(_) if is_store && new.is_some_and(|new| new.store != old.store) => false,
                    Some(heir) => all.contains(&(heir, path)),
                    // A backup job that mounts the files of a server does not serve them.
                    None => unit.listens.is_empty() || all.iter().any(|(_, other)| *other == path),
                });
                if !is_served && !self.witnesses[0].contains_key(&unit.component) {
                    unused.push((id, copy));
                }
                left.places.insert(place);
            }
            left.is_all = !has_some && !left.places.is_empty();
            if let Some(heir) = heir.filter(|_| new.is_some() && !(is_cluster && left.is_all)) {
                let known = self.continued.entry(heir).or_insert(unit.component);
                if is.components[heir].name.value == was.components[unit.component].name.value {
                    *known = unit.component;
                }
            }
            self.left.extend((!left.places.is_empty()).then_some((id, left)));
        }
        for (id, _) in unused.iter().filter(|(_, copy)| !copies.contains(copy)) {
            self.left.entry(*id).or_default().is_last_copy = true;
        }
    }
}
