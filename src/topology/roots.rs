//! What a KDL file is: a topology, a part of one, a piece, or the file of another program.

use std::cmp::Reverse;
use std::collections::{BTreeSet, VecDeque};

use camino::{Utf8Path, Utf8PathBuf};

use super::include::Files;
use super::load::{Read, read};
use super::piece::{Piece, at_their_use};
use crate::diagnostic::Diagnostic;
use crate::source::{SourceMap, limits};
use crate::syntax::Document;
use crate::world::{EntryKind, World, plain};

/// The name of a topology that needs no `topology` node to be taken for one.
const USUAL: &str = "topo.kdl";

/// Names in a folder that are looked at, and folders, while a topology is searched.
const NAMES: usize = 2_000;
const FOLDERS: usize = 500;

/// A file that is checked with all that it includes and uses.
#[derive(Clone, Debug)]
pub struct Root {
    /// Its path.
    pub path: Utf8PathBuf,
    /// Whether it is a piece; otherwise it is a topology.
    pub is_piece: bool,
    /// The real paths of all its files.
    files: BTreeSet<Utf8PathBuf>,
}

impl Root {
    /// `None`: the file is neither a topology nor a piece.
    #[must_use]
    pub fn of(world: &dyn World, path: &Utf8Path) -> Option<Self> {
        let is_usual = path.file_name() == Some(USUAL);
        let bytes = world.start(path, limits::TEXT).unwrap_or_default();
        let has = |word: &str| memchr::memmem::find(&bytes, word.as_bytes()).is_some();
        // UTF-16 has a zero in each letter.
        if !is_usual && !["topology", "piece", "include", "\0"].into_iter().any(has) {
            return None;
        }
        let files = Files::read(world, path, &mut SourceMap::new(), &mut Vec::new());
        let declares = |document: &Document, word: &str| document.nodes().any(|node| node.name() == word);
        let is_topology = is_usual || files.iter().any(|file| declares(&file.document, "topology"));
        let is_piece = !is_topology && files.iter().take(1).any(|file| declares(&file.document, "piece"));
        let files = files.iter().map(|file| real(world, &file.path)).collect();
        (is_topology || is_piece).then(|| Self { path: path.to_owned(), is_piece, files })
    }

    /// The topologies and pieces among these files that are no part of another one, in the order of their paths.
    #[must_use]
    pub fn among(world: &dyn World, paths: &[Utf8PathBuf]) -> Vec<Self> {
        let mut all: Vec<Self> = paths.iter().filter_map(|path| Self::of(world, path)).collect();
        // The whole has more files than its part.
        all.sort_by_key(|root| Reverse(root.files.len()));
        let mut seen = BTreeSet::new();
        all.retain(|root| {
            let is_new = !seen.contains(&real(world, &root.path));
            seen.extend(root.files.iter().cloned());
            is_new
        });
        all.sort_by(|a, b| a.path.cmp(&b.path));
        all
    }

    /// Whether it is a topology that includes or uses this file.
    #[must_use]
    pub fn reads(&self, world: &dyn World, path: &Utf8Path) -> bool {
        !self.is_piece && self.files.contains(&real(world, path))
    }
}

fn real(world: &dyn World, path: &Utf8Path) -> Utf8PathBuf {
    world.real(path).unwrap_or_else(|_| plain(path))
}

/// The KDL files in a folder and at most `depth` folders below it, the nearest first, without hidden folders.
#[must_use]
pub fn kdl_files(world: &dyn World, folder: &Utf8Path, depth: usize) -> Vec<Utf8PathBuf> {
    let (mut found, mut open) = (Vec::new(), VecDeque::from([(folder.to_owned(), depth)]));
    for _ in 0..FOLDERS {
        let Some((folder, depth)) = open.pop_front() else { break };
        for entry in world.entries(&folder, NAMES).unwrap_or_default() {
            let path = folder.join(&entry.name);
            match entry.kind {
                EntryKind::Folder if depth > 0 && !entry.name.starts_with('.') => open.push_back((path, depth - 1)),
                EntryKind::File if path.extension() == Some("kdl") => found.push(path),
                _ => {}
            }
        }
    }
    found
}

/// Reads a piece without a `use`. Values with a parameter in them are unknown, and have no errors.
pub fn read_piece(world: &dyn World, path: &Utf8Path, sources: &mut SourceMap) -> Read {
    let mut found = read(world, path, sources);
    let holds = |error: &Diagnostic| {
        let mut texts = error.labels.iter().map(|label| sources.text_of(label.span).unwrap_or_default());
        // The `topology` node is missed at an empty place.
        let is_for_use = |text: &str| text.contains("{{") || (text.is_empty() && error.code == "missing-node");
        error.code == "syntax" || !texts.any(is_for_use)
    };
    let mut errors = at_their_use(std::mem::take(&mut found.errors), sources);
    errors.retain(holds);
    if let Some(document) = found.documents.first() {
        errors.extend(Piece::of(path.as_str(), document).iter().flat_map(|piece| piece.misspelt(document)));
    }
    Read { errors, ..found }
}
