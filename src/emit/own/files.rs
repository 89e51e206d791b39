//! Files of the user that containers get, and folders from which images are built.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::Arc;

use camino::{Utf8Path, Utf8PathBuf};
use sha2::{Digest as _, Sha256};

use crate::diagnostic::Diagnostic;
use crate::digest;
use crate::emit::Artifact;
use crate::redact::{Privacy, Protection, privacy};
use crate::source::{Span, Spanned};
use crate::system::native::{Entry, Usage};
use crate::system::{FilesClaim, OwnClaim, System};
use crate::values::{MANIFEST_START, Recipe, is_manifest};
use crate::world::{World, plain, why};

use super::HERE;
use super::dockerignore::DockerIgnore;

/// The most bytes of all files together: 64 MiB. Larger data belongs into a volume or an image.
pub(super) const LARGEST: usize = 64 << 20;

/// Why the folder of the topology is not copied.
const AROUND: &str = "it has the topology with its secrets and its output, so give the files a folder of their own";

/// Why an output folder, or a part of one, is not copied.
const OUTPUT: &str = "hacc wrote it, and it has secrets that not every container may get";

/// The error for an empty folder.
const EMPTY: io::ErrorKind = io::ErrorKind::UnexpectedEof;

/// Extensions that no folder for data has.
const OF_FILES: &str = "cfg cnf conf crt hcl html ini json key pem sh sql toml xml yaml yml";

/// A file: its path below the folder that was named, and its content.
pub(super) type Named = (String, Arc<[u8]>);

/// The content of the files and folders that a topology names, by the path as it is written.
#[derive(Clone, Debug, Default)]
pub struct UserFiles {
    pub(super) by_path: BTreeMap<String, Vec<Named>>,
    /// The scripts and runbooks of services, which are not copied with their folder.
    left_out: BTreeSet<Utf8PathBuf>,
    /// Those of native Compose keys. A single file has an empty name.
    pub(super) native: BTreeMap<String, Vec<Named>>,
    /// By path and name, once they are classified.
    pub(super) privacy: BTreeMap<[String; 2], Privacy>,
    /// The paths of links to files that look like secrets.
    pub(super) linked_secrets: BTreeSet<String>,
    /// See [`Self::is_kept_private`].
    pub(super) kept_private: BTreeSet<Utf8PathBuf>,
}

impl UserFiles {
    /// Reads them; paths are relative to `base`. With `lenient`, those that cannot be read are left out.
    ///
    /// # Errors
    /// Every file that cannot be read.
    pub fn read(system: &System, base: &Utf8Path, lenient: bool, world: &dyn World) -> Result<Self, Vec<Diagnostic>> {
        let (mut found, mut problems) = (Self::default(), Vec::new());
        let mut left = LARGEST;
        found.left_out = super::operations::paths(system);
        let declared: BTreeSet<_> = super::private_files(system).map(|path| plain(path.value.as_ref())).collect();
        // A build can write a .gitignore beside each.
        let lists: Vec<_> = declared.iter().map(|path| path.with_file_name(".gitignore")).collect();
        let declared: BTreeSet<_> = declared.into_iter().chain(lists).collect();
        for path in named(system) {
            if found.by_path.contains_key(&path.value) {
                continue;
            }
            let files = if let Some(files) = crate::pieces::files(&path.value) {
                Ok(files.into_iter().map(|(name, text)| (name.to_owned(), text.as_bytes().into())).collect())
            } else {
                read_beside(base, &path.value, name(&path.value), &mut left, world).map(|mut files| {
                    files.retain(|(file, _)| !declared.contains(&plain(&Utf8Path::new(&path.value).join(file))));
                    files
                })
            };
            match files {
                Ok(files) => drop(found.by_path.insert(path.value.clone(), files)),
                Err(_) if lenient => {}
                Err((place, error)) => problems.push(unreadable(&path, &place, &error)),
            }
        }
        found.follow_dockerignore(system);
        for (_, file) in super::copies::named(system) {
            let path = &file.path;
            if found.native.contains_key(&path.value) {
                continue;
            }
            let is_file =
                Utf8Path::new(&path.value).extension().is_some_and(|end| OF_FILES.split(' ').any(|of| of == end));
            let is_absent = |error: &io::Error| !is_file && matches!(error.kind(), io::ErrorKind::NotFound | EMPTY);
            match read_beside(base, &path.value, "", &mut left, world) {
                Ok(files) => drop(found.native.insert(path.value.clone(), files)),
                // Docker creates a folder for data.
                Err((_, error)) if lenient || (file.usage == Usage::Writable && is_absent(&error)) => {}
                Err((place, error)) => problems.push(unreadable(path, &plain(&place), &error)),
            }
        }
        if !lenient {
            problems.extend(system.applications.values().flat_map(|claim| found.mistakes(&claim.own)));
            problems.extend(super::unreadable_scripts(system));
        }
        if problems.is_empty() { Ok(found) } else { Err(problems) }
    }

