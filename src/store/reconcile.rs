//! Decides what to do about each path. Nothing is written here.

use std::io;

use rustc_hash::FxHashSet;

use super::commit::is_leftover;
use super::digest::{Digest, Digests};
use super::folder::{Folder, Look};
use super::manifest::{Entry, Manifest};
use super::output_dir::{CHUNK, OutputDir};
use super::walk::{Stop, Walk, split};
use super::{Change, Facts, FileOutcome, Options, Run, steps};
use crate::emit::{Artifact, Keep, Tree};
use crate::threads;

/// Why a path cannot be written.
#[derive(Debug)]
pub(super) enum Problem {
    /// A file that hacc did not write, with another text.
    Untracked(String),
    /// A folder in the place of a file.
    Folder(String),
    /// A link, or a file that hacc did not write, in the place of a folder.
    NoFolder(String),
    /// The system refuses to read it.
    Io(String, io::Error),
}

/// What to do about one path.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum FileAction {
    Nothing,
    Write,
    Chmod,
    Remove,
}

/// The decision on one path.
#[derive(Debug)]
pub(super) struct Decision<'a> {
    pub(super) path: &'a str,
    /// `None` for what is no longer planned.
    pub(super) artifact: Option<&'a Artifact>,
    /// `None`: not reported.
    change: Option<Change>,
    pub(super) action: FileAction,
    /// There is a folder now; it will be empty by then.
    pub(super) over_folder: bool,
    /// Its line of the new manifest, until it moves to [`Decisions::entries`].
    entry: Option<Box<Entry>>,
}

/// The decisions on all paths, sorted.
#[derive(Debug)]
pub(super) struct Decisions<'a> {
    pub(super) paths: Vec<Decision<'a>>,
    /// The entries of the new manifest.
    pub(super) entries: Vec<Entry>,
    /// Its retired ones.
    pub(super) retired: Vec<Entry>,
}

/// Everything that a decision depends on.
pub(super) struct Reconciler<'a> {
    root: Option<&'a Folder>,
    dir: &'a OutputDir,
    tree: &'a Tree,
    /// Whether containers that earlier builds removed may still run: the topology is the same, or steps wait.
    keeps_retired: bool,
    options: Options,
    /// Paths that will be removed, before all other decisions.
    removed: FxHashSet<&'a str>,
}

/// What one decision leaves for the next one.
#[derive(Default)]
struct Memo<'a> {
    digests: Digests<'a>,
    /// The last folder that did not exist, with its slash.
    absent: Option<&'a str>,
}

/// What the bytes on disk are.
enum Bytes {
    Planned,
    Ours,
    Edited,
}

impl<'a> Reconciler<'a> {
    pub(super) fn new(
        root: Option<&'a Folder>,
        dir: &'a OutputDir,
        tree: &'a Tree,
        facts: &Facts,
        options: Options,
    ) -> Self {
        let is_same = dir.past.manifest.as_ref().is_some_and(|last| last.manifest.facts.said == facts.said);
        let keeps_retired = is_same || root.and_then(steps::read).is_some();
        Self { root, dir, tree, keeps_retired, options, removed: FxHashSet::default() }
    }
}

impl<'a> Decisions<'a> {
    /// Decides on every planned path and every path of earlier builds.
    pub(super) fn of(reconciler: &Reconciler<'a>) -> Result<Self, Vec<Problem>> {
        let mut problems = Vec::new();
        let mut all = Self { paths: Vec::new(), entries: Vec::new(), retired: Vec::new() };
        let stale = reconciler.stale();
        collect(&stale, &mut all, &mut problems, |walk, _, path| reconciler.decide_stale(walk, path), reconciler.root);
        let removed = all.paths.iter().filter(|v| v.action == FileAction::Remove).map(|v| v.path).collect();
        let reconciler = Reconciler { removed, ..*reconciler };
        collect(
            reconciler.tree.as_slice(),
            &mut all,
            &mut problems,
            |walk, memo, artifact| reconciler.decide_planned(walk, memo, artifact),
            reconciler.root,
        );
        if !stale.is_empty() {
            // Two sorted runs, which a stable sort only merges.
            all.paths.sort_by_key(|decision| decision.path);
            all.entries.sort_by(|a, b| a.path.cmp(&b.path));
        }
        if problems.is_empty() { Ok(all) } else { Err(problems) }
    }

