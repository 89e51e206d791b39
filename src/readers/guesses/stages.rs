//! What the words of a path say about the purpose of a file. The folders that the user named do not count.

use crate::readers::among;
use crate::readers::folder::{File, Folder};

/// The names of each environment, and whether it serves users.
const STAGES: [(&str, bool); 6] = [
    ("prd prod production", true),
    ("preprod stage staging stg", true),
    ("acceptance qa uat", true),
    ("debug dev devcontainer devel develop development", false),
    ("benchmark ci integration test testing tests", false),
    ("demo example examples sample samples sandbox", false),
];

/// Words in the names of folders that are numbered forms of one project.
const SERIES: &str = "ch chapter day demo example exercise lab lesson part scenario step task v variant version week";

fn words(name: &str) -> impl DoubleEndedIterator<Item = &str> {
    name.split(|c: char| !c.is_ascii_alphabetic()).filter(|word| !word.is_empty())
}

/// The number of a file's environment.
pub(super) fn of(folder: &Folder, file: &File) -> Option<usize> {
    // `shop.example.com` is the name of a host.
    let path = folder.below_root(&file.path).as_str().to_ascii_lowercase().replace(".example.", ".");
    of_name(&path)
}

/// The number of the environment that a name in lower case has as a word.
pub(super) fn of_name(name: &str) -> Option<usize> {
    words(name).rev().find_map(|word| STAGES.iter().position(|(names, _)| among(names, word)))
}

/// Whether a file is for development, tests or a demonstration.
pub(super) fn is_trial(folder: &Folder, file: &File) -> bool {
    of(folder, file).is_some_and(|stage| !STAGES[stage].1) || is_manual(folder, file)
}

/// Whether a file is a part of the documentation.
pub(super) fn is_manual(folder: &Folder, file: &File) -> bool {
    folder.below_root(&file.path).iter().any(|part| matches!(part, "doc" | "docs" | "documentation"))
}

/// Whether a folder is one of a series: `lesson-2`, `v3`, `4.1`.
pub(super) fn is_of_series(name: &str) -> bool {
    let is_release =
        name.split_once('.').is_some_and(|(major, minor)| [major, minor].iter().all(|n| n.parse::<u8>().is_ok()));
    is_release || words(name).next().is_some_and(|word| among(SERIES, &word.to_ascii_lowercase()))
}

/// Whether a file is named after a release: `haproxy-1.8.cfg`, `haproxy.1.x.cfg`.
pub(super) fn names_release(file: &File) -> bool {
    let name = file.path.file_stem().unwrap_or_default().trim_start_matches(|c: char| !c.is_ascii_digit());
    name.split_once('.').is_some_and(|(major, minor)| major.len() == 1 && (minor == "x" || minor.parse::<u8>().is_ok()))
}