    /// Drops what Docker leaves out of an image, unless `files` names the same folder.
    fn follow_dockerignore(&mut self, system: &System) {
        let owns = || system.applications.values().map(|claim| &claim.own);
        let mounted: BTreeSet<_> = owns().flat_map(|own| &own.files).map(|files| &files.path.value).collect();
        for recipe in owns().filter_map(|own| own.recipe.as_ref()) {
            if let Recipe::Folder(folder) = &recipe.value
                && let Some(files) = self.by_path.get_mut(folder).filter(|_| !mounted.contains(folder))
                && let Some((_, list)) = files.iter().find(|(name, _)| name == ".dockerignore")
            {
                let ignored = DockerIgnore::parse(&String::from_utf8_lossy(list));
                files.retain(|(name, _)| matches!(&**name, "Dockerfile" | ".dockerignore") || !ignored.has(name));
            }
        }
    }

    /// What a `files` with this path copies.
    pub(super) fn copied<'a>(&'a self, path: &'a str) -> impl Iterator<Item = &'a Named> {
        let files = self.by_path.get(path).into_iter().flatten();
        files.filter(move |(name, _)| {
            self.left_out.is_empty() || !self.left_out.contains(&plain(&Utf8Path::new(path).join(name)))
        })
    }

    /// Each file that is copied: the place that names it, its path from the topology's folder, and its content.
    pub(crate) fn all<'a>(&'a self, system: &'a System) -> Vec<(Span, Utf8PathBuf, &'a [u8])> {
        let own = named(system).map(|path| (self.by_path.get(&path.value), path));
        let native = super::copies::named(system).map(|(_, of)| (self.native.get(&of.path.value), of.path.clone()));
        let (mut all, mut seen) = (Vec::new(), BTreeSet::new());
        for (files, written) in own.chain(native).filter(|(_, path)| seen.insert((path.span, path.value.clone()))) {
            let files = files.map_or_default(Vec::as_slice);
            for (file, body) in files {
                all.push((written.span, source(&written.value, file, files), &**body));
            }
        }
        all
    }

    /// The Dockerfiles of the folders from which images are built: the path at the place that names the folder, and the text.
    pub(crate) fn dockerfiles(&self, system: &System) -> Vec<(Spanned<String>, String)> {
        let mut found = BTreeMap::new();
        let mut add = |at: Span, folder: &str, name: &str, files: Option<&Vec<Named>>| {
            if let Some((_, body)) =
                files.into_iter().flatten().find(|(file, _)| *file == plain(name.as_ref()).as_str())
            {
                let path = plain(&Utf8Path::new(folder).join(name)).into_string();
                found.insert((at, path), String::from_utf8_lossy(body).into_owned());
            }
        };
        for recipe in system.applications.values().filter_map(|claim| claim.own.recipe.as_ref()) {
            if let Recipe::Folder(folder) = &recipe.value {
                add(recipe.span, folder, "Dockerfile", self.by_path.get(folder));
            }
        }
        for content in system.natives.values().flatten().map(|native| &native.content) {
            let chosen = content.entries.iter().find(|entry| entry.key == "build").and_then(|of| of.get("dockerfile"));
            let name = chosen.map_or("Dockerfile", Entry::text);
            for file in content.files.iter().filter(|file| file.usage == Usage::Build) {
                add(file.path.span, &file.path.value, name, self.native.get(&file.path.value));
            }
        }
        found.into_iter().map(|((at, path), text)| (Spanned::new(path, at), text)).collect()
    }

    /// Reports two files with one place in the container, and a folder for an image without a Dockerfile.
    fn mistakes(&self, own: &OwnClaim) -> Vec<Diagnostic> {
        let (mut places, mut problems) = (BTreeMap::new(), Vec::new());
        for files in &own.files {
            let names: Vec<&str> = if files.private {
                vec![name(&files.path.value)]
            } else {
                self.copied(&files.path.value).map(|(name, _)| name.as_str()).collect()
            };
            let at = files.path.span;
            let again = names.into_iter().find_map(|name| Some((name, places.insert(place(files, name), at)?)));
            problems.extend(again.map(|(name, before)| {
                Diagnostic::new("paths-clash", format!("two files would be `{}/{name}`", files.at.value))
                    .label(at, "the second one")
                    .label(before, "the first one")
                    .help("remove one of them, or give it another folder with at=")
            }));
        }
        if let Some(Spanned { value: Recipe::Folder(folder), span }) = &own.recipe
            && self.by_path.get(folder).is_some_and(|files| files.iter().all(|(name, _)| name != "Dockerfile"))
        {
            problems.push(
                Diagnostic::new("files-unreadable", format!("`{folder}` has no Dockerfile"))
                    .label(*span, "Docker could not build an image from it")
                    .help("name a folder that has a file `Dockerfile`, or write its lines in dockerfile="),
            );
        }
        problems
    }

    /// The files that an output folder has, by the paths below it.
    pub(crate) fn built(system: &System, written: impl Iterator<Item = (String, Vec<u8>)>) -> Self {
        if system.applications.is_empty() && system.natives.is_empty() {
            return Self::default();
        }
        let mut written: Vec<(String, Arc<[u8]>)> = written.map(|(path, text)| (path, text.into())).collect();
        written.sort_by(|a, b| a.0.cmp(&b.0));
        let mut found = Self::default();
        for (host, file) in super::copies::named(system) {
            let copy = format!("{host}/{}", file.copy);
            let first = written.partition_point(|(path, _)| *path < copy);
            let alike =
                written[first..].iter().map_while(|(path, body)| Some((path.strip_prefix(copy.as_str())?, body)));
            let inside = alike.filter(|(rest, _)| rest.is_empty() || rest.starts_with('/'));
            let files = inside.map(|(rest, body)| (rest.trim_start_matches('/').to_owned(), Arc::clone(body)));
            found.native.insert(file.path.value.clone(), files.collect());
        }
        let below = |folder: &str| -> Vec<Named> {
            let first = written.partition_point(|(path, _)| path.as_str() < folder);
            let files = written[first..].iter().map_while(|(path, body)| {
                let name = path.strip_prefix(folder)?;
                Some((name.to_owned(), Arc::clone(body)))
            });
            files.collect()
        };
        // The paths that were copied into each folder.
        let mut folders: BTreeMap<String, Vec<&str>> = BTreeMap::new();
        for claim in system.applications.values() {
            let component = &system.components[claim.application];
            let Some(unit) = component.units.first().map(|unit| &system.units[*unit]) else { continue };
            let host = &system.hosts[unit.host].name.value;
            for files in claim.own.files.iter().filter(|files| !files.private) {
                let folder = format!("{host}/{}/{}", unit.name.value, place(files, ""));
                folders.entry(folder).or_default().push(&files.path.value);
            }
            if let Some(Recipe::Folder(folder)) = claim.own.recipe.as_ref().map(|recipe| &recipe.value) {
                folders.entry(format!("{host}/images/{}/", component.name.value)).or_default().push(folder);
            }
        }
        // A path that is alone in a folder shows which files are its own.
        let mut folders = Vec::from_iter(folders);
        folders.sort_by_key(|(_, paths)| paths.len());
        for (folder, paths) in folders {
            found.share_out(below(&folder), &paths);
        }
        found
    }

    /// Gives each file of a folder to one of the paths that were copied there: to that with its name, else to the first.
    fn share_out(&mut self, files: Vec<Named>, paths: &[&str]) {
        let known = paths.iter().filter_map(|path| self.by_path.get(*path)).flatten();
        let taken: BTreeSet<String> = known.map(|(file, _)| file.clone()).collect();
        let open: Vec<&str> = paths.iter().copied().filter(|path| !self.by_path.contains_key(*path)).collect();
        let is_folder = |path: &&str| files.iter().all(|(file, _)| file != name(path));
        let Some(rest) = open.iter().copied().find(is_folder).or(open.first().copied()) else { return };
        self.by_path.extend(open.iter().map(|path| ((*path).to_owned(), Vec::new())));
        for file in files.into_iter().filter(|(file, _)| !taken.contains(file)) {
            let owner = open.iter().copied().find(|path| name(path) == file.0).unwrap_or(rest);
            self.by_path.entry(owner.to_owned()).or_default().push(file);
        }
    }

    /// The hash of all of them; `None`: there is none.
    #[must_use]
    pub fn hash(&self) -> Option<String> {
        let mut hash = Sha256::new();
        let closed = self.privacy.iter().filter(|(_, privacy)| **privacy == Privacy::Private);
        digest::add(&mut hash, closed.flat_map(|(file, _)| file));
        for (path, files) in self.by_path.iter().chain(&self.native) {
            digest::add(&mut hash, [path]);
            for (name, body) in files {
                digest::add(&mut hash, [name.as_bytes(), body]);
            }
        }
        (!self.by_path.is_empty() || !self.native.is_empty()).then(|| crate::digest::hex(&hash.finalize()))
    }
}

