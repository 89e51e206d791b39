//! Snapshots of texts that are too long for one.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

/// Compares the parts of a text with the snapshots in `tests/snapshots/NAME/`. `title` recognizes the first line of a part.
///
/// Parts with the same title share a snapshot; `outline` has their order, and what precedes them.
pub fn in_parts(name: &str, text: &str, mut title: impl FnMut(&str) -> Option<String>) {
    const OUTLINE: &str = "outline";
    let mut parts = BTreeMap::from([(OUTLINE.to_owned(), String::new())]);
    let mut current = OUTLINE.to_owned();
    for line in text.lines() {
        if let Some(title) = title(line) {
            parts.get_mut(OUTLINE).unwrap().extend([title.as_str(), "\n"]);
            current = title;
        }
        parts.entry(current.clone()).or_default().extend([line, "\n"]);
    }
    insta::with_settings!({
        snapshot_path => format!("../snapshots/{name}"), prepend_module_to_snapshot => false, omit_expression => true
    }, {
        for (title, part) in parts {
            insta::assert_snapshot!(title, part);
        }
    });
}

/// The text files below a folder, by their paths in it.
pub fn files_below(folder: &str) -> BTreeMap<String, String> {
    let read =
        |path: &Path| Some((path.strip_prefix(folder).ok()?.to_str()?.to_owned(), fs::read_to_string(path).ok()?));
    ignore::WalkBuilder::new(folder).hidden(false).build().filter_map(|entry| read(entry.unwrap().path())).collect()
}
