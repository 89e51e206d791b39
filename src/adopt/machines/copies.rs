//! Configurations that no machine uses, although they resemble the ones in use.
//!
//! | File | Why |
//! |---|---|
//! | `keepalived.conf` beside an equal `keepalived-master.conf` | it is a copy |
//! | `rabbitmq.conf` or `consul.json` beside the Compose file of that program | the container would have it if it were mounted |
//! | `lb1/keepalived.conf` below a mounted `keepalived.conf` | the services of this machine use the other one |
//! | `other.config` beside a Dockerfile that copies `rabbitmq.config` | the image does not have it |

use camino::{Utf8Path, Utf8PathBuf};
use rustc_hash::{FxHashMap, FxHashSet};

use super::{Machines, base, image, loose};
use crate::adopt::dockerfile;
use crate::adopt::folder::{File, Folder, Kind, Tree};
use crate::adopt::names::clean;
use crate::system::Program;

/// The numbers of these files among those that no service uses.
pub(super) fn unread(folder: &Folder, machines: &Machines, used: &FxHashSet<usize>) -> Vec<usize> {
    let tests: [&dyn Fn(&File) -> bool; 3] =
        [&copies(folder), &beside_services(folder, machines, used), &not_in_image(folder)];
    let free = folder.files.iter().enumerate().filter(|(number, _)| !used.contains(number));
    free.filter(|(_, file)| tests.iter().any(|test| test(file))).map(|(number, _)| number).collect()
}

fn parent(file: &File) -> &Utf8Path {
    file.path.parent().unwrap_or(Utf8Path::new(""))
}

/// Files with a plain name that are equal to one with the name of a machine, or in the folder of one.
fn copies(folder: &Folder) -> impl Fn(&File) -> bool {
    let mut first: FxHashMap<(Kind, String), Vec<&File>> = FxHashMap::default();
    for file in &folder.files {
        if let Some(text) = essence(&file.tree) {
            first.entry((file.kind, text)).or_default().push(file);
        }
    }
    let mut copies: FxHashSet<Utf8PathBuf> = FxHashSet::default();
    for equal in first.into_values().filter(|equal| equal.len() > 1) {
        // The folders in which, or below which, one of them has the name of a machine.
        let mut named: FxHashSet<&Utf8Path> = FxHashSet::default();
        for file in &equal {
            let own = usize::from(base::word(&file.path).is_empty());
            named.extend(parent(file).ancestors().skip(own));
        }
        let plain = equal.iter().filter(|file| base::word(&file.path).is_empty() && named.contains(parent(file)));
        copies.extend(plain.map(|file| file.path.clone()));
    }
    move |file| copies.contains(&file.path)
}

/// A configuration without its comments and blanks.
fn essence(tree: &Tree) -> Option<String> {
    let text = match tree {
        Tree::Haproxy(file) => file.print(),
        Tree::Keepalived(file) => file.print(),
        Tree::Nginx(file) => file.print(),
        _ => return None,
    };
    let lines = text.lines().map(|line| line.split('#').next().unwrap_or("").trim());
    let words = lines.filter(|line| !line.is_empty()).flat_map(|line| line.split_whitespace().chain(["\n"]));
    Some(words.collect::<Vec<_>>().join(" "))
}

/// Files beside a project whose services run this program without them.
fn beside_services(folder: &Folder, machines: &Machines, used: &FxHashSet<usize>) -> impl Fn(&File) -> bool {
    // For each folder of a project: its programs, and the kinds of files that they have.
    let mut programs: FxHashSet<(Utf8PathBuf, Program)> = FxHashSet::default();
    let mut kinds: FxHashSet<(Utf8PathBuf, Kind)> = FxHashSet::default();
    // Folders of projects that mount files whose paths are not known.
    let mut open: FxHashSet<Utf8PathBuf> = FxHashSet::default();
    for member in &machines.members {
        let Some((project, service)) = member.service else { continue };
        let folder_of = &folder.projects[project].folder;
        let mut mounts = folder.projects[project].model.services[service].volumes.iter();
        if mounts.any(|mount| mount.path.is_none() && mount.source.as_ref().is_some_and(|path| path.known().is_none()))
        {
            open.insert(folder_of.clone());
        }
        programs.insert((folder_of.clone(), member.program));
        kinds.extend(member.files.iter().map(|used| (folder_of.clone(), folder.files[used.file].kind)));
    }
    let keepalived = used.iter().map(|number| &folder.files[*number]).filter(|file| file.kind == Kind::Keepalived);
    let keepalived: FxHashSet<Utf8PathBuf> = keepalived.map(|file| file.path.clone()).collect();
    move |file| {
        let base = base::base(parent(file)).to_owned();
        match (file.kind, loose::program(file.kind)) {
            // That of another machine can be beside it. The same name above it is that of all machines.
            (Kind::Keepalived, _) => {
                let name = file.path.file_name().unwrap_or("");
                parent(file).ancestors().skip(1).any(|above| keepalived.contains(&above.join(name)))
            }
            _ if open.contains(&base) => false,
            (_, Some(program @ (Program::Rabbitmq | Program::Consul))) => programs.contains(&(base, program)),
            (kind, Some(_)) => kinds.contains(&(base, kind)),
            (_, None) => false,
        }
    }
}

/// Configurations of RabbitMQ beside a Dockerfile that does not copy them.
fn not_in_image(folder: &Folder) -> impl Fn(&File) -> bool {
    let is_conf = |kind: Kind| matches!(kind, Kind::RabbitmqConf | Kind::RabbitmqTerms);
    let mut copied: FxHashSet<Utf8PathBuf> = FxHashSet::default();
    for file in &folder.files {
        let Tree::Dockerfile(recipe) = &file.tree else { continue };
        let sources =
            recipe.instructions.iter().filter_map(dockerfile::Instruction::copied).flat_map(|copied| copied.sources);
        copied.extend(sources.map(|source| clean(&parent(file).join(source.text.trim_start_matches('/')))));
    }
    let chosen = folder.files.iter().filter(|file| is_conf(file.kind) && copied.contains(&clean(&file.path)));
    let chosen: FxHashSet<Utf8PathBuf> = chosen.map(|file| parent(file).to_owned()).collect();
    // With Compose, a broker has only what its image or its mounts give it.
    let services = folder.projects.iter().flat_map(|project| &project.model.services);
    let mut mounts = services.flat_map(|service| &service.volumes).filter_map(|mount| mount.source.as_ref());
    let is_known = !folder.projects.is_empty()
        && mounts.all(|source| source.known().is_some_and(|path| !path.starts_with(['/', '~'])))
        && !copied.iter().any(|source| source.as_str().contains(['*', '?', '[', '$']));
    let images = folder.files.iter().filter(|file| is_known && is_for_brokers(&file.tree));
    let images: FxHashSet<Utf8PathBuf> = images.map(|file| parent(file).to_owned()).collect();
    move |file| {
        let path = clean(&file.path);
        let is_beside = chosen.contains(parent(file)) && !copied.contains(&path);
        let is_left = images.contains(base::base(parent(file))) && !path.ancestors().any(|of| copied.contains(of));
        is_conf(file.kind) && (is_beside || is_left)
    }
}

/// Whether this is the Dockerfile of a broker.
fn is_for_brokers(tree: &Tree) -> bool {
    let Tree::Dockerfile(recipe) = tree else { return false };
    recipe.stages.last().is_some_and(|stage| image::of_image(&stage.image.text) == Some(Program::Rabbitmq))
}
