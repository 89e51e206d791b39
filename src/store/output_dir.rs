use std::io;

use camino::{Utf8Path, Utf8PathBuf};

use super::commit::{self, Commit, Failure};
use super::folder::{Folder, Look, Watch, Writer, parent_of};
use super::manifest::{Manifest, Unfit};
use super::reconcile::{Decisions, Reconciler};
use super::{Change, Facts, MANIFEST, Options, Outcome, Run, Writing, closed, errors, untracked};
use crate::diagnostic::Diagnostic;
use crate::emit::Tree;
use crate::secrets::FingerprintKey;

/// The files that a thread takes at once. Neighbours share their open folders.
pub(super) const CHUNK: usize = 128;

/// An output folder, as the command line names it.
#[derive(Clone, Copy, Debug)]
pub struct Out<'a> {
    /// Where it is.
    pub path: &'a Utf8Path,
    /// The option that names it; errors tell the user to name another folder with it.
    pub option: &'static str,
}

/// The folder of `-o`.
impl<'a, P: AsRef<Utf8Path> + ?Sized> From<&'a P> for Out<'a> {
    fn from(path: &'a P) -> Self {
        Self { path: path.as_ref(), option: "-o" }
    }
}

/// The present state of an output folder, locked against other builds until this is dropped.
#[derive(Debug)]
pub struct OutputDir {
    pub(super) out: Utf8PathBuf,
    option: &'static str,
    pub(super) key: Option<FingerprintKey>,
    /// `None`: it does not exist yet.
    pub(super) root: Option<Folder>,
    pub(super) past: Past,
}

/// What earlier builds left.
#[derive(Debug, Default)]
pub(super) struct Past {
    /// The manifest of the last build that finished.
    pub(super) manifest: Option<Written>,
    /// The pending manifests of builds that did not, in their order.
    pub(super) pending: Vec<Manifest>,
    /// Leftovers of such builds at the top, with the pending manifests.
    pub(super) leftovers: Vec<String>,
    /// All other names at the top, sorted.
    names: Vec<String>,
}

/// A manifest and its file.
#[derive(Debug)]
pub(super) struct Written {
    pub(super) manifest: Manifest,
    look: Look,
}

