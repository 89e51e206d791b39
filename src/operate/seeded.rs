//! Folders that native Compose keys mount writable. They may hold data, so hacc fills each once and never touches it again.

use std::collections::BTreeSet;

use crate::system::System;
use crate::system::native::Usage;

/// Their paths in an output folder.
#[derive(Default)]
pub struct Seeded(BTreeSet<String>);

impl Seeded {
    pub fn of<'a>(systems: impl IntoIterator<Item = &'a System>) -> Self {
        let mut folders = BTreeSet::new();
        for system in systems {
            for (unit, natives) in &system.natives {
                let host = &system.hosts[system.units[*unit].host].name.value;
                let files = natives.iter().flat_map(|native| &native.content.files);
                folders.extend(files.filter(|of| of.usage == Usage::Writable).map(|of| format!("{host}/{}", of.copy)));
            }
        }
        Self(folders)
    }

    /// The outermost one that has this file, without the folder of its host.
    pub fn around(&self, path: &str) -> Option<&str> {
        let folder = path.match_indices('/').find_map(|(end, _)| self.0.get(&path[..end]))?;
        Some(folder.split_once('/')?.1)
    }
}
