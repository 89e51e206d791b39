//! The files of a container: mounted, copied into its image, or absent.

use std::collections::BTreeSet;

use camino::{Utf8Path, Utf8PathBuf};
use rustc_hash::{FxHashMap, FxHashSet};

use super::image::is_certain;
use super::{Image, Runtime};
use crate::readers::among;
use crate::readers::compose::{MountKind, PLACEHOLDER};
use crate::readers::dockerfile::{Instruction, Keyword};
use crate::readers::folder::OnDisk;
use crate::readers::names::{clean, glob_matcher, is_glob};
use crate::source::Span;

/// Folders above a target that are noted.
const MAX_DEPTH: usize = 32;

/// Names in `/` below which an image, a package or a running program has files.
const SYSTEM: &str =
    "bin consul data dev docker-entrypoint.d etc home lib lib64 opt plugins proc root run sbin sys tmp usr var";

/// Folders below these in which an image has only the files of [`SHIPPED`].
const FOR_USERS: &str = "/consul/config /etc/certs /etc/consul /etc/consul.d /etc/haproxy /etc/keepalived /etc/letsencrypt \
    /etc/nginx /etc/rabbitmq /etc/ssl /etc/tls /run/secrets /usr/local/etc";

/// How the names of files and folders begin that the official images, their entry points and the packages of their programs create.
const SHIPPED: &str = "10-default 20-management ca- default docker- enabled_plugins errors fastcgi gettext.sh koi- local.json \
    mime.types modules nginx.conf openssl proxy_params samples scgi_params snakeoil ssl-cert uwsgi_params win-utf";

/// Whether a path exists in a container.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Presence {
    /// It is a file or a folder of the project.
    Present(Provided),
    /// Nothing provides or creates it.
    Absent,
    /// The files do not tell.
    Unknown,
}

/// A file or a folder of the project in a container.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Provided {
    /// Its path on the disk.
    pub source: Utf8PathBuf,
    /// Its number among the files that hacc reads.
    pub file: Option<usize>,
    /// Whether it is a folder.
    pub is_folder: bool,
    /// Whether it is executable in the container.
    pub executable: Option<bool>,
    /// The mount or `COPY` that provides it.
    pub from: Span,
}

/// What is put at one path.
struct Placed {
    /// `None`: its content is unknown.
    source: Option<Utf8PathBuf>,
    is_writable: Option<bool>,
    keeps_mode: bool,
    from: Span,
}

/// What the Dockerfile and the service put into a container, by path.
#[derive(Default)]
pub(super) struct Layout {
    mounts: FxHashMap<Utf8PathBuf, Placed>,
    copies: FxHashMap<Utf8PathBuf, Vec<Placed>>,
    /// All targets, and the folders above them.
    folders: FxHashSet<Utf8PathBuf>,
    /// Whether something is put at an unknown path.
    is_open: bool,
    pub working_folder: Option<Utf8PathBuf>,
}

/// A path in a container, from a working folder that may be unknown.
pub(super) fn absolute(folder: Option<&Utf8Path>, path: &str) -> Option<Utf8PathBuf> {
    Some(if path.starts_with('/') { clean(path.into()) } else { clean(&folder?.join(path)) })
}

impl Layout {
    pub fn of(runtime: &Runtime<'_>, project: usize) -> Self {
        let service = runtime.service;
        let working_folder = runtime.described().and_then(Image::working_folder).map(Utf8PathBuf::from);
        let mut layout = Self { working_folder, is_open: !service.volumes_from.is_empty(), ..Self::default() };
        for instruction in &runtime.instructions {
            if let (Keyword::Workdir, [path]) = (instruction.keyword, instruction.words()) {
                layout.working_folder =
                    absolute(layout.working_folder.as_deref(), &path.text).filter(|_| path.is_known);
            }
            layout.copy(runtime, instruction);
        }
        for (is_secret, mounts, folder) in [(false, &service.configs, "/"), (true, &service.secrets, "/run/secrets")] {
            for mount in mounts {
                let source = runtime.shared.given.get(&(project, is_secret, mount.source.masked()));
                let source = source.map(|path| path.to_path_buf());
                let placed = Placed { source, is_writable: Some(false), keeps_mode: false, from: mount.source.span };
                layout.mount(folder, mount.target.as_ref().unwrap_or(&mount.source).masked(), placed);
            }
        }
        for target in &service.tmpfs {
            let placed = Placed { source: None, is_writable: None, keeps_mode: false, from: target.span };
            layout.mount("/", target.masked().split(':').next().unwrap_or_default(), placed);
        }
        for mount in &service.volumes {
            let is_writable = (mount.read_only || runtime.is_root() == Some(true)).then_some(!mount.read_only);
            let source = mount.path.clone().filter(|_| mount.kind != Some(MountKind::Volume));
            layout.mount(
                "/",
                mount.target.masked(),
                Placed { source, is_writable, keeps_mode: true, from: mount.target.span },
            );
        }
        let targets = layout.mounts.keys().chain(layout.copies.keys());
        layout.folders = targets.flat_map(|at| at.ancestors().take(MAX_DEPTH)).map(Utf8Path::to_owned).collect();
        layout
    }

