//! Which emitted files change.

use std::sync::Arc;

use crate::emit::{Artifact, Keep};
use crate::redact::{ANOTHER, NOT_SHOWN, edited};
use crate::store::ManualEdit;
use crate::system::native::COPIES;

use super::pairs::pairs;
use super::{ByHand, Side};

/// The change of one file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FileChange {
    /// Relative to the output folder.
    pub path: String,
    /// Its change between the two topologies.
    pub planned: Planned,
    /// Whether it holds a secret.
    pub secret: bool,
    /// Its texts, as they may be shown, on the old side and on the new side.
    pub texts: [Option<Arc<str>>; 2],
}

/// A change by hand to a file of an output folder since the last build.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HandChange {
    /// The folder, as the user named it.
    pub folder: String,
    /// Relative to the folder.
    pub path: String,
    /// What was done.
    pub hand: ManualEdit,
    /// Whether the topologies change it too.
    pub planned: bool,
    /// Whether it may hold a secret.
    pub secret: bool,
    /// If it was edited: its text as it was written, and as it is now, both without secrets.
    pub texts: Option<[Arc<str>; 2]>,
}

/// The change of one file between two topologies.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Planned {
    /// It is new.
    Added,
    /// It is removed.
    Removed,
    /// It has another text.
    Changed,
    /// It has other permissions.
    Mode,
}

/// All files that change, by path.
#[must_use]
pub fn changes(old: &Side, new: &Side) -> Vec<FileChange> {
    // The texts of a side have names in the place of secrets; the same value may also appear as something else.
    let text = |artifact: &Artifact, instead: &str| -> Arc<str> {
        if is_withheld(artifact.path().as_str(), old, new) {
            format!("{instead}\n").into()
        } else {
            new.secrets.known.hide(&artifact.text()).into()
        }
    };
    let change = |(before, after): (Option<&Artifact>, Option<&Artifact>)| {
        let planned = match (before, after) {
            (None, _) => Planned::Added,
            (_, None) => Planned::Removed,
            // Files that belong to a program after its start are not written again.
            (Some(a), Some(b)) if a.keep == Keep::Seeded && b.keep == Keep::Seeded => return None,
            (Some(a), Some(b)) if a.body != b.body => Planned::Changed,
            (Some(a), Some(b)) if a.mode != b.mode && !is_copy(a.path().as_str()) => Planned::Mode,
            _ => return None,
        };
        Some(FileChange {
            path: after.or(before)?.path().to_string(),
            planned,
            secret: before.into_iter().chain(after).any(|artifact| artifact.secret),
            texts: [before.map(|of| text(of, NOT_SHOWN)), after.map(|of| text(of, ANOTHER))],
        })
    };
    pairs(&old.tree, &new.tree).filter_map(change).collect()
}

/// Changes by hand on either side, by path; `changes` are those between the topologies.
#[must_use]
pub fn by_hand(old: &Side, new: &Side, changes: &[FileChange]) -> Vec<HandChange> {
    let of = |side: &Side| -> Vec<HandChange> {
        let change = |by_hand: &ByHand| {
            let path = by_hand.path.as_str();
            let written = side.tree.get(path.into());
            let texts = || {
                let (ours, known) = (written.map_or_default(Artifact::text), &side.secrets.known);
                let now = edited(&String::from_utf8_lossy(&by_hand.text), &ours, by_hand.secret, known);
                [known.hide(&ours).into(), now.into()]
            };
            HandChange {
                folder: side.name.clone(),
                path: by_hand.path.clone(),
                hand: by_hand.hand,
                planned: changes.binary_search_by(|change| change.path.as_str().cmp(path)).is_ok(),
                secret: by_hand.secret,
                texts: (by_hand.hand == ManualEdit::Edited && !is_withheld(path, old, new)).then(texts),
            }
        };
        side.by_hand.iter().map(change).collect()
    };
    let mut all = of(old);
    all.extend(of(new));
    all
}

/// Whether no report shows this file of the user. Only the source of a copy tells how private it is, so one that has lost it counts too.
fn is_withheld(path: &str, old: &Side, new: &Side) -> bool {
    let [before, after] = [old, new].map(|side| side.tree.get(path.into()));
    let is_removed_copy = after.is_none() && before.is_some_and(|file| file.template.starts_with("docker/"));
    is_copy(path) || is_removed_copy || before.into_iter().chain(after).any(|file| file.is_withheld)
}

/// Whether a native Compose key names the file. It may hold keys or passwords, in any format. Its mode is that of its source,
/// which a revision or a stored topology does not tell.
fn is_copy(path: &str) -> bool {
    path.split('/').nth(1) == Some(COPIES)
}