    /// Whether any file has to change.
    pub(super) fn acts(&self) -> bool {
        self.paths.iter().any(|decision| decision.action != FileAction::Nothing)
    }

    /// What to report.
    pub(super) fn files(&self) -> Vec<FileOutcome> {
        let told = |decision: &Decision<'_>| {
            let path = decision.artifact.map_or_else(|| decision.path.into(), Artifact::shared_path);
            Some(FileOutcome { path, change: decision.change? })
        };
        let mut files = Vec::with_capacity(self.paths.len());
        files.extend(self.paths.iter().filter_map(told));
        files
    }

    /// All known paths, with those that belong to a program; sorted.
    pub(super) fn ours(&self) -> Vec<&'a str> {
        self.paths.iter().filter(|decision| decision.change.is_some()).map(|decision| decision.path).collect()
    }
}

/// Decides on a list in parallel chunks, and keeps its order.
fn collect<'a, 'l, T: Sync>(
    list: &'l [T],
    all: &mut Decisions<'a>,
    problems: &mut Vec<Problem>,
    decide: impl Fn(Option<&mut Walk<'_>>, &mut Memo<'a>, &'l T) -> Result<Decision<'a>, Problem> + Sync,
    root: Option<&Folder>,
) {
    let chunk = |chunk: &'l [T]| {
        let (mut walk, mut memo) = (root.map(Walk::new), Memo::default());
        chunk.iter().map(|one| decide(walk.as_mut(), &mut memo, one)).collect::<Vec<_>>()
    };
    all.paths.reserve(list.len());
    all.entries.reserve(list.len());
    for one in threads::map_chunks(list, CHUNK, chunk).into_iter().flatten() {
        match one {
            Ok(mut decision) => {
                let list = if decision.change == Some(Change::Retired) { &mut all.retired } else { &mut all.entries };
                list.extend(decision.entry.take().map(|entry| *entry));
                all.paths.push(decision);
            }
            Err(problem) => problems.push(problem),
        }
    }
}

