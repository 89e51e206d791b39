//! What git knows of the files in a folder.

use std::collections::BTreeSet;

use camino::Utf8Path;

use super::World;

/// What `git ls-files` prints in a folder; nothing without git.
pub fn git_files(world: &dyn World, folder: &Utf8Path, options: &[&str]) -> BTreeSet<String> {
    let folder = if folder.as_str().is_empty() { Utf8Path::new(".") } else { folder };
    let output = world.git(folder).and_then(|mut git| git.args(["ls-files", "-z"]).args(options).output());
    let bytes = output.map_or_default(|output| output.stdout);
    String::from_utf8_lossy(&bytes).split_terminator('\0').map(str::to_owned).collect()
}
