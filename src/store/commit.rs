//! The writing, in two phases; see the [module above](super).

use std::collections::BTreeSet;
use std::io;
use std::sync::Arc;

use rustc_hash::FxHashSet;

use super::MANIFEST;
use super::closed::close;
use super::folder::{Folder, Modes, Writer};
use super::manifest::Manifest;
use super::output_dir::{CHUNK, Past};
use super::reconcile::{Decision, Decisions, FileAction};
use super::walk::{Stop, Walk, split};
use super::{Out, errors};
use crate::diagnostic::Diagnostic;
use crate::emit::Artifact;
use crate::threads;

const TEMPORARY: &str = ".hacc-tmp-";
const STAGE: &str = ".hacc-stage-";
const PENDING: &str = ".hacc-pending-";

/// Whether a build uses this name for files that are not in place yet.
pub(super) fn is_leftover(name: &str) -> bool {
    [TEMPORARY, STAGE, PENDING].iter().any(|start| name.starts_with(start))
}

/// The number of a pending manifest.
pub(super) fn pending_number(name: &str) -> Option<u32> {
    name.strip_prefix(PENDING)?.parse().ok()
}

/// Makes the output folder and locks it.
pub(super) fn make_root(writer: Writer<'_>, out: Out<'_>) -> Result<Folder, Box<Diagnostic>> {
    let made = writer.make_root(out.path).map_err(|error| errors::cannot_make(out, &error))?;
    let Some(root) = made else { return Err(errors::busy(out).into()) };
    let locked = root.lock().map_err(|error| errors::cannot_open(out, &error))?;
    if locked { Ok(root) } else { Err(errors::busy(out).into()) }
}

/// Where a commit failed.
#[derive(Debug)]
pub(super) struct Failure {
    /// Relative to the output folder.
    pub(super) path: String,
    pub(super) error: io::Error,
    /// Whether the folder is as it was before.
    pub(super) undone: bool,
}

/// A file to be written.
struct Job<'a> {
    artifact: &'a Artifact,
    /// The folder in which it is written, from the root.
    folder: Arc<str>,
    /// The name under which it is written there, if not its own; `None` in a stage.
    temporary: Option<Box<str>>,
}

impl Job<'_> {
    /// Its final name.
    fn name(&self) -> &str {
        split(self.artifact.path().as_str()).1
    }
}

