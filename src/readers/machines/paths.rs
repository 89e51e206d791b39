//! Finds the files of the folder that a path of a host means.

use std::collections::BTreeMap;
use std::ops::Bound;

use camino::{Utf8Path, Utf8PathBuf};

use crate::readers::folder::Folder;
use crate::readers::names::{glob_matcher, is_glob};

/// The files by their paths.
pub(super) struct Paths<'f> {
    files: BTreeMap<&'f Utf8Path, usize>,
}

/// What a path means.
pub(super) struct Found<'f> {
    /// The files: each with its path inside of that folder, which is empty for a file itself.
    pub files: Vec<(&'f Utf8Path, usize)>,
}

impl<'f> Paths<'f> {
    pub fn of(folder: &'f Folder) -> Self {
        let plain = |path: &'f Utf8PathBuf| path.strip_prefix(".").unwrap_or(path);
        Self { files: folder.files.iter().enumerate().map(|(n, file)| (plain(&file.path), n)).collect() }
    }

    /// The number of the file with this path.
    pub fn file(&self, path: &Utf8Path) -> Option<usize> {
        self.files.get(path).copied()
    }

    /// The file with this path, or the files below it.
    pub fn below(&self, path: &Utf8Path) -> Option<Found<'f>> {
        let files = self.files.range::<Utf8Path, _>((Bound::Included(path), Bound::Unbounded));
        let files: Vec<_> = files.map_while(|(file, n)| Some((file.strip_prefix(path).ok()?, *n))).collect();
        (!files.is_empty()).then_some(Found { files })
    }

    /// The paths of the files whose names fit the end of a pattern, such as `conf/*.conf`. Another path is itself.
    pub fn fitting(&self, pattern: Utf8PathBuf) -> Vec<Utf8PathBuf> {
        let parts = pattern.parent().zip(pattern.file_name()).filter(|(_, name)| is_glob(name));
        let Some((folder, name)) = parts else { return vec![pattern] };
        let files = self.below(folder).into_iter().flat_map(|found| found.files).map(|(rest, _)| rest.as_str());
        let matches = glob_matcher(name);
        files.filter(|rest| !rest.contains('/') && matches(rest)).map(|rest| folder.join(rest)).collect()
    }

    /// What an absolute path on the host means here, if the project in `folder` was copied from there: `/srv/lb/haproxy.cfg` is
    /// `lb/haproxy.cfg` for a Compose file in `lb/`.
    pub fn copied(&self, folder: &Utf8Path, path: &Utf8Path) -> Option<Found<'f>> {
        // The folder of the project is on the way.
        if let Some(name) = folder.file_name() {
            for above in path.ancestors().filter(|above| above.file_name() == Some(name)) {
                if let Some(found) = path.strip_prefix(above).ok().and_then(|rest| self.below(&folder.join(rest))) {
                    return Some(found);
                }
            }
        }
        // The end of the path is the same as here. One name alone could be that of any folder.
        let parts: Vec<&str> = path.components().map(|part| part.as_str()).filter(|part| *part != "/").collect();
        let ends = (0..parts.len()).map(|from| parts[from..].iter().collect::<Utf8PathBuf>());
        for end in ends.filter(|end| end.components().count() > 1) {
            if let Some(found) = self.below(&folder.join(&end)) {
                return Some(found);
            }
        }
        let beside = folder.join(path.file_name()?);
        self.file(&beside).map(|n| Found { files: vec![(Utf8Path::new(""), n)] })
    }
}
