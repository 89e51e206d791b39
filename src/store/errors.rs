//! The errors of the store: what failed, where, the consequences, and what to do.

use std::io;

use camino::Utf8Path;
use rustix::io::Errno;

use super::commit::Failure;
use super::folder::parent_of;
use super::reconcile::Problem;
use super::{MANIFEST, Out};
use crate::diagnostic::Diagnostic;
use crate::world::why;

/// How many paths a message names; the rest are counted.
const SHOWN: usize = 10;

/// Whether the disk is full, or the quota of this user.
fn is_full(error: &io::Error) -> bool {
    matches!(error.kind(), io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded)
}

/// The help for a cause outside of hacc.
fn remedy(option: &str, error: &io::Error) -> Option<String> {
    let way = match Errno::from_io_error(error) {
        _ if is_full(error) => "make room there, or build into a folder on another disk",
        Some(Errno::ROFS) => "mount it writable, or build into another folder",
        Some(Errno::ACCESS | Errno::PERM) => "build as the owner of the folder, or into another folder",
        _ => return None,
    };
    Some(format!("{way} with `{option}`"))
}

pub(super) fn cannot_open(Out { path: out, option }: Out<'_>, error: &io::Error) -> Diagnostic {
    let kind = out.symlink_metadata().map(|meta| meta.file_type());
    let link = kind.as_ref().is_ok_and(std::fs::FileType::is_symlink);
    let message = match error.kind() {
        io::ErrorKind::NotFound if link => {
            format!("the output folder `{out}` is a symbolic link, but its target does not exist")
        }
        io::ErrorKind::NotADirectory if link => {
            format!("the output folder `{out}` is a symbolic link, but its target is not a folder")
        }
        io::ErrorKind::NotADirectory if kind.is_ok() => format!("the output folder `{out}` is a file"),
        _ => format!("the output folder `{out}` cannot be opened: {}", why(error)),
    };
    Diagnostic::new("out-unusable", message).note("nothing was written").help(
        remedy(option, error)
            .unwrap_or_else(|| format!("name another folder with `{option}`, or move away what is there")),
    )
}

pub(super) fn cannot_make(Out { path: out, option }: Out<'_>, error: &io::Error) -> Diagnostic {
    let parent = parent_of(out);
    let absent = error.kind() == io::ErrorKind::NotFound && parent.symlink_metadata().is_err();
    let message = if absent {
        format!("the output folder `{out}` cannot be created: `{parent}` does not exist")
    } else {
        format!("the output folder `{out}` cannot be created in `{parent}`: {}", why(error))
    };
    let help = if absent {
        format!(
            "check the path, or create it first (`mkdir -p {parent}`): hacc creates only the last folder of `{option}`"
        )
    } else {
        remedy(option, error).unwrap_or_else(|| format!("name another folder with `{option}`"))
    };
    Diagnostic::new("out-unusable", message).note("nothing was written").help(help)
}

pub(super) fn busy(Out { path: out, option }: Out<'_>) -> Diagnostic {
    Diagnostic::new("out-busy", format!("another build is writing to `{out}`"))
        .note("two builds at once would mix their files, so this one wrote nothing")
        .help(format!("wait until it is done, or build into another folder with `{option}`"))
}

pub(super) fn manifest_unread(Out { path, option }: Out<'_>, error: &io::Error) -> Diagnostic {
    let path = path.join(MANIFEST);
    Diagnostic::new("out-manifest", format!("`{path}` cannot be read: {}", why(error)))
        .note("hacc needs this file to tell its own files from yours; nothing was written")
        .help(
            remedy(option, error)
                .unwrap_or_else(|| format!("move it away, or build into another folder with `{option}`")),
        )
}

pub(super) fn manifest_version(Out { path, option }: Out<'_>, version: u32) -> Diagnostic {
    let path = path.join(MANIFEST);
    Diagnostic::new("out-manifest", format!("`{path}` has format {version}, which this hacc does not support"))
        .note("another version of hacc wrote it; nothing was written")
        .help(format!("build with that version, or into another folder with `{option}`"))
}

pub(super) fn manifest_broken(Out { path, option }: Out<'_>, why: &str) -> Diagnostic {
    let path = path.join(MANIFEST);
    Diagnostic::new("out-manifest", format!("`{path}` is not a manifest of hacc: {why}"))
        .note("hacc needs this file to tell its own files from yours; nothing was written")
        .help(format!(
            "restore it if it was edited; if another program wrote it, build into another folder with `{option}`. If you \
             remove it, hacc recognises only files that are exactly as planned"
        ))
}

pub(super) fn other_topology(Out { path: out, option }: Out<'_>, theirs: &str, ours: &str) -> Diagnostic {
    Diagnostic::new("out-other-topology", format!("`{out}` holds the topology `{theirs}`, not `{ours}`"))
        .note("a folder holds one topology: a build would remove the files of the other, so nothing was written")
        .help(format!("build into another folder with `{option}`; if `{theirs}` was renamed, remove `{out}` first"))
}

pub(super) fn no_key() -> Diagnostic {
    Diagnostic::new("no-fingerprint-key", "files with secrets cannot be written without a fingerprint key")
        .note("nothing was written")
        .help("this is a defect of hacc: please report it")
}