/// All that is to be done.
pub(super) struct Commit<'a> {
    root: &'a Folder,
    writer: Writer<'a>,
    past: &'a Past,
    manifest: &'a Manifest,
    /// The names at the top that only their owner may open.
    closed: &'a BTreeSet<&'a str>,
    pending: String,
    jobs: Vec<Job<'a>>,
    /// Folders of the top that are written beside their place: stage and name.
    stages: Vec<(String, &'a str)>,
    /// The top folder of the last job, and whether it is staged.
    top: Option<(&'a str, bool)>,
    chmods: Vec<&'a Artifact>,
    removals: Vec<&'a str>,
    /// Removals that make room for a file or a folder, so that they cannot wait.
    early: Vec<&'a str>,
    /// Folders without files, where a file is to be.
    hollow: Vec<&'a str>,
    /// Folders of removed files; removed if they are empty.
    emptied: BTreeSet<&'a str>,
    /// Folders in which an earlier build may have left something.
    littered: BTreeSet<&'a str>,
}

impl<'a> Commit<'a> {
    pub(super) fn new(
        root: &'a Folder,
        writer: Writer<'a>,
        decisions: &'a Decisions<'a>,
        past: &'a Past,
        manifest: &'a Manifest,
        closed: &'a BTreeSet<&'a str>,
    ) -> Self {
        let number =
            past.leftovers.iter().filter_map(|name| pending_number(name)).max().map_or(1, |n| n.saturating_add(1));
        let mut commit = Self {
            root,
            writer,
            past,
            manifest,
            closed,
            pending: format!("{PENDING}{number}"),
            jobs: Vec::new(),
            stages: Vec::new(),
            top: None,
            chmods: Vec::new(),
            removals: Vec::new(),
            early: Vec::new(),
            hollow: Vec::new(),
            emptied: BTreeSet::new(),
            littered: BTreeSet::new(),
        };
        commit.sort_out(&decisions.paths);
        if !past.leftovers.is_empty() {
            let known = past.states().flat_map(|state| &state.entries).map(|entry| &*entry.path);
            commit.littered = known.map(|path| split(path).0).collect();
        }
        commit
    }

    fn sort_out(&mut self, paths: &'a [Decision<'a>]) {
        let written = paths.iter().filter(|v| v.action == FileAction::Write).map(|v| v.path);
        // Only removed files can be in the way.
        let removes = paths.iter().any(|v| v.action == FileAction::Remove);
        let written: FxHashSet<&str> = if removes { written.collect() } else { FxHashSet::default() };
        let folders: FxHashSet<&str> = written.iter().flat_map(|path| ancestors(path)).collect();
        self.jobs.reserve(paths.iter().filter(|v| v.action == FileAction::Write).count());
        for decision in paths {
            match (decision.action, decision.artifact) {
                (FileAction::Write, Some(artifact)) => self.add_job(artifact),
                (FileAction::Chmod, Some(artifact)) => self.chmods.push(artifact),
                (FileAction::Remove, _) => {
                    let makes_room = folders.contains(decision.path)
                        || ancestors(decision.path).any(|folder| written.contains(folder));
                    if makes_room { self.early.push(decision.path) } else { self.removals.push(decision.path) }
                }
                _ => {}
            }
            if decision.over_folder {
                self.hollow.push(decision.path);
            }
            if decision.artifact.is_none() {
                self.emptied.extend(ancestors(decision.path));
            }
        }
    }

    fn add_job(&mut self, artifact: &'a Artifact) {
        let path = artifact.path().as_str();
        let (folder, _) = split(path);
        if let Some(before) = self.jobs.last().filter(|job| job.temporary.is_none())
            && split(before.artifact.path().as_str()).0 == folder
        {
            self.jobs.push(Job { artifact, folder: Arc::clone(&before.folder), temporary: None });
            return;
        }
        if let Some((top, rest)) = path.split_once('/') {
            // Paths come sorted, so all that have one top come together.
            if self.top.is_none_or(|(last, _)| last != top) {
                let is_new = matches!(self.root.look(top), Ok(None));
                if is_new {
                    self.stages.push((format!("{STAGE}{}", self.stages.len()), top));
                }
                self.top = Some((top, is_new));
            }
            if let (Some((_, true)), Some((stage, _))) = (self.top, self.stages.last()) {
                let inner = split(rest).0;
                let folder = if inner.is_empty() { stage.clone() } else { format!("{stage}/{inner}") };
                self.jobs.push(Job { artifact, folder: folder.into(), temporary: None });
                return;
            }
        }
        let temporary = format!("{TEMPORARY}{}", self.jobs.len());
        self.jobs.push(Job { artifact, folder: folder.into(), temporary: Some(temporary.into()) });
    }

    /// Runs all steps.
    pub(super) fn run(&self) -> Result<(), Failure> {
        self.clean().map_err(|(path, error)| Failure { path, error, undone: false })?;
        let mut made = Vec::new();
        if let Err((path, error)) = self.prepare(&mut made) {
            let undone = self.early.is_empty() && self.hollow.is_empty() && self.take_back(&made).is_ok();
            return Err(Failure { path, error, undone });
        }
        self.place().map_err(|(path, error)| Failure { path, error, undone: false })
    }

    /// Removes the leftovers of killed builds, except for their pending manifests.
    fn clean(&self) -> Result<(), PathError> {
        let mut walk = Walk::new(self.root);
        for at in &self.littered {
            let folder = match walk.folder(at) {
                Ok(folder) => folder,
                Err(stop) if stop.is_absent() || stop.is_no_folder() => continue,
                Err(stop) => return Err((stop.at, stop.error)),
            };
            for (name, kind) in folder.names().map_err(at_path(at))? {
                if name.starts_with(TEMPORARY) && kind == rustix::fs::FileType::RegularFile {
                    self.writer.unlink(folder, &name).map_err(at_path(at))?;
                }
            }
        }
        for name in self.past.leftovers.iter().filter(|name| pending_number(name).is_none()) {
            let folder = self.root.look(name).map_err(at_path(name))?.is_some_and(|look| look.is_folder());
            let gone =
                if folder { self.writer.remove_tree(self.root, name) } else { self.writer.unlink(self.root, name) };
            gone.map_err(at_path(name))?;
        }
        Ok(())
    }

    /// The first phase: everything is written, nothing is in its place yet.
    fn prepare(&self, made: &mut Vec<String>) -> Result<(), PathError> {
        // After a kill, the pending manifest tells where to look for leftovers.
        self.write_pending()?;
        self.write_files(made)
    }

    fn write_pending(&self) -> Result<(), PathError> {
        let temporary = format!("{TEMPORARY}pending");
        let manifest = |file: &mut dyn io::Write| self.manifest.write(file);
        let mode = if self.closed.contains(MANIFEST) { 0o600 } else { 0o644 };
        self.writer.create(self.root, &temporary, mode, Modes::Set, &manifest).map_err(at_path(MANIFEST))?;
        self.writer.rename(self.root, &temporary, &self.pending).map_err(at_path(MANIFEST))?;
        self.writer.sync(self.root).map_err(at_path(""))
    }

    fn write_files(&self, made: &mut Vec<String>) -> Result<(), PathError> {
        self.make_room()?;
        let mut modes = Modes::Given;
        for (stage, top) in &self.stages {
            let of_stage = self.writer.make_stage(self.root, stage).map_err(at_path(top))?;
            modes = if of_stage == Modes::Set { Modes::Set } else { modes };
        }
        self.make_folders(made, modes)?;
        // Before the first file, so that a kill leaves nothing open.
        for name in self.closed.iter().copied().filter(|name| *name != MANIFEST) {
            let stage = self.stages.iter().find(|(_, top)| *top == name);
            close(self.root, self.writer, stage.map_or(name, |(stage, _)| stage.as_str())).map_err(at_path(name))?;
        }
        let create = |walk: &mut Walk<'_>, job: &Job<'_>| {
            let artifact = job.artifact;
            let (folder, modes) = if job.temporary.is_none() && modes == Modes::Given {
                // The first thread creates it; two chunks may need the same folder.
                let make = |at: &Folder, name: &str| self.writer.make_folder(at, name, modes).map(drop);
                (walk.folder_after(&job.folder, make), modes)
            } else {
                (walk.folder(&job.folder), Modes::Set)
            };
            self.writer
                .create(
                    folder.map_err(Stop::into_error)?,
                    job.temporary.as_deref().unwrap_or_else(|| job.name()),
                    artifact.mode,
                    modes,
                    &|file| file.write_all(&artifact.body.bytes()),
                )
                .map_err(at_path(artifact.path().as_str()))
        };
        in_chunks(&self.jobs, self.root, create)?;
        if self.writer.durable { self.sync_folders() } else { Ok(()) }
    }

    /// Creates the folders for new files, except for those in stages that can wait: if permissions have to be set, no
    /// other user may write there in between.
    fn make_folders(&self, made: &mut Vec<String>, of_stages: Modes) -> Result<(), PathError> {
        let now = self.jobs.iter().filter(|job| job.temporary.is_some() || of_stages == Modes::Set);
        let mut folders: Vec<&str> = now.flat_map(|job| ancestors(&job.folder).chain([&*job.folder])).collect();
        folders.sort_unstable();
        folders.dedup();
        let mut walk = Walk::new(self.root);
        for path in folders.into_iter().filter(|path| !path.is_empty()) {
            let (at, name) = split(path);
            let parent = walk.folder(at).map_err(Stop::into_error)?;
            match parent.look(name).map_err(at_path(path))? {
                Some(look) if look.is_folder() => {}
                _ => {
                    if self.writer.make_folder(parent, name, Modes::Set).map_err(at_path(path))? {
                        made.push(path.to_owned());
                    }
                }
            }
        }
        Ok(())
    }

    /// The files that are written under another name, with that name.
    fn temporaries(&self) -> impl Iterator<Item = (&Job<'a>, &str)> {
        self.jobs.iter().filter_map(|job| Some((job, job.temporary.as_deref()?)))
    }

    /// Undoes the first phase.
    fn take_back(&self, made: &[String]) -> Result<(), PathError> {
        let mut walk = Walk::new(self.root);
        for (job, temporary) in self.temporaries() {
            match walk.folder(&job.folder) {
                Ok(folder) => self.writer.unlink(folder, temporary).map_err(at_path(&job.folder))?,
                Err(stop) if stop.is_absent() => {}
                Err(stop) => return Err(stop.into_error()),
            }
        }
        for (stage, _) in &self.stages {
            if self.root.look(stage).map_err(at_path(stage))?.is_some() {
                self.writer.remove_tree(self.root, stage).map_err(at_path(stage))?;
            }
        }
        for path in made.iter().rev().filter(|path| !path.starts_with(STAGE)) {
            remove_folder(self.root, self.writer, path)?;
        }
        for name in [&format!("{TEMPORARY}pending"), &self.pending] {
            self.writer.unlink(self.root, name).map_err(at_path(name))?;
        }
        Ok(())
    }

    /// The second phase: everything goes to its place, the manifest last.
    fn place(&self) -> Result<(), PathError> {
        let waiting: Vec<_> = self.temporaries().collect();
        in_chunks(&waiting, self.root, |walk, (job, temporary)| {
            let folder = walk.folder(&job.folder).map_err(Stop::into_error)?;
            self.writer.rename(folder, temporary, job.name()).map_err(at_path(job.artifact.path().as_str()))
        })?;
        for (stage, top) in &self.stages {
            self.writer.rename(self.root, stage, top).map_err(at_path(top))?;
        }
        in_chunks(&self.chmods, self.root, |walk, artifact| {
            let (at, name) = split(artifact.path().as_str());
            let folder = walk.folder(at).map_err(Stop::into_error)?;
            self.writer.chmod(folder, name, artifact.mode).map_err(at_path(artifact.path().as_str()))
        })?;
        self.remove(&self.removals)?;
        // The deepest first: bytewise, a folder comes before what is in it.
        for folder in self.emptied.iter().rev() {
            remove_folder(self.root, self.writer, folder)?;
        }
        if self.writer.durable {
            self.sync_folders()?;
        }
        self.writer.rename(self.root, &self.pending, MANIFEST).map_err(at_path(MANIFEST))?;
        self.writer.sync(self.root).map_err(at_path(""))?;
        for name in self.past.leftovers.iter().filter(|name| pending_number(name).is_some()) {
            self.writer.unlink(self.root, name).map_err(at_path(name))?;
        }
        Ok(())
    }

    /// Removes files in the place of new folders, and folders with only files of hacc in the place of new files.
    fn make_room(&self) -> Result<(), PathError> {
        self.remove(&self.early)?;
        let mut folders: Vec<String> = self.hollow.iter().map(|path| (*path).to_owned()).collect();
        let mut walk = Walk::new(self.root);
        let mut next = 0;
        while let Some(at) = folders.get(next).cloned() {
            let inner = walk.folder(&at).map_err(Stop::into_error)?.names().map_err(at_path(&at))?;
            let inner = inner.iter().filter(|(_, kind)| *kind == rustix::fs::FileType::Directory);
            folders.extend(inner.map(|(name, _)| format!("{at}/{name}")));
            next += 1;
        }
        folders.iter().rev().try_for_each(|folder| remove_folder(self.root, self.writer, folder))
    }

    fn remove(&self, paths: &[&str]) -> Result<(), PathError> {
        in_chunks(paths, self.root, |walk, path| {
            let (at, name) = split(path);
            let folder = walk.folder(at).map_err(Stop::into_error)?;
            self.writer.unlink(folder, name).map_err(at_path(path))
        })
    }

    /// Syncs every folder that was touched, those above it, and the root.
    fn sync_folders(&self) -> Result<(), PathError> {
        let mut folders: BTreeSet<&str> = BTreeSet::from([""]);
        for job in &self.jobs {
            folders.extend(ancestors(&job.folder).chain([&*job.folder]));
            folders.extend(ancestors(job.artifact.path().as_str()));
        }
        folders.extend(self.emptied.iter().copied());
        let mut walk = Walk::new(self.root);
        for path in folders {
            // Stages do not exist after the second phase, and their folders not before it; an emptied folder may be a
            // file now.
            match walk.folder(path) {
                Ok(folder) => self.writer.sync(folder).map_err(at_path(path))?,
                Err(stop) if stop.is_absent() || stop.is_no_folder() => {}
                Err(stop) => return Err(stop.into_error()),
            }
        }
        Ok(())
    }
}

