//! What git knows of the files in a folder.

use std::collections::BTreeSet;
use std::process::Output;

use camino::Utf8Path;

use super::World;

/// What `git ls-files` prints in a folder; nothing without git.
pub fn git_files(world: &dyn World, folder: &Utf8Path, options: &[&str]) -> BTreeSet<String> {
    words(run(world, folder, &[&["ls-files", "-z"], options].concat()))
}

/// The files below a folder that are staged, without a filter such as git-crypt, and that the last commit lacks.
pub fn git_added(world: &dyn World, folder: &Utf8Path) -> BTreeSet<String> {
    let options = ["--cached", "--name-only", "--relative", "--no-renames", "--diff-filter=A", "--", ":(attr:!filter)"];
    words(run(world, folder, &[&["diff", "-z"][..], &options].concat()))
}

/// Whether `git add -A` would take a file as it is. It need not exist yet.
pub fn git_takes(world: &dyn World, path: &Utf8Path) -> bool {
    let (folder, name) = (path.with_file_name(""), format!("./{}", path.file_name().unwrap_or_default()));
    let ignored = run(world, &folder, &["check-ignore", "--no-index", "-q", &name]);
    ignored.is_some_and(|output| output.status.code() == Some(1))
        && words(run(world, &folder, &["check-attr", "-z", "filter", &name])).contains("unspecified")
}

fn run(world: &dyn World, folder: &Utf8Path, arguments: &[&str]) -> Option<Output> {
    let folder = if folder.as_str().is_empty() { Utf8Path::new(".") } else { folder };
    world.git(folder).and_then(|mut git| git.args(arguments).output()).ok()
}

fn words(output: Option<Output>) -> BTreeSet<String> {
    let bytes = output.map_or_default(|output| output.stdout);
    String::from_utf8_lossy(&bytes).split_terminator('\0').map(str::to_owned).collect()
}
