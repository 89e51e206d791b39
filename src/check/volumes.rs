//! Corrects the names of volumes where the lock knows less than an earlier build, or than the hosts.

use std::collections::BTreeMap;

use super::Checked;
use crate::system::{System, VolumeNames};

impl Checked {
    /// Gives the nodes that the lock does not know the volumes that they have in an earlier build.
    pub(crate) fn inherit_volumes(&mut self, earlier: &System) {
        let VolumeNames { mut stems, guessed } = self.system.volume_names.clone();
        stems.retain(|node, _| !guessed.contains(node));
        self.name_volumes(VolumeNames::choose(&self.system, &[&stems, &earlier.volume_names.stems]));
    }

    /// The names with which the nodes keep the volumes that they run with, if the lock has led to others.
    #[must_use]
    pub fn running_volumes<'a>(&'a self, running: impl Iterator<Item = &'a System>) -> Option<VolumeNames> {
        let known: Vec<&BTreeMap<_, _>> = running.chain([&self.system]).map(|of| &of.volume_names.stems).collect();
        Some(VolumeNames::choose(&self.system, &known)).filter(|names| names.stems != self.system.volume_names.stems)
    }

    pub(crate) fn name_volumes(&mut self, names: VolumeNames) {
        self.lock.record(&names);
        self.system.volume_names = names;
    }
}
