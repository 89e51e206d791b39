//! The private ones among the user's files: those that the topology declares, and those that it only copies.

use std::collections::{BTreeMap, BTreeSet};
use std::io;

use camino::{Utf8Path, Utf8PathBuf};

use crate::diagnostic::Diagnostic;
use crate::secret_scan::files::{Privacy, Protection, privacy};
use crate::secrets::SecretValue;
use crate::source::Spanned;
use crate::system::System;
use crate::values::Recipe;
use crate::world::{World, git_files, plain};

use super::UserFiles;
use super::files::{source, unreadable};

impl UserFiles {
    /// Finds the privacy of each file, by how it is kept beside `topology`.
    pub(crate) fn classify(&mut self, topology: &Utf8Path, world: &dyn World) {
        let base = topology.parent().unwrap_or(Utf8Path::new(""));
        let is_closed = |path: &Utf8Path| world.mode(path).is_ok_and(|mode| mode & 0o004 == 0);
        let ignored = |path: &Utf8Path| -> BTreeSet<Utf8PathBuf> {
            let (Some(folder), Some(name)) = (path.parent(), path.file_name()) else { return BTreeSet::new() };
            let options = ["--others", "--ignored", "--exclude-standard", "--", &format!(":(literal){name}")];
            git_files(world, folder, &options).iter().map(|found| plain(&folder.join(found))).collect()
        };
        let is_topology_ignored = std::cell::LazyCell::new(|| !ignored(topology).is_empty());
        let copies = self.by_path.iter().filter(|(path, _)| crate::pieces::files(path).is_none());
        // An import has not written its topology yet. A native mount keeps the mode of its source, also that of a umask.
        let is_topology_closed = is_closed(topology) || world.mode(topology).is_err();
        let copies = copies.map(|(path, files)| (path, files, is_topology_closed));
        for (path, files, is_topology_closed) in copies.chain(self.native.iter().map(|(path, of)| (path, of, false))) {
            let ignored = ignored(&plain(&base.join(path)));
            for (name, body) in files {
                let place = plain(&base.join(source(path, name, files)));
                let is_ignored = ignored.contains(&place) && !*is_topology_ignored;
                let kept = Protection { is_closed: is_closed(&place), is_topology_closed, is_ignored };
                let found = privacy(place.as_str(), body, kept);
                if found != Privacy::Open {
                    self.privacy.insert([path.clone(), name.clone()], found);
                }
            }
        }
    }

    /// The privacy of a file below a written path. A side of a comparison that has no sources goes by name and content.
    pub(super) fn privacy_of(&self, path: &str, name: &str, body: &[u8]) -> Privacy {
        match self.privacy.get(&[path.to_owned(), name.to_owned()]) {
            Some(found) => *found,
            None if crate::pieces::files(path).is_some() => Privacy::Open,
            None => privacy(if name.is_empty() { path } else { name }, body, Protection::default()),
        }
    }

    /// An error for each private file that `files` or `build=` would copy. A copy for the user of any image has to be readable by all.
    pub(crate) fn exposed(&self, system: &System) -> Vec<Diagnostic> {
        let mut found = Vec::new();
        for own in system.applications.values().map(|claim| &claim.own) {
            let mounted =
                own.files.iter().filter(|files| !files.private).map(|of| (&of.path.value, of.path.span, false));
            let built = own.recipe.iter().filter_map(|recipe| match &recipe.value {
                Recipe::Folder(folder) => Some((folder, recipe.span, true)),
                Recipe::Text(_) => None,
            });
            for (path, span, is_image) in mounted.chain(built) {
                let all = self.by_path.get(path).map_or_default(Vec::as_slice);
                let copied: Vec<_> = if is_image { all.iter().collect() } else { self.copied(path).collect() };
                let private =
                    copied.iter().filter(|(name, body)| self.privacy_of(path, name, body) == Privacy::Private);
                found.extend(private.take(MOST_REPORTED).map(|(name, _)| {
                    let file = source(path, name, all);
                    let declare = format!("write files \"{file}\" private=#true, which only root can read");
                    let (note, help) = if is_image {
                        (
                            "anyone who gets the image could read it",
                            format!("list it in `{path}/.dockerignore`, or {declare}"),
                        )
                    } else {
                        ("all users could read the copy", declare)
                    };
                    Diagnostic::new("private-file", format!("`{file}` is private, and would be copied"))
                        .label(span, "has this file")
                        .note(format!(
                            "{note}. Other users cannot read the original, or git ignores it and it looks like a secret"
                        ))
                        .help(format!("{help}. If it holds no secret, let all users read it, and add it to git"))
                }));
            }
        }
        found.dedup_by(|a, b| a.message == b.message);
        found
    }
}

/// Of one folder.
const MOST_REPORTED: usize = 10;

/// The files that hold secrets: they are read and compared like certificates.
pub fn private_files(system: &System) -> impl Iterator<Item = &Spanned<String>> {
    let files = system.applications.values().flat_map(|claim| &claim.own.files);
    files.filter(|files| files.private).map(|files| &files.path)
}

/// The name of a private file among the values of secrets.
#[must_use]
pub fn private_name(path: &str) -> String {
    format!("files {path}")
}

/// The values of private files; without `needed`, those that cannot be read are placeholders. A folder is always an error.
pub(crate) fn private_values(
    system: &System,
    base: &Utf8Path,
    needed: bool,
    world: &dyn World,
) -> Result<BTreeMap<String, SecretValue>, Vec<Diagnostic>> {
    let (mut values, mut problems) = (BTreeMap::new(), Vec::new());
    for path in private_files(system) {
        let place = base.join(&path.value);
        let text = world.read(&place).and_then(|bytes| {
            String::from_utf8(bytes).map_err(|_| io::Error::other("a private file has to be a text in UTF-8"))
        });
        let value = match text {
            Ok(text) => SecretValue { text, known: true },
            Err(error) if error.kind() == io::ErrorKind::IsADirectory => {
                problems.push(
                    Diagnostic::new("files-unreadable", format!("`{place}` is a folder"))
                        .label(path.span, "private=#true is for a single file")
                        .help("write one `files` for each private file, with its path"),
                );
                continue;
            }
            Err(error) if needed => {
                problems.push(unreadable(path, &place, &error));
                continue;
            }
            Err(_) => SecretValue { text: "placeholder".to_owned(), known: false },
        };
        values.insert(private_name(&path.value), value);
    }
    if problems.is_empty() { Ok(values) } else { Err(problems) }
}
