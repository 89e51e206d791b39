//! Files in the folders of a build that hacc did not write.

use rustix::fs::FileType;

use super::folder::Folder;
use super::walk::Walk;

/// The files that are not among `ours`, below the top folders that `ours` has files in and that `existed` before the build. All
/// lists are sorted. A folder that cannot be listed is named itself.
pub(super) fn list(root: &Folder, ours: &[&str], existed: &[String]) -> Vec<String> {
    let mut open: Vec<String> = ours.iter().filter_map(|path| Some(path.split_once('/')?.0.to_owned())).collect();
    open.dedup();
    open.retain(|top| existed.binary_search(top).is_ok());
    let (mut walk, mut found) = (Walk::new(root), Vec::new());
    while let Some(at) = open.pop() {
        let names = match walk.folder(&at) {
            Ok(folder) => folder.names(),
            Err(stop) if stop.is_absent() => continue,
            Err(stop) => Err(stop.error),
        };
        let Ok(names) = names else {
            found.push(at);
            continue;
        };
        for (name, kind) in names {
            let path = format!("{at}/{name}");
            if kind == FileType::Directory {
                open.push(path);
            } else if ours.binary_search(&path.as_str()).is_err() {
                found.push(path);
            }
        }
    }
    found.sort_unstable();
    found
}