/// A path and the system's error.
type PathError = (String, io::Error);

fn at_path(path: &str) -> impl FnOnce(io::Error) -> PathError {
    move |error| (path.to_owned(), error)
}

impl Stop {
    fn into_error(self) -> PathError {
        (self.at, self.error)
    }
}

/// Removes a folder if it exists and is empty.
fn remove_folder(root: &Folder, writer: Writer<'_>, path: &str) -> Result<(), PathError> {
    let (at, name) = split(path);
    let mut walk = Walk::new(root);
    let parent = match walk.folder(at) {
        Ok(parent) => parent,
        Err(stop) if stop.is_absent() || stop.is_no_folder() => return Ok(()),
        Err(stop) => return Err(stop.into_error()),
    };
    if parent.look(name).map_err(at_path(path))?.is_some_and(|look| look.is_folder()) {
        writer.remove_folder(parent, name).map_err(at_path(path))?;
    }
    Ok(())
}

/// The folders above a path, without the root.
fn ancestors(path: &str) -> impl Iterator<Item = &str> {
    path.match_indices('/').map(|(at, _)| &path[..at])
}

/// Does the same to each item of a list, on all processors. Of several failures, it returns the
/// first in the order of the list.
fn in_chunks<T: Sync>(
    list: &[T],
    root: &Folder,
    act: impl Fn(&mut Walk<'_>, &T) -> Result<(), PathError> + Sync,
) -> Result<(), PathError> {
    let chunk = |chunk: &[T]| {
        let mut walk = Walk::new(root);
        chunk.iter().try_for_each(|one| act(&mut walk, one))
    };
    threads::map_chunks(list, CHUNK, chunk).into_iter().collect()
}

#[cfg(test)]
mod tests {
    use camino::Utf8Path;

    use super::*;

    /// Otherwise a failed build says that the output folder is as it was. A name that is too long stands for any error of the system.
    #[test]
    fn a_folder_that_cannot_be_looked_at_does_not_count_as_removed() {
        let dir = tempfile::tempdir().unwrap();
        std::fs::create_dir_all(dir.path().join("a/b")).unwrap();
        std::fs::write(dir.path().join("file"), "").unwrap();
        let root = Folder::open(Utf8Path::from_path(dir.path()).unwrap()).unwrap();
        let remove = |path: &str| remove_folder(&root, Writer { watch: None, durable: false }, path);
        for path in ["a/b", "a/b", "missing/b", "file/b", "file"] {
            assert!(remove(path).is_ok(), "{path}");
        }
        assert!(!dir.path().join("a/b").exists() && dir.path().join("file").exists());
        let long = "x".repeat(300);
        assert!(remove(&format!("{long}/b")).is_err() && remove(&format!("a/{long}")).is_err());
    }
}