/// The copies of these files for the containers and images of each host.
pub(in crate::emit) fn artifacts(system: &System, files: &UserFiles) -> Result<Vec<Artifact>, Vec<Diagnostic>> {
    let (mut made, mut problems) = (Vec::new(), super::hidden::obstacles(system, files));
    let mut add = |at: Span, path: String, body: Arc<[u8]>, from: &str, template, privacy| {
        // A script can be run only with this bit, and the mode of the original is not known everywhere.
        let mode = if body.starts_with(b"#!") { 0o755 } else { 0o644 };
        match Artifact::new(path.clone(), body, from) {
            Ok(artifact) => {
                let apply = crate::emit::rule(template).apply;
                let mut artifact = artifact.with_mode(mode).with_apply(apply);
                artifact.template = template;
                artifact.is_withheld = privacy != Privacy::Open;
                made.push(artifact);
            }
            Err(error) => problems.push(
                Diagnostic::new("path-refused", format!("`{path}` cannot be a path: {error}"))
                    .label(at, "has this file")
                    .help("rename the file"),
            ),
        }
    };
    for claim in system.applications.values() {
        let component = &system.components[claim.application];
        let name = &component.name.value;
        let from = format!("{}/{name}", component.program.word());
        for claimed in claim.own.files.iter().filter(|files| !files.private) {
            let written = &claimed.path.value;
            let copied: Vec<_> =
                files.copied(written).map(|(file, body)| (file, body, files.privacy_of(written, file, body))).collect();
            for unit in component.units.iter().map(|unit| &system.units[*unit]) {
                let host = &system.hosts[unit.host].name.value;
                for (file, body, privacy) in &copied {
                    let path = format!("{host}/{}/{}", unit.name.value, place(claimed, file));
                    add(claimed.path.span, path, Arc::clone(body), &from, "docker/files", *privacy);
                }
            }
        }
        let hosts: BTreeSet<&str> =
            component.units.iter().map(|unit| system.hosts[system.units[*unit].host].name.value.as_str()).collect();
        let Some(of) = &claim.own.recipe else { continue };
        for (file, body) in recipe(&of.value, files) {
            let privacy = match &of.value {
                Recipe::Folder(folder) => files.privacy_of(folder, &file, &body),
                Recipe::Text(_) => privacy(&file, &body, Protection::default()),
            };
            for host in &hosts {
                add(of.span, format!("{host}/images/{name}/{file}"), Arc::clone(&body), &from, "docker/image", privacy);
            }
        }
    }
    if problems.is_empty() { Ok(made) } else { Err(problems) }
}

