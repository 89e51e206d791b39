//! What a KDL file is: a topology, a part of one, a piece, or the file of another program.

use std::cmp::Reverse;
use std::collections::{BTreeSet, VecDeque};

use camino::{Utf8Path, Utf8PathBuf};

use super::include::{File, Files};
use super::load::{Read, read};
use super::piece::{DIRECTIVES, Piece, at_their_use};
use super::vocabulary::{Vocabulary, is_like};
use crate::diagnostic::Diagnostic;
use crate::source::{SourceMap, Span};
use crate::syntax::{Document, Node};
use crate::world::{EntryKind, World, plain};

/// The name of a topology that needs no `topology` node to be taken for one.
const USUAL: &str = "topo.kdl";

/// Names in a folder that are looked at, and folders, while a topology is searched.
const NAMES: usize = 2_000;
const FOLDERS: usize = 500;

/// Folders above a file in which its topology is searched.
const ABOVE: usize = 4;

/// What a KDL file is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RootKind {
    /// A topology, with or without errors.
    Topology,
    /// A piece.
    Piece,
    /// Neither, but it could be taken for one: a part of a topology, an unreadable file, or that of another program
    /// with a `topology` node.
    Stray,
}

/// A file that is checked with all that it includes and uses.
#[derive(Clone, Debug)]
pub struct Root {
    /// Its path.
    pub path: Utf8PathBuf,
    /// What it is.
    pub kind: RootKind,
    /// The real paths of all its files.
    files: BTreeSet<Utf8PathBuf>,
}

impl Root {
    /// Decides what a file is, for all commands and the editor. `None`: nothing in it concerns hacc.
    #[must_use]
    pub fn of(world: &dyn World, path: &Utf8Path) -> Option<Self> {
        let files = Files::read(world, path, &crate::system::Lock::default(), &mut SourceMap::new(), &mut Vec::new());
        let kind = if path.file_name() == Some(USUAL) { RootKind::Topology } else { kind_of(&files)? };
        let files = files.iter().filter(|_| kind != RootKind::Stray).map(|file| real(world, &file.path));
        Some(Self { path: path.to_owned(), kind, files: files.chain([real(world, path)]).collect() })
    }
}

fn kind_of(files: &Files) -> Option<RootKind> {
    let Some(first) = files.iter().next() else { return Some(RootKind::Stray) };
    let declares = |file: &File, word: &str| file.document.nodes().any(|node| is_like(node.name(), word));
    let words = Vocabulary::of(first);
    let kind = if files.iter().any(|file| declares(file, "topology")) {
        RootKind::Topology
    } else if declares(first, "piece") {
        RootKind::Piece
    } else {
        return words.is_own().then_some(RootKind::Stray);
    };
    Some(if words.is_foreign() { RootKind::Stray } else { kind })
}

/// The files of a search that are no part of another one, in the order of their paths.
#[derive(Debug)]
pub struct Roots(pub Vec<Root>);

impl Roots {
    /// Those among these files.
    #[must_use]
    pub fn among(world: &dyn World, paths: &[Utf8PathBuf]) -> Self {
        let mut all: Vec<Root> = paths.iter().filter_map(|path| Root::of(world, path)).collect();
        // The whole has more files than its part.
        all.sort_by_key(|root| Reverse(root.files.len()));
        let mut seen = BTreeSet::new();
        all.retain(|root| {
            let is_new = !seen.contains(&real(world, &root.path));
            seen.extend(root.files.iter().cloned());
            is_new
        });
        all.sort_by(|a, b| a.path.cmp(&b.path));
        Self(all)
    }

    /// Those below the working folder, and in the folders above these parts within their git repository.
    #[must_use]
    pub fn around(world: &dyn World, parts: &[&Utf8Path]) -> Self {
        let here = Utf8Path::new(".");
        let mut folders = BTreeSet::new();
        for start in parts.iter().map(|path| here.join(path.parent().unwrap_or(path))).collect::<BTreeSet<_>>() {
            let mut folder = start;
            for _ in 0..=ABOVE {
                folders.insert(folder.clone());
                if world.mode(&folder.join(".git")).is_ok() {
                    break;
                }
                folder.push("..");
            }
        }
        let below = if parts.is_empty() { Vec::new() } else { kdl_files(world, here, usize::MAX) };
        let above = folders.iter().flat_map(|folder| kdl_files(world, folder, 0));
        let mut near: Vec<Utf8PathBuf> = above.chain(below).map(|path| plain(&path)).collect();
        // Of two ways to one file, the shorter one is shown.
        near.sort_by(|a, b| (a.as_str().len(), a).cmp(&(b.as_str().len(), b)));
        near.dedup();
        Self::among(world, &near)
    }

    /// The topologies that include or use this file.
    #[must_use]
    pub fn users(&self, world: &dyn World, path: &Utf8Path) -> Vec<&Root> {
        let path = real(world, path);
        self.0.iter().filter(|root| root.kind == RootKind::Topology && root.files.contains(&path)).collect()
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
                EntryKind::File if crate::values::is_kdl(path.as_str()) => found.push(path),
                _ => {}
            }
        }
    }
    found
}

/// Reads a piece without a `use`. Values with a parameter in them, and the nodes in `each` and `when`, are unknown, and have no errors.
pub fn read_piece(world: &dyn World, path: &Utf8Path, sources: &mut SourceMap) -> Read {
    let mut found = read(world, path, &crate::system::Lock::default(), sources);
    let nodes = found.documents.iter().take(1).flat_map(Document::all_nodes);
    let directives: Vec<Node<'_>> = nodes.filter(|node| DIRECTIVES.contains(&node.name())).collect();
    let around: BTreeSet<_> = directives.iter().filter_map(|node| Some(node.parent()?.name_span())).collect();
    let directives: BTreeSet<_> = directives.iter().map(|node| node.name_span()).collect();
    let holds = |error: &Diagnostic| {
        let mut texts = error.labels.iter().map(|label| sources.text_of(label.span).unwrap_or_default());
        // The `topology` node is missed at an empty place.
        let is_for_use = |text: &str| text.contains("{{") || (text.is_empty() && error.code == "missing-node");
        let is_open =
            |at: &Span| directives.contains(at) || (error.code.starts_with("missing-") && around.contains(at));
        error.code == "syntax" || !(texts.any(is_for_use) || error.labels.iter().any(|label| is_open(&label.span)))
    };
    let mut errors = at_their_use(std::mem::take(&mut found.errors), sources);
    errors.retain(holds);
    if let Some(document) = found.documents.first() {
        errors
            .extend(Piece::of(document).iter().flat_map(|piece| [piece.mistakes(), piece.misspelt(document)].concat()));
    }
    Read { errors, ..found }
}