impl<'a> Reconciler<'a> {
    /// Paths of earlier builds that are not planned, sorted.
    fn stale(&self) -> Vec<&'a str> {
        if self.dir.past.states().next().is_none() {
            return Vec::new();
        }
        let mut stale = Vec::new();
        for state in self.dir.past.states() {
            let retired = state.retired.iter().map(|entry| &*entry.path);
            stale.extend(retired.filter(|path| self.tree.get((*path).into()).is_none()));
            // Both lists are sorted.
            let mut planned = self.tree.iter().map(|artifact| artifact.path().as_str()).peekable();
            for path in state.entries.iter().map(|entry| &*entry.path) {
                while planned.next_if(|other| *other < path).is_some() {}
                if planned.next_if_eq(&path).is_none() {
                    stale.push(path);
                }
            }
        }
        stale.sort_unstable();
        stale.dedup();
        stale
    }

    /// What earlier builds wrote at a path, oldest first.
    fn known(&self, path: &'a str) -> impl Iterator<Item = (&'a Manifest, &'a Entry)> {
        self.dir
            .past
            .states()
            .filter_map(move |state| Some((state, state.get(path).or_else(|| state.get_retired(path))?)))
    }

    /// The entry of a file that is not planned, if a removed container may still run with it.
    fn retired(&self, path: &str) -> Option<&'a Entry> {
        let last = &self.dir.past.manifest.as_ref()?.manifest;
        // A container mounts HOST/SERVICE. One that stays must not find old files there at its next start.
        let mut slashes = path.match_indices('/').map(|(at, _)| at);
        let (host, folder) = (&path[..slashes.next()?], &path[..=slashes.next()?]);
        let planned = self.tree.as_slice();
        let next = planned.get(planned.partition_point(|artifact| artifact.path().as_str() < folder));
        if next.is_some_and(|artifact| artifact.path().as_str().starts_with(folder))
            || self.tree.get(folder.trim_end_matches('/').into()).is_some()
        {
            return None;
        }
        let is_mounted = !folder.ends_with("/images/") && last.get(&format!("{host}/docker-compose.yml")).is_some();
        last.get(path).filter(|_| is_mounted).or_else(|| last.get_retired(path).filter(|_| self.keeps_retired))
    }

    fn decide_stale(&self, walk: Option<&mut Walk<'_>>, path: &&'a str) -> Result<Decision<'a>, Problem> {
        let path = *path;
        // Removed before, perhaps by a build that did not finish: its folder may still exist, empty.
        let gone = Decision {
            path,
            artifact: None,
            change: None,
            action: FileAction::Nothing,
            over_folder: false,
            entry: None,
        };
        if self.known(path).all(|(_, entry)| entry.keep == Keep::Seeded) {
            return Ok(Decision { change: Some(Change::Seeded), ..gone });
        }
        let Some(walk) = walk else { return Ok(gone) };
        let (at, name) = split(path);
        let Ok(folder) = walk.folder(at) else { return Ok(gone) };
        let look = folder.look(name).map_err(|error| Problem::Io(path.to_owned(), error))?;
        let Some(look) = look.filter(|look| !look.is_folder()) else { return Ok(gone) };
        let remove = match self.retired(path).filter(|entry| !entry.edited) {
            Some(entry) => Decision { change: Some(Change::Retired), entry: Some(Box::new(entry.clone())), ..gone },
            None => Decision { change: Some(Change::Removed), action: FileAction::Remove, ..gone },
        };
        if self.options.overwrite_edited {
            return Ok(remove);
        }
        match self.bytes(folder, path, look, None)? {
            Bytes::Edited => Ok(self.edited(path, None, None)),
            Bytes::Planned | Bytes::Ours => Ok(remove),
        }
    }

    fn decide_planned(
        &self,
        walk: Option<&mut Walk<'_>>,
        memo: &mut Memo<'a>,
        artifact: &'a Artifact,
    ) -> Result<Decision<'a>, Problem> {
        let path = artifact.path().as_str();
        let digest = memo.digests.of(artifact, self.dir.key.as_ref());
        let decision = |change, action| Decision {
            path,
            artifact: Some(artifact),
            change: Some(change),
            action,
            over_folder: false,
            entry: digest.map(|digest| Box::new(Entry::of(artifact, digest))),
        };
        if artifact.keep == Keep::Foreign {
            return Ok(Decision { entry: None, ..decision(Change::Foreign, FileAction::Nothing) });
        }
        let created = || Ok(decision(Change::Created, FileAction::Write));
        let Some(walk) = walk.filter(|_| memo.absent.is_none_or(|folder| !path.starts_with(folder))) else {
            return created();
        };
        let (at, name) = split(path);
        let look = match walk.folder(at) {
            Ok(folder) => folder.look(name).map_err(|error| Problem::Io(path.to_owned(), error))?,
            Err(stop) if stop.is_absent() => {
                memo.absent = path.get(..=stop.at.len());
                return created();
            }
            Err(stop) => return if self.is_free(&stop)? { created() } else { Err(Problem::NoFolder(stop.at)) },
        };
        let Some(look) = look else { return created() };
        if look.is_folder() {
            let over = Decision { over_folder: true, ..decision(Change::Created, FileAction::Write) };
            return if self.is_emptied(walk, path)? { Ok(over) } else { Err(Problem::Folder(path.to_owned())) };
        }
        if artifact.keep == Keep::Seeded {
            return Ok(decision(Change::Seeded, FileAction::Nothing));
        }
        if artifact.secret && self.options.run == Run::DryWithoutSecrets {
            return Ok(decision(Change::Unknown, FileAction::Nothing));
        }
        let folder = walk.folder(at).map_err(|stop| Problem::Io(stop.at, stop.error))?;
        match self.bytes(folder, path, look, Some(artifact))? {
            Bytes::Planned if look.mode == artifact.mode => Ok(decision(Change::Unchanged, FileAction::Nothing)),
            Bytes::Planned => Ok(decision(Change::Mode, FileAction::Chmod)),
            Bytes::Ours => Ok(decision(Change::Replaced, FileAction::Write)),
            Bytes::Edited if self.known(path).next().is_none() => Err(Problem::Untracked(path.to_owned())),
            Bytes::Edited if self.options.overwrite_edited => Ok(decision(Change::Replaced, FileAction::Write)),
            Bytes::Edited => Ok(self.edited(path, Some(artifact), digest)),
        }
    }

    /// The decision on a file that hacc wrote and that was changed since.
    fn edited(&self, path: &'a str, artifact: Option<&'a Artifact>, digest: Option<Digest>) -> Decision<'a> {
        let last = self.known(path).last();
        let behind = last.is_some_and(|(state, entry)| match (digest, entry.digest) {
            (Some(Digest::Keyed(_)), Digest::Keyed(_)) if self.dir.key_of(state).is_none() => false,
            (Some(digest), written) => digest != written,
            (None, _) => artifact.is_none(),
        });
        let change = Some(if behind { Change::Behind } else { Change::Edited });
        let entry = last.map(|(_, entry)| Box::new(Entry { edited: true, ..entry.clone() }));
        Decision { path, artifact, change, action: FileAction::Nothing, over_folder: false, entry }
    }

    /// What the bytes of a file are.
    fn bytes(&self, folder: &Folder, path: &'a str, look: Look, planned: Option<&Artifact>) -> Result<Bytes, Problem> {
        if !look.is_file() {
            return Ok(Bytes::Edited);
        }
        // Without the key of the manifest, only its time of change tells whether a file with a secret was edited.
        let untouched = self.dir.past.manifest.as_ref().is_some_and(|written| {
            let is_keyed =
                |entry: &Entry| matches!(entry.digest, Digest::Keyed(_)) && !entry.edited && entry.size == look.size;
            written.manifest.get(path).is_some_and(is_keyed)
                && self.dir.key_of(&written.manifest).is_none()
                && written.is_no_younger(&look)
        });
        let same_size = planned.is_some_and(|artifact| artifact.body.size() as u64 == look.size);
        let may_be_ours = self.known(path).any(|(_, entry)| entry.size == look.size);
        if !same_size && !may_be_ours {
            return Ok(Bytes::Edited);
        }
        let (_, name) = split(path);
        let bytes = folder.read(name).map_err(|error| Problem::Io(path.to_owned(), error))?;
        if planned.is_some_and(|artifact| *artifact.body.bytes() == *bytes) {
            return Ok(Bytes::Planned);
        }
        let fits = |(state, entry): (&Manifest, &Entry)| {
            entry.size == look.size && entry.digest.matches(&bytes, self.dir.key_of(state)) == Some(true)
        };
        Ok(if untouched || self.known(path).any(fits) { Bytes::Ours } else { Bytes::Edited })
    }

    /// Whether a folder can be created where a walk stopped: nothing is there, or a file that will be removed.
    fn is_free(&self, stop: &Stop) -> Result<bool, Problem> {
        if stop.is_absent() || self.removed.contains(stop.at.as_str()) {
            return Ok(true);
        }
        match stop.error.kind() {
            _ if stop.is_no_folder() => Ok(false),
            kind => Err(Problem::Io(stop.at.clone(), io::Error::new(kind, stop.error.to_string()))),
        }
    }

    /// Whether a folder holds only files that will be removed.
    fn is_emptied(&self, walk: &mut Walk<'_>, path: &str) -> Result<bool, Problem> {
        let killed = !self.dir.past.leftovers.is_empty();
        let mut open = vec![path.to_owned()];
        while let Some(at) = open.pop() {
            let folder = walk.folder(&at).map_err(|stop| Problem::Io(stop.at, stop.error))?;
            let names = folder.names().map_err(|error| Problem::Io(at.clone(), error))?;
            for (name, kind) in names {
                let inner = format!("{at}/{name}");
                if kind == rustix::fs::FileType::Directory {
                    open.push(inner);
                } else if !(self.removed.contains(inner.as_str()) || killed && is_leftover(&name)) {
                    return Ok(false);
                }
            }
        }
        Ok(true)
    }
}

impl Entry {
    pub(super) fn of(artifact: &Artifact, digest: Digest) -> Self {
        Self {
            path: artifact.shared_path(),
            from: artifact.from.clone(),
            mode: artifact.mode,
            size: artifact.body.size() as u64,
            digest,
            keep: artifact.keep,
            apply: artifact.apply,
            edited: false,
            withheld: artifact.is_withheld,
        }
    }
}
