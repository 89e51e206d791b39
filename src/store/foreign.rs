//! Files in the folders of a build that hacc did not write.

use std::collections::BTreeSet;

use rustc_hash::FxHashSet;
use rustix::fs::FileType;

use super::folder::Folder;
use super::manifest::Entry;
use super::walk::Walk;
use super::{Change, FileOutcome};
use crate::plan::Keep;
use crate::threads;

/// Folders that a thread lists before it takes the next ones.
const LOT: usize = 64;

/// What hacc did not write.
#[derive(Default)]
pub(super) struct Foreign {
    /// The files, sorted. A folder that cannot be listed is named itself.
    pub(super) files: Vec<String>,
    /// Whether there is a folder without a file of hacc.
    pub(super) has_folders: bool,
}

/// All that is not among `ours` (sorted), below the top folders that `ours` has files in but for those in `only_ours`.
pub(super) fn list(root: &Folder, ours: &[&str], only_ours: &FxHashSet<&str>) -> Foreign {
    let mut tops = BTreeSet::new();
    let mut rest = ours;
    while let Some(path) = rest.first() {
        let top = path.split_inclusive('/').next().unwrap_or(path);
        tops.extend(top.strip_suffix('/').filter(|top| !only_ours.contains(top)));
        rest = &rest[if top.ends_with('/') { rest.partition_point(|path| path.starts_with(top)) } else { 1 }..];
    }
    let mut found = Foreign::default();
    // One depth after the other; folders of one parent stay together, so that it is opened once per lot.
    let mut open: Vec<String> = tops.into_iter().map(str::to_owned).collect();
    while !open.is_empty() {
        let lot = |lot: &[String]| list_lot(root, ours, lot);
        let listed: Vec<Listed> = threads::lots(&open, LOT, lot);
        open = Vec::new();
        for lot in listed {
            found.files.extend(lot.found);
            found.has_folders |= lot.has_others;
            open.extend(lot.folders);
        }
    }
    found.files.sort_unstable();
    found
}

#[derive(Default)]
struct Listed {
    found: Vec<String>,
    folders: Vec<String>,
    /// Whether one of the listed folders has no file of hacc.
    has_others: bool,
}

fn list_lot(root: &Folder, ours: &[&str], folders: &[String]) -> Listed {
    let mut listed = Listed::default();
    let mut walk = Walk::new(root);
    for at in folders {
        let names = match walk.folder(at) {
            Ok(folder) => folder.names(),
            Err(stop) if stop.is_absent() => continue,
            Err(stop) => Err(stop.error),
        };
        let Ok(names) = names else {
            listed.found.push(at.clone());
            continue;
        };
        // The files of hacc there are neighbours in the sorted list.
        let mut path = format!("{at}/");
        let begin = ours.partition_point(|other| *other < path.as_str());
        let here = &ours[begin..begin + ours[begin..].partition_point(|other| other.starts_with(&path))];
        listed.has_others |= here.is_empty();
        for (name, kind) in names {
            path.truncate(at.len() + 1);
            path.push_str(&name);
            if kind == FileType::Directory {
                listed.folders.push(path.clone());
            } else if here.binary_search(&path.as_str()).is_err() {
                listed.found.push(path.clone());
            }
        }
    }
    listed
}

/// The result for a file that is as planned.
pub(super) fn standing(entry: &Entry) -> FileOutcome {
    let change = if entry.keep == Keep::Seeded { Change::Seeded } else { Change::Unchanged };
    FileOutcome { path: entry.path.clone(), change }
}
