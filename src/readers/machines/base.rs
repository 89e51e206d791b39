//! What the path of a file says about its machine: `lb1` for `lb1/etc/haproxy/haproxy.cfg`.

use camino::Utf8Path;

use crate::readers::{ADAPTERS, Adapter, among};

/// Whether a program reads the files in a folder of this name together with its main one.
pub(in crate::readers) fn is_include_folder(name: &str) -> bool {
    name == "conf.d" || ADAPTERS.iter().any(|of| among(of.include_folders, name))
}

/// Whether a folder has files for the machines beside it.
pub(in crate::readers) fn is_common(base: &Utf8Path) -> bool {
    matches!(base.file_name(), Some("all" | "common" | "shared"))
}

/// Whether a folder is for the files of one program: the machine's own folder is above it.
fn is_inner(name: &str) -> bool {
    among("cfg conf config configs files templates", name)
        || is_include_folder(name)
        || Adapter::named(name, |of| of.folders).is_some()
}

/// Whether a word in the name of a file says nothing about its machine.
fn is_plain(word: &str) -> bool {
    among("cfg conf config hcl json server txt", word) || Adapter::named(word, |of| of.file_words).is_some()
}

/// The folder above a tree like that of a machine: `lb1` for `lb1/usr/local/etc/haproxy`.
pub(super) fn tree(parent: &Utf8Path) -> Option<&Utf8Path> {
    // Below `/etc`, there can also be folders for several machines.
    let of_program = |etc: &&Utf8Path| {
        let next = parent.strip_prefix(etc).ok().and_then(|rest| rest.components().next());
        next.is_none_or(|next| is_inner(next.as_str()))
    };
    let etc = parent.ancestors().find(|path| path.file_name() == Some("etc")).filter(of_program);
    let is_state = |path: &&Utf8Path| {
        path.parent().is_some_and(|lib| lib.ends_with("var/lib"))
            && ADAPTERS.iter().filter_map(|of| of.state_folder).any(|name| path.ends_with(name))
    };
    let lib = parent.ancestors().find(is_state);
    let above = etc.and_then(Utf8Path::parent).or_else(|| lib?.ancestors().nth(3))?;
    Some(if above.ends_with("usr/local") { above.ancestors().nth(2)? } else { above })
}

/// The folder of the machine that has files in this one.
pub(in crate::readers) fn base(parent: &Utf8Path) -> &Utf8Path {
    tree(parent).unwrap_or_else(|| above(parent))
}

/// The folder above those for one program.
fn above(parent: &Utf8Path) -> &Utf8Path {
    let inner = |path: &&Utf8Path| path.file_name().is_some_and(is_inner);
    parent.ancestors().find(|path| !inner(path)).unwrap_or(parent)
}

/// What the name of a file says besides its program.
pub(in crate::readers) fn word(path: &Utf8Path) -> String {
    let name = path.file_name().unwrap_or("").to_lowercase();
    let parts = name.split(['.', '-', '_', ' ']).filter(|part| !part.is_empty() && !is_plain(part));
    parts.collect::<Vec<_>>().join("-")
}
