use std::borrow::Cow;
use std::collections::hash_map::Entry;

use camino::{Utf8Path, Utf8PathBuf};
use rustc_hash::{FxBuildHasher, FxHashMap};

use super::Artifact;

/// All files of one build, in the order of their paths (bytewise). No two have the same path, none has the path of
/// another's folder, and no two names differ only in case, so that the tree fits every file system.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Tree {
    artifacts: Vec<Artifact>,
}

/// Two files that cannot be in one tree.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Clash {
    /// The path (or folder) of the first.
    pub first: Utf8PathBuf,
    /// Where the first comes from: [`Artifact::from`].
    pub first_from: String,
    /// The path (or folder) of the second: the same, the folder of the other, or a name that differs only in case.
    pub second: Utf8PathBuf,
    /// Where the second comes from.
    pub second_from: String,
}

/// What already has a name.
#[derive(Clone, Copy)]
struct Taken<'a> {
    path: &'a str,
    folder: bool,
    from: &'a str,
}

impl Tree {
    /// The tree of these files, in any order.
    ///
    /// # Errors
    /// Every pair that cannot be in one tree.
    pub fn new(mut artifacts: Vec<Artifact>) -> Result<Self, Vec<Clash>> {
        artifacts.sort_by(|a, b| a.path().as_str().cmp(b.path().as_str()));
        let clashes = clashes(&artifacts);
        if clashes.is_empty() { Ok(Self { artifacts }) } else { Err(clashes) }
    }

    /// The files in the order of their paths.
    pub fn iter(&self) -> std::slice::Iter<'_, Artifact> {
        self.artifacts.iter()
    }

    /// The files in the order of their paths.
    pub fn as_slice(&self) -> &[Artifact] {
        &self.artifacts
    }

    /// Only the files, in the order of their paths.
    pub fn into_artifacts(self) -> Vec<Artifact> {
        self.artifacts
    }

    /// The file at this path.
    pub fn get(&self, path: &Utf8Path) -> Option<&Artifact> {
        let index = self.artifacts.binary_search_by(|a| a.path().as_str().cmp(path.as_str())).ok()?;
        self.artifacts.get(index)
    }

    /// The number of files.
    pub fn len(&self) -> usize {
        self.artifacts.len()
    }

    /// Whether there is no file.
    pub fn is_empty(&self) -> bool {
        self.artifacts.is_empty()
    }
}

impl<'a> IntoIterator for &'a Tree {
    type Item = &'a Artifact;
    type IntoIter = std::slice::Iter<'a, Artifact>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}

/// The first part of a path: for the files of hosts, the name of the host.
pub(crate) fn top(path: &str) -> &str {
    memchr::memchr(b'/', path.as_bytes()).map_or(path, |at| &path[..at])
}

fn clashes(artifacts: &[Artifact]) -> Vec<Clash> {
    let mut found = Vec::new();
    let mut names: FxHashMap<Cow<'_, str>, Taken<'_>> =
        FxHashMap::with_capacity_and_hasher(artifacts.len() * 5 / 4, FxBuildHasher);
    // The folder of the last file, with its slash, if nothing was wrong with that file.
    let mut known = None;
    for artifact in artifacts {
        let path = artifact.path().as_str();
        let folder = memchr::memrchr(b'/', path.as_bytes()).map(|at| &path[..=at]);
        let parts = if std::mem::replace(&mut known, folder) == folder { 1 } else { usize::MAX };
        // Longest first: if a folder is known in this spelling, so are those above it.
        let ends = std::iter::once((path.len(), false)).chain(path.rmatch_indices('/').map(|(at, _)| (at, true)));
        for (end, folder) in ends.take(parts) {
            let here = Taken { path: &path[..end], folder, from: &artifact.from };
            let there = match names.entry(fold(here.path)) {
                Entry::Occupied(there) => *there.get(),
                Entry::Vacant(free) => {
                    free.insert(here);
                    continue;
                }
            };
            if here.folder && there.folder && here.path == there.path {
                break;
            }
            known = None;
            found.push(Clash {
                first: there.path.into(),
                first_from: there.from.to_owned(),
                second: here.path.into(),
                second_from: here.from.to_owned(),
            });
            break;
        }
    }
    found
}

fn fold(path: &str) -> Cow<'_, str> {
    let is_folded = path.bytes().fold(true, |all, byte| all & byte.is_ascii() & !byte.is_ascii_uppercase());
    if is_folded { path.into() } else { path.to_lowercase().into() }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn tree(paths: &[&str]) -> Result<Tree, Vec<Clash>> {
        Tree::new(paths.iter().map(|path| Artifact::new(*path, "", *path).unwrap()).collect())
    }

    #[test]
    fn files_come_in_the_order_of_their_paths() {
        let tree = tree(&["b/c", "a", "b-c", "b/a/x"]).unwrap();
        let paths: Vec<&str> = tree.iter().map(|a| a.path().as_str()).collect();
        assert_eq!(paths, ["a", "b-c", "b/a/x", "b/c"]);
        assert_eq!(tree.get("b/c".into()).unwrap().from.as_ref(), "b/c");
        assert_eq!(tree.get("b".into()), None);
    }

    #[test]
    fn no_name_is_taken_twice() {
        for (paths, first, second) in [
            (&["a/b", "a/b"][..], "a/b", "a/b"),
            (&["a/B", "a/b"], "a/B", "a/b"),
            (&["a/É", "a/é"], "a/É", "a/é"),
            (&["a/b", "a/b/c"], "a/b", "a/b"),
            (&["a/b/c/d", "a/b"], "a/b", "a/b"),
            (&["vm", "vm-2/a", "vm/a"], "vm", "vm"),
            (&["VM/a", "vm/b"], "VM", "vm"),
            (&["x/VM/a/y", "x/vm/b/z"], "x/VM", "x/vm"),
        ] {
            let clashes = tree(paths).unwrap_err();
            assert_eq!(clashes.len(), 1, "{paths:?}");
            assert_eq!((clashes[0].first.as_str(), clashes[0].second.as_str()), (first, second), "{paths:?}");
        }
        assert!(tree(&["a/b", "a/c", "b/b", "ab", "a/b.d"]).is_ok());
    }
}
