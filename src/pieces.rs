//! The files of `stdlib/pieces/`, which are part of the program.

/// Each file with its path below that folder, sorted.
const FILES: &[(&str, &str)] = &include!(concat!(env!("OUT_DIR"), "/pieces.rs"));

/// What a topology calls that folder. It is stored in `manifest.json`.
pub const FOLDER: &str = "hacc:pieces";

/// What the source map calls that folder.
pub const SOURCE: &str = "stdlib/pieces";

/// The name and text of each piece.
pub fn all() -> impl Iterator<Item = (&'static str, &'static str)> {
    FILES.iter().filter_map(|(path, text)| Some((path.strip_suffix(".kdl")?, *text)))
}

/// The text of the piece with this name.
pub fn named(name: &str) -> Option<&'static str> {
    all().find(|(known, _)| *known == name).map(|(_, text)| text)
}

/// The text of the file that `path` names.
pub fn file(path: &str) -> Option<&'static str> {
    let path = path.strip_prefix(FOLDER)?.strip_prefix('/')?;
    FILES.iter().find(|(file, _)| *file == path).map(|(_, text)| *text)
}

/// The file that `path` names, or the files in that folder, each with its name; `None` if no piece has such a path.
pub fn files(path: &str) -> Option<Vec<(&'static str, &'static str)>> {
    let path = path.strip_prefix(FOLDER)?.strip_prefix('/')?;
    let named = |(file, text): &(&'static str, &'static str)| match file.strip_prefix(path)? {
        "" => Some((file.rsplit('/').next()?, *text)),
        below => Some((below.strip_prefix('/')?, *text)),
    };
    Some(FILES.iter().filter_map(named).collect::<Vec<_>>()).filter(|files| !files.is_empty())
}
