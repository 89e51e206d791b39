//! The private ones among the user's files: those that the topology declares, and those that it only copies.

use std::collections::{BTreeMap, BTreeSet};
use std::io;

use camino::{Utf8Path, Utf8PathBuf};

use crate::diagnostic::Diagnostic;
use crate::redact::{Privacy, Protection, file_has_password, looks_secret, privacy};
use crate::secrets::SecretValue;
use crate::source::Spanned;
use crate::system::System;
use crate::system::native::Usage;
use crate::values::{Part, Recipe, SecretSource};
use crate::world::{World, git_files, plain};

use super::UserFiles;
use super::files::{source, unreadable};

impl UserFiles {
    /// Finds the privacy of each file, by how it is kept beside `topology`.
    pub(crate) fn classify(&mut self, system: &System, topology: &Utf8Path, world: &dyn World) {
        let base = topology.parent().filter(|base| !base.as_str().is_empty()).unwrap_or(Utf8Path::new("."));
        let real = |path: &Utf8Path| world.real(path).unwrap_or_else(|_| plain(path));
        // A world without modes gives its folders that of a file.
        let has_modes = world.mode(base).is_ok_and(|mode| mode & 0o100 != 0);
        let readers = |path: &Utf8Path| world.mode(path).ok().filter(|_| has_modes).map_or(0o044, |mode| mode & 0o044);
        let (root, of_topology) = (real(base), readers(topology));
        let declared: BTreeSet<_> = secret_files(system).iter().map(|path| real(&base.join(path))).collect();
        // The files at or below a real path that git ignores, and those that it does not track.
        let listed = |path: &Utf8Path| {
            [&["--others", "--ignored", "--exclude-standard"][..], &["--others"]].map(|options| {
                let (Some(folder), Some(name)) = (path.parent(), path.file_name()) else { return BTreeSet::new() };
                let found = git_files(world, folder, &[options, &["--", &format!(":(literal){name}")]].concat());
                found.iter().map(|found| folder.join(found)).collect()
            })
        };
        let is_topology_ignored = std::cell::LazyCell::new(|| !listed(&real(topology))[0].is_empty());
        let protection = |place: &Utf8Path, [ignored, untracked]: &[BTreeSet<Utf8PathBuf>; 2], usual: u32| {
            let ways = place.ancestors().take_while(|way| !root.starts_with(way) && !way.as_str().is_empty());
            let can_read = ways.map(readers).fold(0o044, |all, one| all & one);
            Protection {
                is_closed: can_read & 0o004 == 0,
                is_topology_closed: usual & !can_read == 0,
                is_ignored: ignored.contains(place) && !*is_topology_ignored,
                is_untracked: untracked.contains(place) && !*is_topology_ignored,
            }
        };
        let variables: BTreeSet<_> = variable_files(system).map(|path| real(&base.join(path))).collect();
        let copies = self.by_path.iter().filter(|(path, _)| crate::pieces::files(path).is_none());
        // A native mount keeps the mode of its source, also that of a umask.
        let all = copies.map(|of| (of, of_topology)).chain(self.native.iter().map(|of| (of, 0o044)));
        for ((path, files), usual) in all {
            let top = real(&base.join(path));
            let in_git = listed(&top);
            for (name, body) in files {
                let written = source(path, name, files);
                let place = real(&base.join(&written));
                let linked = (!place.starts_with(&top)).then(|| listed(&place));
                let kept = protection(&place, linked.as_ref().unwrap_or(&in_git), usual);
                let mut found = privacy(written.as_str(), body, kept);
                // A link has the secrets of its target.
                if place.file_name() != written.file_name() && looks_secret(place.as_str(), body) {
                    found = found.max(privacy(place.as_str(), body, kept));
                    self.linked_secrets.insert(written.to_string());
                }
                // Editors leave `db.pass~` beside `db.pass`.
                let is_backup = |of: &Utf8PathBuf| {
                    let rest = place.as_str().strip_prefix(of.as_str());
                    rest.is_some_and(|rest| rest.starts_with(['~', '.']))
                };
                if variables.contains(&place) || declared.iter().any(is_backup) {
                    found = found.max(Privacy::Withheld);
                }
                let found = if declared.contains(&place) { Privacy::Private } else { found };
                self.privacy.insert([path.clone(), name.clone()], found);
            }
        }
        let scripts = system.operations.values().flat_map(|of| of.files.values()).map(|file| &file.path);
        let named = scripts.chain(system.floatings().map(|of| &of.script.path)).chain(&system.templates);
        for path in named.map(|path| &path.value).filter(|path| crate::pieces::file(path).is_none()) {
            let (path, top) = (Utf8Path::new(path), real(&base.join(path)));
            let (in_git, below) = (listed(&top), world.list(&top).unwrap_or_default());
            for written in below.iter().map(|name| path.join(name)).chain([path.to_owned()]) {
                if protection(&real(&base.join(&written)), &in_git, of_topology).is_deliberate() {
                    self.kept_private.insert(plain(&written));
                }
            }
        }
    }

