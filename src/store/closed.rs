//! What only its owner may open, although the modes of the files would allow more.

use std::collections::BTreeSet;
use std::io;

use super::folder::{Folder, Writer};
use crate::emit::{Tree, top};

/// The folders of hosts in which a `private` file has to be readable by the user of a container, and a private manifest. A copy with
/// `rsync -a` keeps their modes.
pub(super) fn names<'a>(tree: &Tree, private: &'a [String]) -> BTreeSet<&'a str> {
    let open = private.iter().filter(|path| tree.get(path.as_ref()).is_none_or(|file| file.mode & 0o004 != 0));
    open.map(|path| top(path)).collect()
}

/// Closes a name to the group too, because all users can be in one. Nothing opens it again: files of earlier builds can stay there.
pub(super) fn close(root: &Folder, writer: Writer<'_>, name: &str) -> io::Result<()> {
    let open = root.look(name)?.filter(|look| (look.is_folder() || look.is_file()) && look.mode & 0o077 != 0);
    open.map_or(Ok(()), |look| writer.chmod(root, name, look.mode & !0o077))
}
