//! Which cluster a file belongs to.

use std::collections::BTreeMap;
use std::sync::Arc;

use camino::{Utf8Path, Utf8PathBuf};

use super::files::Files;
use crate::source::SourceMap;
use crate::syntax;
use crate::topology::{self, Root, kdl_files};
use crate::world::plain;

/// What is checked together.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Target {
    /// The topology in this file, with everything that it includes.
    Topology(Utf8PathBuf),
    /// The piece in this file, which no topology uses.
    Piece(Utf8PathBuf),
    /// The files of other programs in this folder.
    Folder(Utf8PathBuf),
}

/// The name of a topology that needs no `topology` node to be taken for one.
const USUAL: &str = "topo.kdl";

/// What hacc reads beside the files of other programs.
const NOTES: &str = "hacc.kdl";

/// The clusters of the files that were looked for.
#[derive(Debug, Default)]
pub(super) struct Targets {
    /// The topology that includes a file.
    including: BTreeMap<Utf8PathBuf, Option<Utf8PathBuf>>,
    /// Whether an open text has a `topology` node.
    topologies: BTreeMap<Utf8PathBuf, (Arc<str>, bool)>,
    /// The KDL files below a folder.
    found: BTreeMap<Utf8PathBuf, Vec<Utf8PathBuf>>,
}

impl Targets {
    /// Forgets what depended on the files on the disk.
    pub(super) fn forget(&mut self) {
        *self = Self::default();
    }

    /// Forgets which files include others.
    pub(super) fn forget_includes(&mut self) {
        self.including.clear();
    }

    /// The cluster of a file. `None`: a KDL file that is not for hacc.
    pub(super) fn of(&mut self, files: &Files, folders: &[Utf8PathBuf], path: &Utf8Path) -> Option<Target> {
        let inside =
            folders.iter().filter(|folder| path.starts_with(folder)).max_by_key(|folder| folder.as_str().len());
        let folder = inside.map_or_else(|| path.parent().unwrap_or(Utf8Path::new("")), |folder| folder.as_path());
        // A new text has no file yet.
        let kdl = path.extension() == Some("kdl") || !path.is_absolute();
        if !kdl || path.file_name() == Some(NOTES) {
            return Some(Target::Folder(folder.to_owned()));
        }
        if path.file_name() == Some(USUAL) || self.is_topology(files, path) {
            return Some(Target::Topology(path.to_owned()));
        }
        if !self.including.contains_key(path) {
            let found = self.including(files, folder, path);
            self.including.insert(path.to_owned(), found);
        }
        let piece = || Root::of(&files.world, path).filter(|root| root.is_piece).map(|root| Target::Piece(root.path));
        self.including.get(path).cloned().flatten().map(Target::Topology).or_else(piece)
    }

    fn is_topology(&mut self, files: &Files, path: &Utf8Path) -> bool {
        let Some(text) = files.text(path) else { return false };
        if let Some((_, known)) = self.topologies.get(path).filter(|(of, _)| Arc::ptr_eq(of, &text)) {
            return *known;
        }
        let is = is_topology(&text);
        self.topologies.insert(path.to_owned(), (text, is));
        is
    }

    /// The first topology in the folder that includes a file.
    fn including(&mut self, files: &Files, folder: &Utf8Path, path: &Utf8Path) -> Option<Utf8PathBuf> {
        let found = self.found.entry(folder.to_owned()).or_insert_with(|| kdl_files(&files.world, folder, usize::MAX));
        let open = files.iter().map(|(path, _)| path);
        let mut all: Vec<&Utf8PathBuf> = found.iter().chain(open).filter(|other| *other != path).collect();
        all.sort_unstable();
        all.dedup();
        let includes = |other: &&&Utf8PathBuf| {
            files.text(other).is_some_and(|text| names_files(&text) && is_topology(&text))
                && topology::files(&files.world, other).iter().any(|file| plain(file) == path)
        };
        all.iter().find(includes).map(|found| (*found).clone())
    }
}

/// Whether a text may bring in other files, by `include` or as pieces.
pub(super) fn names_files(text: &str) -> bool {
    text.contains("include") || text.contains(".kdl")
}

/// Whether a text has a `topology` node.
fn is_topology(text: &str) -> bool {
    let mut sources = SourceMap::new();
    let id = if text.contains("topology") { sources.add("", text) } else { None };
    id.is_some_and(|id| syntax::read(sources.get(id)).0.nodes().any(|node| node.name() == "topology"))
}
