//! The topologies that the paths of `lint` and `prove` mean: those in a folder, and those of which a file is a part.

use camino::{Utf8Path, Utf8PathBuf};

use super::output;
use crate::readers::folder::{Folder, KDL};
use crate::topology::{Root, kdl_files};
use crate::world::{World, plain};

/// Bytes of a file in which most topologies have their `topology` node.
const START: usize = 16 << 10;

/// Folders above a file in which its topology is searched.
const ABOVE: usize = 4;

/// A file to check.
pub(super) struct Meant {
    pub path: Utf8PathBuf,
    /// Whether it is a piece that no topology uses.
    pub is_piece: bool,
}

impl From<Root> for Meant {
    fn from(root: Root) -> Self {
        Self { path: root.path, is_piece: root.is_piece }
    }
}

/// The topologies and unused pieces in the folders that were read. A playbook without paths asks for none.
pub(super) fn in_folder(world: &dyn World, folder: &Folder) -> Vec<Meant> {
    if world.rendered().is_some_and(|rendered| rendered.is_alone) {
        return Vec::new();
    }
    let paths: Vec<_> = folder.skipped.iter().filter(|of| of.why == KDL).map(|of| of.path.clone()).collect();
    Root::among(world, &paths).into_iter().map(Meant::from).collect()
}

/// The topologies that include or use a file, with a message about them; or else the file itself.
pub(super) fn of_file(world: &dyn World, path: &Utf8Path) -> Vec<Meant> {
    let itself = |is_piece| vec![Meant { path: path.to_owned(), is_piece }];
    let is_part = |start: Vec<u8>| !String::from_utf8_lossy(&start).lines().any(|line| line.starts_with("topology "));
    if path.extension() != Some("kdl") || !world.start(path, START).is_ok_and(is_part) {
        return itself(false);
    }
    let is_piece = match Root::of(world, path) {
        Some(root) if !root.is_piece => return itself(false),
        root => root.is_some(),
    };
    let mut near = kdl_files(world, Utf8Path::new("."), usize::MAX);
    let mut folder = Utf8Path::new(".").join(path.parent().unwrap_or(path));
    for _ in 0..=ABOVE {
        near.extend(kdl_files(world, &folder, 0));
        if world.mode(&folder.join(".git")).is_ok() {
            break;
        }
        folder.push("..");
    }
    let mut near: Vec<Utf8PathBuf> = near.iter().map(|path| plain(path)).collect();
    // Of two ways to one file, the shorter one is shown.
    near.sort_by(|a, b| (a.as_str().len(), a).cmp(&(b.as_str().len(), b)));
    near.dedup();
    let users = Root::among(world, &near).into_iter().filter(|root| root.reads(world, path));
    let users: Vec<Meant> = users.map(Meant::from).collect();
    for user in &users {
        let (part, whole) = (path.as_str().escape_debug(), user.path.as_str().escape_debug());
        output::say(&format!("hacc: `{part}` is a part of `{whole}`: checking that topology\n"));
    }
    if users.is_empty() { itself(is_piece) } else { users }
}
