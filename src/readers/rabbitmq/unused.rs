//! Files of RabbitMQ that no broker uses, and that stand for no further broker.

use std::collections::BTreeSet;

use camino::{Utf8Path, Utf8PathBuf};
use rustc_hash::FxHashSet;

use super::adapter::{CONFIG, TERMS};
use crate::readers::compose::Service;
use crate::readers::dockerfile;
use crate::readers::folder::{File, Folder, Kind, Tree};
use crate::readers::machines::{Machines, base, program_of_image};
use crate::readers::names::clean;
use crate::system::Program;

/// Their numbers.
pub(super) fn files(folder: &Folder, machines: &Machines) -> Vec<usize> {
    let (brokers, not_in_image) = (BrokerFolders::of(folder, machines), not_in_image(folder));
    let own = folder.files.iter().enumerate().filter(|(_, file)| file.kind.program == Some(Program::Rabbitmq));
    own.filter(|(_, of)| brokers.has(base(of.parent()), of.parent()) || not_in_image(of)).map(|(n, _)| n).collect()
}

fn is_conf(kind: Kind) -> bool {
    kind == CONFIG || kind == TERMS
}

/// The folders in which brokers in containers have their files. Another file there, which no service uses, is no further broker: it is left
/// over, or for an import by hand.
struct BrokerFolders<'f> {
    folders: BTreeSet<&'f Utf8Path>,
    /// The names of these services.
    names: BTreeSet<&'f str>,
}

impl<'f> BrokerFolders<'f> {
    fn of(folder: &'f Folder, machines: &Machines) -> Self {
        let (mut folders, mut names) = (BTreeSet::new(), BTreeSet::new());
        for member in machines.members.iter().filter(|member| member.program == Program::Rabbitmq) {
            folders.extend(member.service.map(|(project, _)| folder.projects[project].folder.as_path()));
            let service = member.service_in(folder);
            names.extend(service.filter(|service| gets_nothing_else(service)).map(|service| service.name.written()));
            let files = member.files.iter().map(|used| &folder.files[used.file]);
            let own = files.filter(|file| is_conf(file.kind));
            folders.extend(own.filter_map(|file| file.path.parent()));
        }
        Self { folders, names }
    }

    /// Whether a configuration belongs to them: by the folder of its machine, its own one, or one with the name of such a service.
    fn has(&self, base: &Utf8Path, parent: &Utf8Path) -> bool {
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

/// Configurations of RabbitMQ beside a Dockerfile that does not copy them.
fn not_in_image(folder: &Folder) -> impl Fn(&File) -> bool {
    let mut copied: FxHashSet<Utf8PathBuf> = FxHashSet::default();
    for file in &folder.files {
        let Tree::Dockerfile(recipe) = &file.tree else { continue };
        let sources =
            recipe.instructions.iter().filter_map(dockerfile::Instruction::copied).flat_map(|copied| copied.sources);
        copied.extend(sources.map(|source| clean(&file.parent().join(source.text.trim_start_matches('/')))));
    }
    let chosen = folder.files.iter().filter(|file| is_conf(file.kind) && copied.contains(&clean(&file.path)));
    let chosen: FxHashSet<Utf8PathBuf> = chosen.map(|file| file.parent().to_owned()).collect();
    // With Compose, a broker has only what its image or its mounts give it.
    let services = folder.projects.iter().flat_map(|project| &project.model.services);
    let mut mounts = services.flat_map(|service| &service.volumes).filter_map(|mount| mount.source.as_ref());
    let is_known = !folder.projects.is_empty()
        && mounts.all(|source| source.known().is_some_and(|path| !path.starts_with(['/', '~'])))
        && !copied.iter().any(|source| source.as_str().contains(['*', '?', '[', '$']));
    let images = folder.files.iter().filter(|file| is_known && is_for_brokers(&file.tree));
    let images: FxHashSet<Utf8PathBuf> = images.map(|file| file.parent().to_owned()).collect();
    move |file| {
        let path = clean(&file.path);
        let is_beside = chosen.contains(file.parent()) && !copied.contains(&path);
        let is_left = images.contains(base(file.parent())) && !path.ancestors().any(|of| copied.contains(of));
        is_conf(file.kind) && (is_beside || is_left)
    }
}

/// Whether this is the Dockerfile of a broker.
fn is_for_brokers(tree: &Tree) -> bool {
    let Tree::Dockerfile(recipe) = tree else { return false };
    recipe.stages.last().is_some_and(|stage| program_of_image(&stage.image.text) == Some(Program::Rabbitmq))
}
