//! Erlang cookies with any name. Their content tells nothing; the place to which Compose mounts them does.

use std::collections::BTreeSet;

use camino::{Utf8Path, Utf8PathBuf};

use super::walk::{Found, for_people};
use super::{Folder, LOOK_AT};
use crate::source::SourceMap;
use crate::world::World;

const NAME: &str = ".erlang.cookie";

/// The files that a service has as its cookie.
pub(super) fn mounted(world: &dyn World, found: &[Found]) -> BTreeSet<Utf8PathBuf> {
    let mentions = |path: &Utf8Path| {
        matches!(path.extension(), Some("yml" | "yaml"))
            && world.start(path, 4 * LOOK_AT).is_ok_and(|start| memchr::memmem::find(&start, NAME.as_bytes()).is_some())
    };
    let files = found.iter().filter(|found| mentions(&found.path));
    let files = files.map(|found| Found { path: found.path.clone(), in_folder: found.in_folder }).collect();
    let folder = Folder::default().with(world, files, (&[], &BTreeSet::new()), &mut SourceMap::new());
    let mut cookies = BTreeSet::new();
    for project in folder.projects.iter().map(|project| &project.model) {
        let mut keys = BTreeSet::new();
        for service in &project.services {
            let volumes = service.volumes.iter().filter(|mount| mount.target.masked().ends_with(NAME));
            cookies.extend(volumes.filter_map(|mount| mount.path.as_deref()).map(for_people));
            let given = service.configs.iter().chain(&service.secrets);
            let given = given.filter(|mount| mount.target.as_ref().is_some_and(|to| to.masked().ends_with(NAME)));
            keys.extend(given.map(|mount| mount.source.masked()));
        }
        let files = project.configs.iter().chain(&project.secrets).filter(|file| keys.contains(file.key.written()));
        cookies.extend(files.filter_map(|file| file.path.as_deref()).map(for_people));
    }
    cookies
}