impl OutputDir {
    /// Locks the folder `out` for a build and reads what hacc wrote there last. It need not exist yet. A link to a
    /// folder is followed, because the user named it; links inside it never are.
    ///
    /// # Errors
    /// If `out` is not a folder or cannot be read, if another build is writing to it, and if this hacc cannot read its
    /// `manifest.json`.
    pub fn open<'a>(out: impl Into<Out<'a>>, key: Option<FingerprintKey>) -> Result<Self, Vec<Diagnostic>> {
        Self::read(out.into(), key, true).map_err(|diagnostic| vec![*diagnostic])
    }

    /// The same without a lock, for a dry run.
    ///
    /// # Errors
    /// As for [`OutputDir::open`].
    pub fn look<'a>(out: impl Into<Out<'a>>, key: Option<FingerprintKey>) -> Result<Self, Vec<Diagnostic>> {
        Self::read(out.into(), key, false).map_err(|diagnostic| vec![*diagnostic])
    }

    fn named(&self) -> Out<'_> {
        Out { path: &self.out, option: self.option }
    }

    fn read(out: Out<'_>, key: Option<FingerprintKey>, lock: bool) -> Result<Self, Box<Diagnostic>> {
        let past = Past::default();
        let mut dir = Self { out: out.path.to_owned(), option: out.option, key, root: None, past };
        let root = match Folder::open(out.path) {
            Ok(root) => root,
            Err(error) if error.kind() == io::ErrorKind::NotFound && out.path.symlink_metadata().is_err() => {
                // Reported before secrets are generated for a build that cannot be written.
                let parent = parent_of(out.path);
                let access = rustix::fs::Access::WRITE_OK | rustix::fs::Access::EXEC_OK;
                return match rustix::fs::access(parent.as_std_path(), access) {
                    Err(error) if lock => Err(errors::cannot_make(out, &error.into()).into()),
                    _ => Ok(dir),
                };
            }
            Err(error) => return Err(errors::cannot_open(out, &error).into()),
        };
        if lock && !root.lock().map_err(|error| errors::cannot_open(out, &error))? {
            return Err(errors::busy(out).into());
        }
        dir.past = Past::read(&root, out)?;
        dir.root = Some(root);
        Ok(dir)
    }

    /// Its path, as the command line names it.
    pub fn path(&self) -> &Utf8Path {
        &self.out
    }

    /// Whether the folder holds exactly this tree, made from this input.
    pub fn is_current(&self, tree: &Tree, facts: &Facts) -> bool {
        // After most edits, the manifest tells it without a look at any file.
        if self.past.manifest.as_ref().is_none_or(|written| written.manifest.facts != *facts) {
            return false;
        }
        let outcome = self.write(tree, facts, Options { run: Run::Dry, ..Options::default() });
        outcome.is_ok_and(|of| !of.changed && !of.manifest && of.count(Change::Edited) + of.count(Change::Behind) == 0)
    }

    /// The available key, if it is that of this manifest.
    pub(super) fn key_of(&self, manifest: &Manifest) -> Option<&FingerprintKey> {
        self.key.as_ref().filter(|key| manifest.key.as_deref() == Some(key.id().as_str()))
    }

    /// Makes the folder hold this tree.
    ///
    /// # Errors
    /// If files that hacc did not write are in the way, or if the disk cannot be written. Unless the message says
    /// otherwise, nothing was changed then.
    pub fn write(&self, tree: &Tree, facts: &Facts, options: Options) -> Result<Outcome, Vec<Diagnostic>> {
        self.write_watched(tree, facts, &[], options, || Ok(()), None)
    }

    /// The same, but calls `keep` before anything is written, and only if nothing is in the way: usually
    /// [`save`](super::save). A dry run does not call it. Other users can at no time read the `private` paths: files of the
    /// tree, or the manifest.
    ///
    /// # Errors
    /// As for [`OutputDir::write`], and those of `keep`.
    pub fn write_after(
        &self,
        keep: impl FnOnce() -> Result<(), Vec<Diagnostic>>,
        tree: &Tree,
        facts: &Facts,
        private: &[String],
        options: Options,
    ) -> Result<Outcome, Vec<Diagnostic>> {
        self.write_watched(tree, facts, private, options, keep, None)
    }

    pub(super) fn write_watched(
        &self,
        tree: &Tree,
        facts: &Facts,
        private: &[String],
        options: Options,
        keep: impl FnOnce() -> Result<(), Vec<Diagnostic>>,
        watch: Option<&Watch<'_>>,
    ) -> Result<Outcome, Vec<Diagnostic>> {
        if let Some(other) = self.past.states().find(|state| state.facts.topology != facts.topology) {
            return Err(vec![errors::other_topology(self.named(), &other.facts.topology, &facts.topology)]);
        }
        let secret = tree.iter().any(|artifact| artifact.secret);
        if secret && self.key.is_none() && options.run == Run::Real {
            return Err(vec![errors::no_key()]);
        }
        let there = self.root.as_ref();
        let made;
        let mut decisions = Decisions::of(&Reconciler::new(there, self, tree, facts, options))
            .map_err(|problems| errors::in_the_way(self.named(), problems))?;
        let manifest = Manifest {
            facts: facts.clone(),
            key: self
                .key
                .as_ref()
                .filter(|_| secret || !facts.values.is_empty() || !decisions.retired.is_empty())
                .map(FingerprintKey::id),
            entries: std::mem::take(&mut decisions.entries),
            retired: std::mem::take(&mut decisions.retired),
        };
        let same = self.past.manifest.as_ref().is_some_and(|written| written.manifest == manifest);
        let changed = decisions.acts() || !self.past.leftovers.is_empty() || !(same || options.run != Run::Real);
        let outcome = || {
            let foreign = there.map_or_default(|root| untracked::list(root, &decisions.ours(), &self.past.names));
            Outcome { files: decisions.files(), foreign, changed, manifest: !same }
        };
        if options.run != Run::Real {
            return Ok(outcome());
        }
        let mut closed = closed::names(tree, private);
        // The hashes of earlier builds stay for the files that are kept.
        let keeps_hashes = !manifest.retired.is_empty() || manifest.entries.iter().any(|entry| entry.edited);
        if keeps_hashes && self.past.manifest.as_ref().is_some_and(|written| written.look.mode & 0o044 == 0) {
            closed.insert(MANIFEST);
        }
        let writer = Writer { watch, durable: options.durable };
        if let Some(root) = there.filter(|_| !changed) {
            keep()?;
            for name in closed {
                closed::close(root, writer, name).map_err(|error| {
                    vec![errors::failed(self.named(), &Failure { path: name.to_owned(), error, undone: true })]
                })?;
            }
            return Ok(outcome());
        }
        let writing = Writing::begin();
        let root = if let Some(root) = there {
            root
        } else {
            // Before `keep`: if the folder cannot be created, nothing is left behind.
            made = commit::make_root(writer, self.named()).map_err(|diagnostic| vec![*diagnostic])?;
            &made
        };
        let leave_nothing = |_: &Vec<Diagnostic>| {
            if there.is_none() {
                let _ = std::fs::remove_dir(&self.out);
            }
        };
        keep().inspect_err(leave_nothing)?;
        let commit = Commit::new(root, writer, &decisions, &self.past, &manifest, &closed);
        if let Err(failure) = commit.run() {
            if there.is_none() && failure.undone {
                // If that fails, only an empty folder is left.
                let _ = std::fs::remove_dir(&self.out);
            }
            return Err(vec![errors::failed(self.named(), &failure)]);
        }
        writing.done(&self.out);
        Ok(outcome())
    }
}