    /// Whether the user keeps the script, runbook or template with this path from git or from other users.
    pub(crate) fn is_kept_private(&self, path: &Utf8Path) -> bool {
        self.kept_private.contains(&plain(path))
    }

    /// Whether the copies of a script or a runbook are withheld.
    pub(in crate::emit) fn withholds(&self, path: &str, text: &str) -> bool {
        crate::pieces::file(path).is_none()
            && (self.is_kept_private(path.as_ref()) || file_has_password("script.sh", text.as_bytes()))
    }

    /// The privacy of a file below a written path. A side of a comparison that has no sources goes by name and content.
    pub(super) fn privacy_of(&self, path: &str, name: &str, body: &[u8]) -> Privacy {
        match self.privacy.get(&[path.to_owned(), name.to_owned()]) {
            Some(found) => *found,
            None if crate::pieces::files(path).is_some() => Privacy::Open,
            None => privacy(if name.is_empty() { path } else { name }, body, Protection::default()),
        }
    }

    /// The paths of the copied files that git must not take unasked. One of a folder that only has a password among other things is
    /// left to the user, like the topology: another checkout would build without it, and report nothing.
    pub(crate) fn secret_sources(&self, system: &System) -> BTreeSet<String> {
        let mut found: BTreeSet<String> = variable_files(system).chain(self.linked_secrets.clone()).collect();
        for (path, files) in self.by_path.iter().chain(&self.native) {
            for (name, body) in files.iter().filter(|(name, body)| self.privacy_of(path, name, body) != Privacy::Open) {
                let file = source(path, name, files).into_string();
                if looks_secret(&file, body) || (file == *path && file_has_password(&file, body)) {
                    found.insert(file);
                }
            }
        }
        found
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
                            "{note}. It holds a secret of the topology, other users cannot read it, or it looks like a secret and git does not track it"
                        ))
                        .help(format!("{help}. If it holds no secret, let all users read it, and commit it"))
                }));
            }
        }
        found.dedup_by(|a, b| a.message == b.message);
        found
    }
}

/// The paths that native Compose keys name as `env_file`.
fn variable_files(system: &System) -> impl Iterator<Item = String> {
    let files = super::copies::named(system).filter(|(_, file)| file.usage == Usage::Variables);
    files.map(|(_, file)| file.path.value.clone())
}

/// Of one folder.
const MOST_REPORTED: usize = 10;

/// The files that hold secrets: they are read and compared like certificates.
pub fn private_files(system: &System) -> impl Iterator<Item = &Spanned<String>> {
    let files = system.applications.values().flat_map(|claim| &claim.own.files);
    files.filter(|files| files.private).map(|files| &files.path)
}

/// The paths of all files that the topology declares as secret: also keys, and the files of secrets.
#[must_use]
pub fn secret_files(system: &System) -> BTreeSet<String> {
    let tls = system.tls_files();
    let secrets = system.secrets.values().filter_map(|secret| match &secret.source {
        SecretSource::File(file) => Some(file),
        _ => None,
    });
    let named = tls.iter().filter_map(|files| files.file(Part::Key)).chain(secrets).chain(private_files(system));
    named.map(|file| file.value.clone()).collect()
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
