//! Files with any name, such as Erlang cookies. Their content tells nothing; the place to which Compose mounts them does.

use std::collections::{BTreeMap, BTreeSet};

use camino::{Utf8Path, Utf8PathBuf};

use super::walk::{Found, for_people};
use super::{FileType, Folder, Kind, LOOK_AT};
use crate::source::SourceMap;
use crate::world::World;

/// The types of files by their paths, each with the reason.
pub(super) type ByMount = BTreeMap<Utf8PathBuf, (Kind, &'static str)>;

pub(super) fn kinds(world: &dyn World, found: &[Found]) -> ByMount {
    let kinds = FileType::all().filter_map(|kind| Some((kind, kind.mounted_as?)));
    kinds
        .flat_map(|(kind, (name, why))| at(world, found, name).into_iter().map(move |path| (path, (kind, why))))
        .collect()
}

/// The files that a service has at a path that ends with `name`.
fn at(world: &dyn World, found: &[Found], name: &str) -> BTreeSet<Utf8PathBuf> {
    let mentions = |path: &Utf8Path| {
        matches!(path.extension(), Some("yml" | "yaml"))
            && world.start(path, 4 * LOOK_AT).is_ok_and(|start| memchr::memmem::find(&start, name.as_bytes()).is_some())
    };
    let files = found.iter().filter(|found| mentions(&found.path));
    let files = files.map(|found| Found { path: found.path.clone(), in_folder: found.in_folder }).collect();
    let folder = Folder::default().with(world, &[], files, (&[], &ByMount::new()), &mut SourceMap::new());
    let mut paths = BTreeSet::new();
    for project in folder.projects.iter().map(|project| &project.model) {
        let mut keys = BTreeSet::new();
        for service in &project.services {
            let volumes = service.volumes.iter().filter(|mount| mount.target.masked().ends_with(name));
            paths.extend(volumes.filter_map(|mount| mount.path.as_deref()).map(for_people));
            let given = service.configs.iter().chain(&service.secrets);
            let given = given.filter(|mount| mount.target.as_ref().is_some_and(|to| to.masked().ends_with(name)));
            keys.extend(given.map(|mount| mount.source.masked()));
        }
        let files = project.configs.iter().chain(&project.secrets).filter(|file| keys.contains(file.key.written()));
        paths.extend(files.filter_map(|file| file.path.as_deref()).map(for_people));
    }
    paths
}
