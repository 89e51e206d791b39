//! The names of volumes. Docker cannot rename one, so they keep the name that their node had first.

use std::collections::{BTreeMap, BTreeSet};

use super::{Lock, Program, System};

/// The part of the names of volumes that stands for their node: `TOPOLOGY-STEM-VOLUME`.
#[derive(Clone, Debug, Default)]
pub struct VolumeNames {
    /// By node, for those with volumes that can follow a rename.
    pub stems: BTreeMap<String, String>,
    /// Nodes with `was=` of which neither name is known. They may have run under the new one, with volumes of that name.
    pub guessed: BTreeSet<String>,
}

impl System {
    /// The key of a node's volume in the compose file. Its name is that of the topology, `-`, and this key.
    #[must_use]
    pub fn volume_key(&self, node: &str, volume: &str) -> String {
        format!("{}-{volume}", self.volume_names.stems.get(node).map_or(node, String::as_str))
    }
}

impl VolumeNames {
    /// Each node gets the stem from the first of the `known` that has its name or its former one.
    pub(crate) fn choose(system: &System, known: &[&BTreeMap<String, String>]) -> Self {
        let declaring = system.applications.values().filter(|claim| !claim.own.volumes.is_empty());
        let declaring: BTreeSet<_> = declaring.map(|claim| claim.application).collect();
        let units = system.units.iter().filter(|(id, unit)| {
            !system.is_packaged(*id) && (declaring.contains(&unit.component) || system.program(*id) == Program::Consul)
        });
        let mut open: Vec<_> = units.map(|(_, unit)| unit).collect();
        let (mut names, mut taken) = (Self::default(), BTreeSet::new());
        for (stems, is_former) in known.iter().flat_map(|stems| [(stems, false), (stems, true)]) {
            open.retain(|unit| {
                // Consul servers would know one node ID under two names, and remove it from their majority.
                let component = &system.components[unit.component];
                let can_follow = component.program != Program::Consul || component.units.len() == 1;
                let name = if is_former { unit.was.as_ref().filter(|_| can_follow) } else { Some(&unit.name) };
                let stem = name.and_then(|name| stems.get(&name.value)).filter(|stem| taken.insert(*stem));
                names.stems.extend(stem.map(|stem| (unit.name.value.clone(), stem.clone())));
                stem.is_none()
            });
        }
        for unit in open {
            let name = &unit.name.value;
            // No node has a dot in its name.
            let mut stems = std::iter::once(name.clone()).chain((2..=u32::MAX).map(|n| format!("{name}.{n}")));
            names.stems.extend(stems.find(|stem| !taken.contains(stem)).map(|stem| (name.clone(), stem)));
            names.guessed.extend(unit.was.as_ref().map(|_| name.clone()));
        }
        names
    }
}

impl Lock {
    /// The nodes for which it has an address.
    fn nodes(&self) -> impl Iterator<Item = &str> {
        self.addresses.keys().filter_map(|key| Some(key.split_once('/')?.1))
    }

    /// The stem of each node that it knows.
    pub(crate) fn stems(&self) -> BTreeMap<String, String> {
        self.nodes().map(|node| (node.to_owned(), node.to_owned())).chain(self.volumes.clone()).collect()
    }

    /// Records the stems that its addresses do not imply. That of a removed node stays, since the node can return.
    pub(crate) fn record(&mut self, VolumeNames { stems, .. }: &VolumeNames) {
        let taken: BTreeSet<&String> = stems.values().collect();
        self.volumes.retain(|node, stem| node != stem && !taken.contains(&*stem) && !stems.contains_key(node));
        let implied: BTreeSet<String> = self.nodes().map(str::to_owned).collect();
        self.volumes.extend(stems.clone().into_iter().filter(|(node, stem)| node != stem || !implied.contains(node)));
    }
}