    fn mount(&mut self, folder: &str, target: &str, placed: Placed) {
        self.is_open |= target.contains(PLACEHOLDER);
        self.mounts.insert(clean(&Utf8Path::new(folder).join(target)), placed);
    }

    fn copy(&mut self, runtime: &Runtime<'_>, instruction: &Instruction) {
        let Some(copied) = instruction.copied() else { return };
        let target = absolute(self.working_folder.as_deref(), &copied.target.text);
        let Some(target) =
            target.filter(|_| is_certain(copied.target, runtime.service) && !copied.target.text.contains('$'))
        else {
            self.is_open = true;
            return;
        };
        let disk = &runtime.folder.inventory;
        let context = runtime.service.build.as_ref().and_then(|build| build.path.as_ref());
        let context = context.filter(|_| copied.from.is_none() && instruction.flag("parents").is_none());
        let mut put = |at: Utf8PathBuf, source: Option<Utf8PathBuf>| {
            let keeps_mode = instruction.flag("chmod").is_none();
            self.copies.entry(at).or_default().push(Placed {
                source,
                is_writable: None,
                keeps_mode,
                from: instruction.span,
            });
        };
        for source in copied.sources {
            let is_archive = source.text.contains(".tar") || source.text.contains(".tgz");
            let context = context.filter(|_| is_certain(source, runtime.service) && !is_archive);
            let path = context.map(|context| clean(&context.join(source.text.trim_start_matches('/'))));
            let paths = path.map_or_default(|path| runtime.matches(path));
            if paths.is_empty() {
                put(target.clone(), None);
            }
            for path in paths {
                match disk.get(&path) {
                    OnDisk::Folder => put(target.clone(), Some(path)),
                    OnDisk::File => {
                        // Without a `/` at its end, the target is a folder only if the image has one there.
                        if !copied.target.text.ends_with(['/', '.']) {
                            put(target.clone(), Some(path.clone()));
                        }
                        put(target.join(path.file_name().unwrap_or_default()), Some(path));
                    }
                    OnDisk::Missing | OnDisk::Unknown => put(target.clone(), None),
                }
            }
        }
    }
}

