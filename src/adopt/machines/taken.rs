//! Folders whose configurations belong to the brokers of a Compose file.

use std::collections::BTreeSet;

use camino::Utf8Path;

use super::Machines;
use crate::adopt::compose::Service;
use crate::adopt::folder::{Folder, Kind};
use crate::system::Program;

/// The folders in which brokers in containers have their files. Another file there, which no service uses, is no further broker: it is left
/// over, or for an import by hand.
pub(super) struct Taken<'f> {
    folders: BTreeSet<&'f Utf8Path>,
    /// The names of these services.
    names: BTreeSet<&'f str>,
}

impl<'f> Taken<'f> {
    pub fn of(folder: &'f Folder, machines: &Machines) -> Self {
        let (mut folders, mut names) = (BTreeSet::new(), BTreeSet::new());
        for member in machines.members.iter().filter(|member| member.program == Program::Rabbitmq) {
            folders.extend(member.service.map(|(project, _)| folder.projects[project].folder.as_path()));
            let service = member.service.map(|(p, s)| &folder.projects[p].model.services[s]);
            names.extend(service.filter(|service| gets_nothing_else(service)).map(|service| service.name.written()));
            let files = member.files.iter().map(|used| &folder.files[used.file]);
            let own = files.filter(|file| matches!(file.kind, Kind::RabbitmqConf | Kind::RabbitmqTerms));
            folders.extend(own.filter_map(|file| file.path.parent()));
        }
        Self { folders, names }
    }

    /// Whether a configuration belongs to them: by the folder of its machine, its own one, or one with the name of such a service.
    pub fn has(&self, base: &Utf8Path, parent: &Utf8Path) -> bool {
        self.folders.contains(base)
            || self.folders.contains(parent)
            || base.file_name().is_some_and(|name| self.names.contains(name))
    }
}

/// Whether all files that a service gets are known.
fn gets_nothing_else(service: &Service) -> bool {
    let mut sources = service.volumes.iter().filter_map(|mount| mount.source.as_ref());
    service.build.is_none() && sources.all(|source| source.known().is_some())
}