/// The files from which an image is built.
pub(super) fn recipe(recipe: &Recipe, files: &UserFiles) -> Vec<(String, Arc<[u8]>)> {
    match recipe {
        Recipe::Text(text) => vec![("Dockerfile".to_owned(), format!("{}\n", text.trim_end()).into_bytes().into())],
        Recipe::Folder(folder) => files.by_path.get(folder).cloned().unwrap_or_default(),
    }
}

/// The paths that a topology names, whatever is there.
fn named(system: &System) -> impl Iterator<Item = Spanned<String>> + '_ {
    system.applications.values().flat_map(|claim| {
        let files = claim.own.files.iter().filter(|files| !files.private).map(|files| files.path.clone());
        let folder = claim.own.recipe.iter().filter_map(|recipe| match &recipe.value {
            Recipe::Folder(folder) => Some(Spanned::new(folder.clone(), recipe.span)),
            Recipe::Text(_) => None,
        });
        files.chain(folder)
    })
}

/// Whether a folder is that of the topology, or one above it.
fn is_around(place: &Utf8Path, base: &Utf8Path) -> bool {
    let place = plain(place);
    let is_above = place.components().all(|part| part.as_str() == "..");
    let base = plain(base);
    // `base` was joined with a path, so `place` goes up at least as far as `base` does.
    is_above || base.starts_with(&place)
}