pub(super) fn in_the_way(Out { path: out, option }: Out<'_>, problems: Vec<Problem>) -> Vec<Diagnostic> {
    let mut foreign = Vec::new();
    let mut folders = Vec::new();
    let mut links = Vec::new();
    let mut found = Vec::new();
    for problem in problems {
        match problem {
            Problem::Untracked(path) => foreign.push(path),
            Problem::Folder(path) => folders.push(path),
            Problem::NoFolder(path) => links.push(path),
            Problem::Io(path, error) => found.push(
                Diagnostic::new("out-unreadable", format!("`{}` cannot be read: {}", out.join(path), why(&error)))
                    .note("nothing was written")
                    .help(
                        remedy(option, &error).unwrap_or_else(|| format!("build into another folder with `{option}`")),
                    ),
            ),
        }
    }
    let groups = [
        (
            foreign,
            "hacc would have to overwrite",
            "hacc did not create these files and does not overwrite them; nothing was written",
            "move or remove them",
        ),
        (
            folders,
            "hacc would have to replace a folder by a file:",
            "the folder may hold files that hacc did not write; nothing was written",
            "move the folder away",
        ),
        (
            links,
            "hacc would have to replace a link or a file by a folder:",
            "hacc never follows links inside the output folder: they could lead anywhere. Nothing was written",
            "remove it",
        ),
    ];
    for (mut paths, message, note, help) in groups {
        paths.sort_unstable();
        paths.dedup();
        if !paths.is_empty() {
            let message = format!("{message} {}", list(out, &paths));
            let help = format!("{help}, or build into another folder with `{option}`");
            found.push(Diagnostic::new("out-in-the-way", message).note(note).help(help));
        }
    }
    found
}

pub(super) fn failed(Out { path: out, option }: Out<'_>, failure: &Failure) -> Diagnostic {
    let path = out.join(&failure.path);
    let path = path.as_str().trim_end_matches('/');
    let note = if failure.undone {
        "the output folder is as it was before this build"
    } else {
        "some files may be new and others old, but none is incomplete; build again to finish"
    };
    let help = remedy(option, &failure.error).unwrap_or_else(|| "remove the cause and build again".to_owned());
    let message = format!("`{path}` cannot be written: {}", why(&failure.error));
    Diagnostic::new("out-unwritable", message).note(note).help(help)
}

fn list(out: &Utf8Path, paths: &[String]) -> String {
    let shown: Vec<String> = paths.iter().take(SHOWN).map(|path| format!("`{}`", out.join(path))).collect();
    let more = paths.len().saturating_sub(SHOWN);
    if more == 0 { shown.join(", ") } else { format!("{} and {more} more", shown.join(", ")) }
}

pub(super) fn half_built(out: &Utf8Path) -> Diagnostic {
    Diagnostic::new("out-half-built", format!("the last build into `{out}` did not finish"))
        .note("some of its files are new and others old, so hacc cannot compare with it; nothing was changed")
        .help("build again: that repairs the folder")
}

pub(super) fn not_built(out: &Utf8Path) -> Diagnostic {
    let message = match out.symlink_metadata() {
        Ok(_) => format!("`{out}` is not an output folder of hacc: it has no manifest.json"),
        Err(_) => format!("there is no `{out}`"),
    };
    Diagnostic::new("out-not-built", message)
        .note("hacc compares with the topology from which this folder was built")
        .help("build first, or name another topology or the folder that `hacc build -o` wrote")
}

pub(super) fn topology_not_recorded(out: &Utf8Path, generator: &str) -> Diagnostic {
    let release = generator.split('+').next().unwrap_or(generator);
    Diagnostic::new("out-not-built", format!("`{out}` does not record the topology from which it was built"))
        .note(format!("it was written by {release}, which did not record that; nothing was changed"))
        .help("build once with this hacc (`--dry-run` first shows what it would change), then compare")
}

/// A file of the user, or one beside the topology, cannot be written. `note` describes the present state, and `help`
/// what to do unless the disk is full.
pub(super) fn unwritable(path: &Utf8Path, error: &io::Error, note: &str, help: &str) -> Diagnostic {
    let help = if is_full(error) { "make room there, then run the command again" } else { help };
    Diagnostic::new("unwritable", format!("`{path}` cannot be written: {}", why(error)))
        .note(note.to_owned())
        .help(help.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_full_disk_is_called_that_for_every_file_and_its_help_makes_room() {
        let kinds = [(Errno::NOSPC, "the disk is full"), (Errno::DQUOT, "the disk quota is used up")];
        for (errno, says) in kinds {
            let (out, error) = (Utf8Path::new("out"), || io::Error::from(errno));
            let failure = Failure { path: "vm/a".to_owned(), error: error(), undone: true };
            let found = [
                cannot_make(out.into(), &error()),
                cannot_open(out.into(), &error()),
                failed(out.into(), &failure),
                unwritable(out, &error(), "it is as it was", "make it writable"),
            ];
            for diagnostic in found {
                assert!(diagnostic.message.contains(says), "{diagnostic:?}");
                assert!(diagnostic.help.as_deref().is_some_and(|help| help.starts_with("make room")), "{diagnostic:?}");
            }
        }
    }
}
