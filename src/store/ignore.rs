//! hacc's block in a `.gitignore`. All other bytes of that file belong to the user.

use std::collections::BTreeSet;
use std::io;
use std::ops::Range;

use camino::Utf8Path;
use memchr::memmem;

use super::replace::{Refused, replace};
use crate::world::{Disk, World as _};

const BEGIN: &str = "# BEGIN hacc: files with secrets";
const END: &str = "# END hacc";

/// What an interrupted build can leave.
const TEMPORARY: [&str; 2] = ["*.hacc-tmp", ".hacc-*"];

/// Makes git ignore `paths`, which are relative to `folder`. Paths of earlier calls stay as long as they exist. Returns whether
/// the `.gitignore` changed.
///
/// # Errors
/// If it cannot be read or written; it is then unchanged.
pub fn ignore(folder: &Utf8Path, paths: &[String]) -> io::Result<bool> {
    /// Builds of several topologies can share the file.
    const TRIES: usize = 10;
    let file = folder.join(".gitignore");
    if file.is_symlink() {
        return Err(io::Error::other("it is a link, which git does not follow"));
    }
    for _ in 0..TRIES {
        let before = match Disk.read(&file) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => None,
            read => Some(read?),
        };
        let Some(after) = updated(before.as_deref().unwrap_or_default(), folder, paths) else { return Ok(false) };
        if after.is_empty() {
            return std::fs::remove_file(&file).map(|()| true);
        }
        match replace(&file, before.as_deref(), &after, Disk.mode(&file).unwrap_or(0o644)) {
            Ok(()) => return Ok(true),
            Err(Refused::Failed(error)) => return Err(error),
            Err(Refused::Changed) => {}
        }
    }
    Err(io::ErrorKind::ResourceBusy.into())
}

/// The text with a new block; `None` if the old one is right.
fn updated(text: &[u8], folder: &Utf8Path, paths: &[String]) -> Option<Vec<u8>> {
    let place = block(text).unwrap_or(text.len()..text.len());
    let old = String::from_utf8_lossy(&text[place.clone()]);
    let old = old.lines().filter(|line| ![BEGIN, END].contains(line) && !TEMPORARY.contains(line));
    let (listed, added): (Vec<&str>, Vec<&str>) = old.partition(|line| pattern(&path(line)) == *line);
    let mut lines: BTreeSet<String> = paths.iter().map(|path| pattern(path)).collect();
    for line in &listed {
        if !lines.contains(*line) && folder.join(path(line)).symlink_metadata().is_ok() {
            lines.insert((*line).to_owned());
        }
    }
    if lines.iter().map(String::as_str).eq(listed) {
        return None;
    }
    let mut out = text[..place.start].to_vec();
    if out.last().is_some_and(|last| *last != b'\n') {
        out.push(b'\n');
    }
    let block = [BEGIN].into_iter().chain(TEMPORARY).chain(lines.iter().map(String::as_str)).chain([END]);
    // Patterns that the user wrote into the block move behind it.
    for line in block.filter(|_| !lines.is_empty()).chain(added) {
        out.extend(line.bytes().chain(*b"\n"));
    }
    out.extend(&text[place.end..]);
    Some(out)
}

/// The lines of the last block, if it has both its marks.
fn block(text: &[u8]) -> Option<Range<usize>> {
    let start = memmem::rfind(text, BEGIN.as_bytes())?;
    let end = start + memmem::find(&text[start..], END.as_bytes())?;
    Some(start..memchr::memchr(b'\n', &text[end..]).map_or(text.len(), |at| end + at + 1))
}

/// The pattern for exactly this path (gitignore(5)).
fn pattern(path: &str) -> String {
    let mut pattern = "/".to_owned();
    for c in path.chars() {
        match c {
            '\\' | '*' | '?' | '[' | ' ' => pattern.extend(['\\', c]),
            '\n' | '\r' => pattern.push('?'),
            _ => pattern.push(c),
        }
    }
    pattern
}

/// The way back of [`pattern`].
fn path(pattern: &str) -> String {
    let mut chars = pattern.chars().skip(1);
    std::iter::from_fn(|| chars.next().and_then(|c| if c == '\\' { chars.next() } else { Some(c) })).collect()
}
