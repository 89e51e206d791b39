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

/// What is found for one entry.
struct Seen {
    stands: bool,
    /// The names in the folders whose first entry it is, less those that it accounts for: itself and these folders. `vm/a/x`, the first
    /// of `vm`, has all names of `vm` and of `vm/a`, less `a` and `x`. In a top folder without other files, the sum is 0. `None`: they
    /// were not counted.
    surplus: Option<isize>,
}

impl Standing {
    /// The state of the files when it was first asked for. Only if `counts` was true then, it knows [`Survey::only_ours`].
    pub(super) fn survey(&self, counts: bool) -> &Survey {
        if let Some(survey) = self.survey.get() {
            return survey;
        }
        // Not inside `get_or_init`: a thread of the pool that waits there could be given other work that asks too.
        let survey = self.root.as_ref().zip(self.past.manifest.as_ref());
        let survey = survey.map(|(root, written)| self.look_at_all(root, written, counts));
        self.survey.get_or_init(|| survey.unwrap_or_default())
    }

    fn look_at_all(&self, root: &Folder, written: &Written, counts: bool) -> Survey {
        let entries = &written.manifest.entries;
        let starts: Vec<usize> = (0..entries.len()).step_by(LOT).collect();
        let lot = |start: &[usize]| -> Vec<Seen> {
            let mut walk = Walk::new(root);
            let see = |n: usize| {
                let before = n.checked_sub(1).map_or("", |before| &entries[before].path);
                let surplus = counts.then(|| surplus(&mut walk, before, &entries[n].path)).flatten();
                Seen { surplus, stands: self.stands(&mut walk, written, &entries[n]).unwrap_or(false) }
            };
            (start[0]..entries.len().min(start[0] + LOT)).map(see).collect()
        };
        let seen: Vec<Seen> = threads::lots(&starts, 1, lot).into_iter().flatten().collect();
        let (mut only_ours, mut rest) = (FxHashSet::default(), seen.as_slice());
        for files in entries.chunk_by(|a, b| top(&a.path) == top(&b.path)).filter(|_| counts) {
            let (here, others) = rest.split_at(files.len());
            rest = others;
            if here.iter().map(|seen| seen.surplus.filter(|_| seen.stands)).sum::<Option<isize>>() == Some(0) {
                only_ours.insert(top(&files[0].path).to_owned());
            }
        }
        Survey { stands: seen.iter().map(|seen| seen.stands).collect(), only_ours }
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

/// [`Seen::surplus`] of the file at `path`, which comes after the one at `before`.
fn surplus(walk: &mut Walk<'_>, before: &str, path: &str) -> Option<isize> {
    let shared = path.bytes().zip(before.bytes()).take_while(|(a, b)| a == b).count();
    let mut surplus = -1;
    for end in memchr::memchr_iter(b'/', &path.as_bytes()[shared..]).map(|at| shared + at) {
        let at = &path[..end];
        surplus += isize::try_from(walk.folder(at).ok()?.count().ok()?).ok()? - isize::from(at.contains('/'));
    }
    Some(surplus)
}