impl Runtime<'_> {
    /// What is at a path, which is absolute or starts at the working folder.
    pub fn path(&self, path: &str) -> Presence {
        let known = absolute(self.working_folder().as_deref(), path)
            .filter(|_| !is_glob(path) && !path.contains(['$', PLACEHOLDER]));
        if let Some(found) = known.as_deref().and_then(|path| self.generated(path)) {
            return Presence::Present(found);
        }
        match known.map(|path| (self.path_at_start(&path), path)) {
            Some((Presence::Absent, path)) if self.all_calls_known() && !self.start.may_create(&path) => {
                Presence::Absent
            }
            Some((Presence::Present(found), path)) => {
                let may_change = self.start.is_open || self.start.may_change_mode(&path);
                Presence::Present(Provided { executable: found.executable.filter(|is| *is || !may_change), ..found })
            }
            _ => Presence::Unknown,
        }
    }

    /// The file that a command of the container writes at this absolute path.
    fn generated(&self, path: &Utf8Path) -> Option<Provided> {
        let number = *self.shared.files.get(self.owner().root().join(path.strip_prefix("/").ok()?).as_path())?;
        let source = self.folder.files[number].generated.as_ref()?.template.clone();
        Some(Provided { source, file: Some(number), is_folder: false, executable: None, from: self.service.name.span })
    }

    /// Whether the nginx image can render a template that hacc has not read.
    pub fn has_unread_templates(&self) -> bool {
        const FOLDER: &str = "/etc/nginx/templates";
        let paths = self.paths_below(FOLDER.into());
        let mut names =
            paths.iter().filter_map(|at| at.strip_prefix(FOLDER).ok()?.as_str().strip_suffix(".template")).peekable();
        self.has_files_in(FOLDER)
            && (names.peek().is_none()
                || names.any(|name| self.generated(&Utf8Path::new("/etc/nginx/conf.d").join(name)).is_none()))
    }

    /// What is at an absolute path before any command of the container has run.
    pub fn path_at_start(&self, path: &Utf8Path) -> Presence {
        let found = if let Some((at, mount)) = self.mount_of(path) {
            self.within(mount, at, path)
        } else {
            self.in_image(path)
        };
        if found != Presence::Absent {
            return found;
        }
        // Docker creates the folders above a target.
        if self.is_closed && !self.layout.is_open && !self.has_files_in(path.as_str()) {
            found
        } else {
            Presence::Unknown
        }
    }

    /// Whether a mount or a `COPY` has its target at or below this path.
    pub fn has_files_in(&self, folder: &str) -> bool {
        self.layout.folders.contains(Utf8Path::new(folder))
    }

    /// The paths at and below a folder at which a mount or a `COPY` can put something.
    pub fn paths_below(&self, folder: &Utf8Path) -> BTreeSet<Utf8PathBuf> {
        let targets = self.layout.folders.iter().filter(|at| at.starts_with(folder)).cloned();
        let (mut open, mut all) = (targets.chain([folder.to_owned()]).collect::<Vec<_>>(), BTreeSet::new());
        while let Some(path) = open.pop() {
            if all.insert(path.clone())
                && self.shared.spend(1)
                && let Presence::Present(found) = self.path_at_start(&path)
            {
                open.extend(self.folder.inventory.entries(&found.source).iter().map(|entry| path.join(&entry.name)));
            }
        }
        all
    }

    /// Whether an absolute path is a file or a folder of the project.
    pub(super) fn is_provided(&self, path: &Utf8Path) -> bool {
        let is_placed = |at: &Utf8Path| self.layout.mounts.contains_key(at) || self.layout.copies.contains_key(at);
        path.ancestors().any(is_placed) && matches!(self.path_at_start(path), Presence::Present(_))
    }

    /// Whether a command of the build or of the start can create this absolute path.
    pub fn may_create(&self, path: &Utf8Path) -> bool {
        self.build.may_create(path) || self.start.may_create(path)
    }

    /// Whether a mount provides this absolute path or a folder above it.
    pub fn is_mounted(&self, path: &Utf8Path) -> bool {
        self.mount_of(path).is_some()
    }

    fn mount_of<'p>(&self, path: &'p Utf8Path) -> Option<(&'p Utf8Path, &Placed)> {
        path.ancestors().find_map(|at| Some((at, self.layout.mounts.get(at)?)))
    }

    fn in_image(&self, path: &Utf8Path) -> Presence {
        let copies = path.ancestors().filter_map(|at| Some((at, self.layout.copies.get(at)?)));
        let found =
            copies.flat_map(|(at, copies)| copies.iter().map(move |copy| (copy.from, self.within(copy, at, path))));
        match found
            .filter(|(_, found)| *found != Presence::Absent)
            .max_by_key(|(from, found)| (*found != Presence::Unknown, *from))
        {
            Some((_, Presence::Present(found))) if self.build.is_open || self.build.may_change_mode(path) => {
                Presence::Present(Provided { executable: found.executable.filter(|is| *is), ..found })
            }
            Some((_, found)) => found,
            None if self.build.is_open || self.build.may_create(path) || self.may_ship(path) => Presence::Unknown,
            None => Presence::Absent,
        }
    }

    /// Whether the base image, its entry point or a package can have this path.
    fn may_ship(&self, path: &Utf8Path) -> bool {
        let (Some(image), Some(top), Some(name)) = (self.described(), path.iter().nth(1), path.file_name()) else {
            return true;
        };
        let is_shipped = path.iter().any(|part| SHIPPED.split_ascii_whitespace().any(|start| part.starts_with(start)));
        let is_special = match name {
            "entrypoint.sh" | "healthcheck.sh" => among("mariadb mongo mysql", image.name),
            "haproxy.cfg" | "keepalived.conf" => self.packages().any(|package| Some(package) == path.file_stem()),
            "cert.pem" => path == "/etc/ssl/cert.pem",
            "certs" | "private" => path.starts_with("/etc/ssl"),
            // Certificates of public authorities have capitals.
            _ => {
                among("conf.d haproxy http.d sites-enabled", name)
                    || (path.starts_with("/etc/ssl/certs") && name.contains(char::is_uppercase))
            }
        };
        let is_rendered = path.starts_with("/etc/nginx")
            && path.extension() == Some("conf")
            && self.has_files_in("/etc/nginx/templates");
        let is_for_users = path.ancestors().skip(1).any(|folder| among(FOR_USERS, folder.as_str()))
            || (path.extension() == Some("sh") && !path.iter().any(|part| among("lib profile.d share", part)))
            || !(among(SYSTEM, top) || among("/media /mnt /srv", path.as_str()));
        is_shipped || is_special || is_rendered || !is_for_users
    }

    /// What is at `path`, if `placed` is at `at`.
    fn within(&self, placed: &Placed, at: &Utf8Path, path: &Utf8Path) -> Presence {
        let (Some(root), Ok(rest)) = (&placed.source, path.strip_prefix(at)) else { return Presence::Unknown };
        let (disk, source) = (&self.folder.inventory, clean(&root.join(rest)));
        match disk.get(&source) {
            kind @ (OnDisk::File | OnDisk::Folder) => Presence::Present(Provided {
                file: self.shared.files.get(source.as_path()).copied(),
                is_folder: kind == OnDisk::Folder,
                executable: disk.is_executable(&source).filter(|_| placed.keeps_mode),
                from: placed.from,
                source,
            }),
            _ if disk.get(root) == OnDisk::File || (disk.get(root) == OnDisk::Folder && self.host_lacks(&source)) => {
                Presence::Absent
            }
            _ => Presence::Unknown,
        }
    }

    /// Whether a path on the disk is missing, and neither a setup nor another container creates it.
    pub fn host_lacks(&self, path: &Utf8Path) -> bool {
        self.folder.inventory.lacks(path) && !self.shared.has_other_writer(path, self.service)
    }

    /// The paths on the disk that fit a pattern in the last part of this one.
    fn matches(&self, path: Utf8PathBuf) -> Vec<Utf8PathBuf> {
        let Some((folder, name)) = path.parent().zip(path.file_name()).filter(|(_, name)| is_glob(name)) else {
            return vec![path];
        };
        let (fits, entries) = (glob_matcher(name), self.folder.inventory.entries(folder));
        let entries = if self.shared.spend(entries.len()) { entries } else { &[] };
        entries.iter().filter(|entry| fits(&entry.name)).map(|entry| folder.join(&entry.name)).collect()
    }

    /// Whether the user of the container can create or write this file.
    pub fn is_writable(&self, path: &str) -> Option<bool> {
        let path =
            absolute(self.working_folder().as_deref(), path).filter(|_| self.is_closed && !self.layout.is_open)?;
        // `/var/run` is a link to `/run`.
        let linked = [("/var/run", "/run"), ("/run", "/var/run")].into_iter();
        let mut names: Vec<_> =
            linked.filter_map(|(one, other)| Some(Utf8Path::new(other).join(path.strip_prefix(one).ok()?))).collect();
        names.push(path.clone());
        if let Some((_, mount)) = names.iter().find_map(|name| self.mount_of(name)) {
            return mount.is_writable;
        }
        let image = self.described().filter(|_| !path.starts_with("/dev") && self.last(Keyword::Volume).is_none())?;
        let below = |folders: &str| path.ancestors().any(|folder| among(folders, folder.as_str()));
        if self.service.read_only.as_ref().map_or(Some(false), |flag| flag.value)? {
            return (!below(image.facts.data)).then_some(false);
        }
        if self.is_root()? || below("/run/lock /tmp /var/lock /var/tmp") {
            return Some(true);
        }
        let changes_owner =
            self.build.is_open
                || self.build.calls.iter().any(|call| {
                    among("chgrp chmod chown install setfacl", &call.program) && call.names_folder_of(&names)
                })
                || self.instructions.iter().any(|one| one.flag("chown").is_some() || one.keyword == Keyword::Workdir);
        (among("haproxy nginx", image.name) && !changes_owner && !below("/home /var/lib/haproxy")).then_some(false)
    }
}
