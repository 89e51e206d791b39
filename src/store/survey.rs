//! One look at every file of the manifest. A build asks several times what stands, and the file system only once. So it does not
//! notice what someone changes after that, while it runs.

use rustc_hash::FxHashSet;

use super::folder::Folder;
use super::manifest::Entry;
use super::standing::{LOT, Standing, Written};
use super::walk::{Walk, split};
use crate::plan::{Keep, top};
use crate::threads;

/// The state of the files of a manifest.
#[derive(Debug, Default)]
pub(super) struct Survey {
    /// For each entry, whether its file is as hacc wrote it.
    pub(super) stands: Vec<bool>,
    /// Top folders that are known to hold these files and no others.
    pub(super) only_ours: FxHashSet<String>,
}

impl Standing {
    /// The state of the files when it was first asked for. Only if `with_folders` was true then, it knows [`Survey::only_ours`].
    pub(super) fn survey(&self, with_folders: bool) -> &Survey {
        if let Some(survey) = self.survey.get() {
            return survey;
        }
        // Not inside `get_or_init`: a thread of the pool that waits there could be given other work that asks too.
        let survey = self.root.as_ref().zip(self.past.manifest.as_ref());
        let survey =
            survey.map(|(root, written)| self.look_at_all(root, written, with_folders && written.had_only_ours()));
        self.survey.get_or_init(|| survey.unwrap_or_default())
    }

    fn look_at_all(&self, root: &Folder, written: &Written, with_folders: bool) -> Survey {
        let lot = |lot: &[Entry]| {
            let (mut walk, mut before) = (Walk::new(root), "");
            let (mut stands, mut tops) = (Vec::with_capacity(lot.len()), Vec::<(String, bool)>::new());
            for entry in lot {
                if with_folders {
                    let is_same =
                        are_older(&mut walk, written, std::mem::replace(&mut before, &entry.path), &entry.path);
                    match tops.last_mut() {
                        Some((name, all)) if name == top(&entry.path) => *all &= is_same,
                        _ => tops.push((top(&entry.path).to_owned(), is_same)),
                    }
                }
                stands.push(self.stands(&mut walk, written, entry).unwrap_or(false));
            }
            (stands, tops)
        };
        let (stands, tops): (Vec<_>, Vec<_>) = threads::lots(&written.manifest.entries, LOT, lot).into_iter().unzip();
        let (same, changed): (Vec<_>, Vec<_>) = tops.into_iter().flatten().partition(|(_, is_same)| *is_same);
        let mut only_ours: FxHashSet<String> = same.into_iter().map(|(name, _)| name).collect();
        for (name, _) in changed {
            only_ours.remove(&name);
        }
        Survey { stands: stands.concat(), only_ours }
    }

    fn stands(&self, walk: &mut Walk<'_>, written: &Written, entry: &Entry) -> Option<bool> {
        if entry.edited {
            return Some(false);
        }
        let (at, name) = split(&entry.path);
        let folder = walk.folder(at).ok()?;
        let look = folder.look(name).ok()??;
        if entry.keep == Keep::Seeded {
            return Some(!look.is_folder());
        }
        if !look.is_file() || look.size != entry.size || look.mode != entry.mode {
            return Some(false);
        }
        if written.is_older(&look) {
            return Some(true);
        }
        entry.print.fits(&folder.read(name).ok()?, self.key_of(&written.manifest))
    }
}

/// Whether the folders above `path` have got no name since the last build, but for those above the path `before` it.
fn are_older(walk: &mut Walk<'_>, written: &Written, before: &str, path: &str) -> bool {
    let shared = path.bytes().zip(before.bytes()).take_while(|(a, b)| a == b).count();
    memchr::memchr_iter(b'/', &path.as_bytes()[shared..]).all(|at| {
        let look = walk.folder(&path[..shared + at]).ok().and_then(|folder| folder.own_look().ok());
        look.is_some_and(|look| written.is_older(&look))
    })
}
