//! Changes to the files since the last build: for comparisons, which write nothing.

use std::io;

use super::digest::Digest;
use super::manifest::Entry;
use super::output_dir::{CHUNK, OutputDir, Written};
use super::walk::{Walk, split};
use super::{Facts, errors};
use crate::diagnostic::Diagnostic;
use crate::emit::Keep;
use crate::threads;

/// How a file differs from what hacc wrote there.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ManualEdit {
    /// Its text was changed.
    Edited,
    /// Its permissions were changed.
    Mode,
    /// It was deleted.
    Removed,
}

impl OutputDir {
    /// What the last build was made from, and the name of the key of its fingerprints.
    ///
    /// # Errors
    /// If nothing was built there, if a build did not finish, or if an older hacc did not record it.
    pub fn built(&self) -> Result<(&Facts, Option<&str>), Box<Diagnostic>> {
        if !self.past.leftovers.is_empty() {
            return Err(errors::half_built(&self.out).into());
        }
        let manifest = &self.past.manifest.as_ref().ok_or_else(|| errors::not_built(&self.out))?.manifest;
        if manifest.facts.said.is_empty() {
            return Err(errors::topology_not_recorded(&self.out, &manifest.facts.generator).into());
        }
        Ok((&manifest.facts, manifest.key.as_deref()))
    }

    /// Every file that differs from what hacc wrote, sorted. Files that belong to a program count only if they were
    /// deleted.
    ///
    /// # Errors
    /// If the system refuses to read a file or folder.
    pub(crate) fn changed_by_hand(&self) -> io::Result<Vec<(String, ManualEdit)>> {
        let (Some(root), Some(written)) = (&self.root, &self.past.manifest) else { return Ok(Vec::new()) };
        let chunk = |chunk: &[Entry]| -> io::Result<Vec<(String, Look)>> {
            let mut walk = Walk::new(root);
            let mut found = Vec::new();
            for entry in chunk {
                let look = self.look_at(&mut walk, written, entry)?;
                found.extend((look != Look::Same).then(|| (entry.path.to_string(), look)));
            }
            Ok(found)
        };
        let entries = &written.manifest.entries;
        let found = threads::map_chunks(entries, CHUNK, chunk).into_iter().collect::<io::Result<Vec<_>>>()?.concat();
        // In a copy of a folder all files are new, so their age proves nothing.
        let is_copy = found.iter().any(|(_, look)| *look == Look::SameButYounger);
        let hand = |(path, look): (String, Look)| match look {
            Look::Changed(hand) => Some((path, hand)),
            Look::Younger if !is_copy => Some((path, ManualEdit::Edited)),
            Look::Same | Look::SameButYounger | Look::Younger => None,
        };
        Ok(found.into_iter().filter_map(hand).collect())
    }

    /// The present text of a file.
    ///
    /// # Errors
    /// Errors of the system.
    pub fn text(&self, path: &str) -> io::Result<Vec<u8>> {
        let Some(root) = &self.root else { return Err(io::ErrorKind::NotFound.into()) };
        let (at, name) = split(path);
        Walk::new(root).folder(at).map_err(|stop| stop.error)?.read(name)
    }

    /// The files in which containers and images get copies of files of the user, with their texts.
    pub fn copies(&self) -> impl Iterator<Item = (String, Vec<u8>)> {
        let entries = self.past.manifest.iter().flat_map(|written| &written.manifest.entries);
        let is_copy = |entry: &&Entry| {
            let mut parts = entry.path.split('/').skip(1);
            match (parts.next(), parts.next()) {
                (Some("images" | crate::system::native::COPIES), _) | (_, Some("files" | "mounts")) => {
                    !matches!(entry.digest, Digest::Keyed(_))
                }
                _ => false,
            }
        };
        entries.filter(is_copy).filter_map(|entry| Some((entry.path.to_string(), self.text(&entry.path).ok()?)))
    }

    /// Whether these are the bytes that hacc wrote there. `None`: hacc wrote no such file, or its keyed fingerprint
    /// cannot be compared.
    pub fn wrote(&self, path: &str, bytes: &[u8]) -> Option<bool> {
        let manifest = &self.past.manifest.as_ref()?.manifest;
        manifest.get(path)?.digest.matches(bytes, self.key_of(manifest))
    }

    /// Whether the file at this path was withheld when hacc wrote it.
    pub fn withheld(&self, path: &str) -> bool {
        self.past.manifest.as_ref().and_then(|of| of.manifest.get(path)).is_some_and(|entry| entry.withheld)
    }

    /// Whether hacc wrote the same bytes at this path of both folders. `None`: their fingerprints cannot be compared.
    pub fn wrote_like(&self, other: &Self, path: &str) -> Option<bool> {
        let (own, others) = (&self.past.manifest.as_ref()?.manifest, &other.past.manifest.as_ref()?.manifest);
        let is_same = own.get(path)?.digest == others.get(path)?.digest;
        (is_same || own.key == others.key).then_some(is_same)
    }

    /// Whether hacc wrote a secret into the file at this path.
    pub fn held_secret(&self, path: &str) -> bool {
        let entry = self.past.manifest.as_ref().and_then(|written| written.manifest.get(path));
        entry.is_some_and(|entry| matches!(entry.digest, Digest::Keyed(_)))
    }

    fn look_at(&self, walk: &mut Walk<'_>, written: &Written, entry: &Entry) -> io::Result<Look> {
        let (at, name) = split(&entry.path);
        let folder = match walk.folder(at) {
            Ok(folder) => folder,
            Err(stop) if stop.is_absent() || stop.is_no_folder() => return Ok(Look::Changed(ManualEdit::Removed)),
            Err(stop) => return Err(stop.error),
        };
        let Some(look) = folder.look(name)? else { return Ok(Look::Changed(ManualEdit::Removed)) };
        if entry.keep == Keep::Seeded {
            return Ok(Look::Same);
        }
        if !look.is_file() || look.size != entry.size {
            return Ok(Look::Changed(ManualEdit::Edited));
        }
        let text = match entry.digest.matches(&folder.read(name)?, self.key_of(&written.manifest)) {
            Some(true) if written.is_no_younger(&look) => Look::Same,
            Some(true) => Look::SameButYounger,
            Some(false) => Look::Changed(ManualEdit::Edited),
            // Without the key of the manifest, only the time of change of a file with a secret is known.
            None if entry.edited => Look::Changed(ManualEdit::Edited),
            None if written.is_no_younger(&look) => Look::Same,
            None => Look::Younger,
        };
        let is_changed = matches!(text, Look::Changed(_));
        Ok(if look.mode == entry.mode || is_changed { text } else { Look::Changed(ManualEdit::Mode) })
    }
}

/// What is known of one file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Look {
    /// It is as it was written.
    Same,
    /// It is as it was written, although its inode is younger than the manifest.
    SameButYounger,
    /// It is younger than the manifest, and its text cannot be compared.
    Younger,
    /// It was changed.
    Changed(ManualEdit),
}