/// Whether hacc has built into one of the folders that a path names on its way.
fn is_in_output(written: &str, base: &Utf8Path, world: &dyn World) -> bool {
    let mut folders = Utf8Path::new(written).ancestors().skip(1).filter(|folder| folder.file_name().is_some());
    folders.any(|at| {
        world.start(&base.join(at).join("manifest.json"), MANIFEST_START).is_ok_and(|start| is_manifest(&start))
    })
}

/// A file under its name, or everything in a folder; the place with the error if there is one.
pub(super) fn read_beside(
    base: &Utf8Path,
    written: &str,
    single_name: &str,
    left: &mut usize,
    world: &dyn World,
) -> Result<Vec<Named>, (Utf8PathBuf, io::Error)> {
    let place = base.join(written);
    let place = place.as_path();
    if is_around(place, base) {
        return Err((place.to_owned(), io::Error::other(AROUND)));
    } else if is_in_output(written, base, world) {
        return Err((place.to_owned(), io::Error::other(OUTPUT)));
    }
    let mut one = |path: &Utf8Path| {
        let bytes = world.read(path)?;
        // Another spelling of the topology's folder, or a link to it.
        if bytes.starts_with(b"hacc-secrets ") {
            return Err(io::Error::other("it has the secrets of a topology, and no container may get them all"));
        }
        if is_manifest(&bytes) {
            return Err(io::Error::other(OUTPUT));
        }
        *left = left.checked_sub(bytes.len()).ok_or_else(|| {
            io::Error::other("all files together have more than 64 MiB: use a volume, or put them into an image")
        })?;
        Ok::<Arc<[u8]>, io::Error>(bytes.into())
    };
    let whole = one(place);
    match whole {
        Ok(body) => return Ok(vec![(single_name.to_owned(), body)]),
        Err(error) if error.kind() != io::ErrorKind::IsADirectory => return Err((place.to_owned(), error)),
        Err(_) => {}
    }
    let files = world.list(place).map_err(|error| (place.to_owned(), error))?;
    if files.is_empty() {
        return Err((place.to_owned(), io::Error::new(EMPTY, "the folder is empty")));
    }
    let file = |file: Utf8PathBuf| {
        let path = place.join(&file);
        one(&path).map(|body| (file.into_string(), body)).map_err(|error| (path, error))
    };
    files.into_iter().map(file).collect()
}

pub(super) fn unreadable(written: &Spanned<String>, place: &Utf8Path, error: &io::Error) -> Diagnostic {
    let absent = error.kind() == io::ErrorKind::NotFound;
    let what = if absent { "does not exist".to_owned() } else { format!("cannot be read: {}", why(error)) };
    Diagnostic::new("files-unreadable", format!("`{place}` {what}"))
        .label(written.span, "named here")
        .help("name a file or a folder; paths are relative to the folder of the topology")
}

/// The path from the topology's folder of one of `all`, the files of a written path.
pub(super) fn source(written: &str, file: &str, all: &[Named]) -> Utf8PathBuf {
    let is_single = file.is_empty() || (all.len() == 1 && file == name(written));
    if is_single { written.into() } else { Utf8Path::new(written).join(file) }
}

/// The path of a file below the folder of its node.
pub(super) fn place(files: &FilesClaim, file: &str) -> String {
    if files.at.value == HERE { format!("files/{file}") } else { format!("mounts{}/{file}", files.at.value) }
}

/// The name of a file in the container.
pub(super) fn name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}
