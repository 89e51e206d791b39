//! `${secret:NAME}` in the files that a topology copies and in its templates, where hacc leaves it as it is.

use std::collections::BTreeSet;

use camino::Utf8Path;
use memchr::memmem;

use crate::emit::{UserFiles, private_files};
use crate::source::Span;
use crate::system::{FileReference, System};
use crate::world::{World, plain};

const OPENING: &[u8] = b"${secret:";

/// How a line with a comment begins, in the usual formats and in Jinja.
const COMMENTS: [&[u8]; 6] = [b"#", b"//", b";", b"%", b"-- ", b"{#"];

/// All references, one for each line. A build reports the files that cannot be read.
pub(super) fn in_files(system: &System, copied: &UserFiles, world: &dyn World, base: &Utf8Path) -> Vec<FileReference> {
    let declared: BTreeSet<&[u8]> = system.secrets.values().map(|secret| secret.name.value.as_bytes()).collect();
    let (mut found, mut seen) = (Vec::new(), BTreeSet::new());
    let mut scan = |named: Span, path: &Utf8Path, body: &[u8]| {
        if memmem::find(body, OPENING).is_none() || !seen.insert((named, plain(path))) {
            return;
        }
        for (line, text) in (1..).zip(body.split(|byte| *byte == b'\n')) {
            let names: Vec<&[u8]> = names(text).collect();
            if !names.is_empty() && !COMMENTS.iter().any(|mark| text.trim_ascii_start().starts_with(mark)) {
                let is_declared = names.iter().any(|name| declared.contains(name));
                found.push(FileReference { named, path: plain(path).into_string(), line, is_declared });
            }
        }
    };
    for (named, path, body) in copied.all(system) {
        scan(named, &path, body);
    }
    for path in private_files(system) {
        scan(path.span, Utf8Path::new(&path.value), &world.read(&base.join(&path.value)).unwrap_or_default());
    }
    if let Some(folder) = &system.templates {
        let mut names = world.list(&base.join(&folder.value)).unwrap_or_default();
        names.sort();
        for name in names.iter().filter(|name| name.extension() == Some("j2")) {
            let path = Utf8Path::new(&folder.value).join(name);
            scan(folder.span, &path, &world.read(&base.join(&path)).unwrap_or_default());
        }
    }
    found
}

/// The names in the references of a line.
fn names(line: &[u8]) -> impl Iterator<Item = &[u8]> {
    memmem::find_iter(line, OPENING).map(move |at| {
        let rest = &line[at + OPENING.len()..];
        rest.split(|byte| matches!(byte, b'}' | b'$')).next().unwrap_or_default()
    })
}