impl Past {
    fn read(root: &Folder, out: Out<'_>) -> Result<Self, Box<Diagnostic>> {
        let mut past = Self::default();
        let names = root.names().map_err(|error| errors::cannot_open(out, &error))?;
        (past.leftovers, past.names) =
            names.into_iter().map(|(name, _)| name).partition(|name| commit::is_leftover(name));
        let mut pending: Vec<(u32, &String)> =
            past.leftovers.iter().filter_map(|name| Some((commit::pending_number(name)?, name))).collect();
        pending.sort_unstable();
        for (_, name) in pending {
            // One that cannot be read was damaged by more than a kill, and is ignored.
            let manifest = root.read(name).ok().and_then(|bytes| Manifest::parse(&bytes).ok());
            past.pending.extend(manifest);
        }
        let look = root.look(MANIFEST).map_err(|error| errors::manifest_unread(out, &error))?;
        let Some(look) = look else { return Ok(past) };
        let bytes = root.read(MANIFEST).map_err(|error| errors::manifest_unread(out, &error))?;
        match Manifest::parse(&bytes) {
            Ok(manifest) => past.manifest = Some(Written { manifest, look }),
            Err(Unfit::Version(version)) => return Err(errors::manifest_version(out, version).into()),
            Err(Unfit::Broken(why)) => return Err(errors::manifest_broken(out, &why).into()),
        }
        Ok(past)
    }

    /// All texts that hacc may have written to a file, oldest first.
    pub(super) fn states(&self) -> impl Iterator<Item = &Manifest> {
        self.manifest.iter().map(|written| &written.manifest).chain(&self.pending)
    }
}

impl Written {
    /// Whether an inode was last changed when the manifest was put in place, or before: the best check if the text
    /// cannot be compared.
    pub(super) fn is_no_younger(&self, look: &Look) -> bool {
        look.ctime <= self.look.ctime
    }
}
