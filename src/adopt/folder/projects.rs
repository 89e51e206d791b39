use std::collections::{BTreeMap, BTreeSet};
use std::io::ErrorKind;

use camino::{Utf8Path, Utf8PathBuf};
use rustc_hash::FxHashMap;

use super::{File, FileType, overlays, undefined};
use crate::adopt::compose::{self, Files, Request};
use crate::diagnostic::Diagnostic;
use crate::source::{Kind as SourceKind, Source, SourceId, SourceMap};
use crate::world::World;

/// What one `docker compose` runs.
#[derive(Debug)]
pub struct Project {
    /// The folder of its first file: relative paths begin there.
    pub folder: Utf8PathBuf,
    /// Its Compose files, by their number in [`Folder::files`](super::Folder::files).
    pub files: Vec<usize>,
    /// Everything that they say together.
    pub model: compose::Project,
    /// Configurations that it mounts and that do not exist, although other files of the folder are beside them.
    pub missing: BTreeSet<Utf8PathBuf>,
}

/// The projects of these files: in each folder the default files or the main one with its overlay together, and every other Compose file alone.
pub(super) fn read(
    world: &dyn World,
    files: &[File],
    sources: &mut SourceMap,
    problems: &mut Vec<Diagnostic>,
) -> Vec<Project> {
    let mut open =
        Open { world, known: files.iter().map(|file| (file.path.clone(), Some(file.source))).collect(), sources };
    let numbers: FxHashMap<&str, usize> = files.iter().enumerate().map(|(n, file)| (file.path.as_str(), n)).collect();
    let mut projects: Vec<Project> = Vec::new();
    let overlays = overlays::of(files, &mut open);
    let mut is_default = Vec::new();
    let mut done = vec![false; files.len()];
    for n in 0..files.len() {
        if done[n] || files[n].kind != FileType::COMPOSE {
            continue;
        }
        let folder = files[n].path.parent().unwrap_or(Utf8Path::new(""));
        let default = compose::default_files(folder, |path| numbers.contains_key(path.as_str()));
        let number = |path: &Utf8PathBuf| numbers.get(path.as_str()).copied();
        let together = default.iter().filter_map(number).filter(|n| files[*n].kind == FileType::COMPOSE);
        let together: Vec<usize> = together.chain(overlays.get(folder).copied()).collect();
        is_default.push(together.contains(&n));
        let together = if together.contains(&n) { together } else { vec![n] };
        for n in &together {
            done[*n] = true;
        }
        let request = Request {
            files: together.iter().map(|n| files[*n].path.clone()).collect(),
            // People start Compose in the folder of its file.
            variables: BTreeMap::from([("PWD".to_owned(), ".".to_owned())]),
            ..Request::default()
        };
        let (model, found) = compose::read(&mut open, &request);
        problems.extend(found);
        let missing = missing(world, files, folder, &model);
        projects.push(Project { folder: folder.to_owned(), files: together, model, missing });
    }
    problems.extend(undefined::problems(&projects, &is_default));
    projects
}

/// The mounted configurations that do not exist; `home`: the folder of the project. One that is made from a template is not missing, and
/// neither is a whole folder.
fn missing(world: &dyn World, files: &[File], home: &Utf8Path, project: &compose::Project) -> BTreeSet<Utf8PathBuf> {
    const TEMPLATES: [&str; 10] = ["ctmpl", "dist", "example", "in", "j2", "sample", "template", "tmpl", "tpl", "erb"];
    let exists = |path: &Utf8Path| !matches!(world.start(path, 0), Err(error) if error.kind() == ErrorKind::NotFound);
    // What is elsewhere on the host is not expected in the folder.
    let mounts = || project.services.iter().flat_map(|service| &service.volumes);
    // A container such as consul-template can write the file there.
    let written: BTreeSet<&Utf8PathBuf> =
        mounts().filter(|mount| !mount.read_only).filter_map(|mount| mount.path.as_ref()).collect();
    let mounts = mounts().filter(|mount| mount.source.as_ref().is_some_and(|source| source.masked().starts_with('.')));
    let mounts = mounts.filter_map(|mount| mount.path.as_ref());
    let mounts: BTreeSet<&Utf8PathBuf> = mounts.collect();
    let is_lost = |path: &&&Utf8PathBuf| {
        let is_conf = matches!(path.extension(), Some("cfg" | "conf"));
        let folder = path.parent().unwrap_or(Utf8Path::new(""));
        let has_neighbour = || {
            let after = files.partition_point(|file| file.path.as_path() < folder);
            let below = files[after..].iter().take_while(|file| file.path.starts_with(folder));
            below.take(MOST).any(|file| file.path.parent() == Some(folder) && file.kind != FileType::COMPOSE)
        };
        let is_written = |folder: &Utf8Path| folder != home && written.iter().any(|path| path.as_path() == folder);
        let is_made = || {
            TEMPLATES.iter().any(|end| exists(&Utf8PathBuf::from(format!("{path}.{end}"))))
                || folder.ancestors().any(is_written)
        };
        is_conf && !exists(path) && has_neighbour() && !is_made()
    };
    mounts.iter().filter(is_lost).map(|path| (*path).clone()).collect()
}

/// Files that are looked at to find one beside a missing one.
const MOST: usize = 1_000;

/// The files that Compose opens.
struct Open<'a> {
    world: &'a dyn World,
    sources: &'a mut SourceMap,
    known: BTreeMap<Utf8PathBuf, Option<SourceId>>,
}

impl Files for Open<'_> {
    fn open(&mut self, path: &Utf8Path) -> Option<&Source> {
        let id = if let Some(known) = self.known.get(path) {
            *known
        } else {
            let text = super::text(self.world, path).ok();
            let id = text.and_then(|(text, _)| self.sources.add_as(SourceKind::Adopted, path, text));
            self.known.insert(path.to_owned(), id);
            id
        };
        id.map(|id| self.sources.get(id))
    }
}
