//! One file, replaced by rename.

use std::fs::File;
use std::io::{self, Write};

use camino::{Utf8Path, Utf8PathBuf};
use rustix::fs::{FlockOperation, Gid, Mode, OFlags, Uid};
use rustix::io::Errno;

use super::Writing;
use super::create::give_to_folder;
use super::folder::parent_of;
use super::folder::permissions;
use crate::world::{Disk, World};

/// Why a file was not replaced; it is unchanged.
#[derive(Debug)]
pub(super) enum Refused {
    /// Another program changed it since it was read.
    Changed,
    /// The system refused it.
    Failed(io::Error),
}

impl From<io::Error> for Refused {
    fn from(error: io::Error) -> Self {
        Self::Failed(error)
    }
}

/// Replaces the file by rename if it still holds `before` (`None`: if there is none); its permissions are never wider
/// than `mode`. A link is followed: the user put it there. A file that has the new text already is not changed.
///
/// The new text is written to a temporary file, which is locked meanwhile: two processes take turns, and the next one
/// removes the leftovers of a killed one.
pub(super) fn replace(path: &Utf8Path, before: Option<&[u8]>, text: &[u8], mode: u32) -> Result<(), Refused> {
    let writing = Writing::begin();
    let place = place(path)?;
    let temporary = format!("{place}.hacc-tmp");
    let mut file = lock_file(Utf8Path::new(&temporary))?;
    let done = fill_and_rename(&mut file, &temporary, &place, before, text, mode);
    // Renamed, it is the file itself.
    if matches!(done, Ok(true)) {
        writing.done(path);
    } else {
        let _ = std::fs::remove_file(&temporary);
    }
    done.map(|_| ())
}

/// Whether the file was renamed into place.
fn fill_and_rename(
    file: &mut File,
    temporary: &str,
    place: &Utf8Path,
    before: Option<&[u8]>,
    text: &[u8],
    mode: u32,
) -> Result<bool, Refused> {
    let now = match Disk.read(place) {
        Ok(bytes) => Some(bytes),
        Err(error) if error.kind() == io::ErrorKind::NotFound => None,
        Err(error) => return Err(error.into()),
    };
    if now.as_deref() != before {
        return if now.as_deref() == Some(text) { Ok(false) } else { Err(Refused::Changed) };
    }
    if now.is_some() {
        keep_owner(file, place)?;
    } else {
        give_to_folder(file, place);
    }
    fill(file, text, mode)?;
    std::fs::rename(temporary, place)?;
    // Otherwise a power cut could keep the output, and lose the new text. Some file systems cannot sync folders.
    let _ = File::open(parent_of(place)).and_then(|folder| folder.sync_all());
    Ok(true)
}

/// Gives the new file the owner and the group of the old one, as far as this user may.
fn keep_owner(file: &File, place: &Utf8Path) -> io::Result<()> {
    let (old, new) = (rustix::fs::stat(place.as_std_path())?, rustix::fs::fstat(file)?);
    if (old.st_uid, old.st_gid) != (new.st_uid, new.st_gid) {
        let (owner, group) = (Uid::from_raw(old.st_uid), Gid::from_raw(old.st_gid));
        let _ =
            rustix::fs::fchown(file, Some(owner), Some(group)).or_else(|_| rustix::fs::fchown(file, None, Some(group)));
    }
    Ok(())
}

/// Where the file itself is.
pub(super) fn place(path: &Utf8Path) -> io::Result<Utf8PathBuf> {
    match path.symlink_metadata() {
        Ok(meta) if meta.is_symlink() => path.canonicalize_utf8(),
        _ => Ok(path.to_owned()),
    }
}

/// Makes a new file of this path and locks it. Only its owner may read it. If the file exists, this waits while another
/// process has it locked. A leftover, or anything else with this name, is removed and never written to.
fn lock_file(path: &Utf8Path) -> io::Result<File> {
    const TRIES: usize = 1000;
    let open = OFlags::RDWR | OFlags::NOFOLLOW | OFlags::NONBLOCK | OFlags::CLOEXEC;
    for _ in 0..TRIES {
        let mode = Mode::from_raw_mode(0o600);
        let (file, made) = match rustix::fs::open(path.as_std_path(), open | OFlags::CREATE | OFlags::EXCL, mode) {
            Ok(file) => (file, true),
            Err(Errno::EXIST) => match rustix::fs::open(path.as_std_path(), open, Mode::empty()) {
                Ok(file) => (file, false),
                Err(Errno::NOENT) => continue,
                // A link cannot be locked.
                Err(Errno::LOOP) => {
                    rustix::fs::unlink(path.as_std_path())?;
                    continue;
                }
                Err(error) => return Err(error.into()),
            },
            Err(error) => return Err(error.into()),
        };
        match rustix::fs::flock(&file, FlockOperation::LockExclusive) {
            Err(Errno::INTR) => continue,
            Ok(()) | Err(Errno::NOTSUP | Errno::NOLCK | Errno::NOSYS | Errno::INVAL) => {}
            Err(error) => return Err(error.into()),
        }
        // The process that had the lock before may have renamed or removed the file.
        let mine = rustix::fs::fstat(&file)?;
        match rustix::fs::lstat(path.as_std_path()) {
            Ok(there) if (there.st_dev, there.st_ino) != (mine.st_dev, mine.st_ino) => {}
            Ok(_) if made => return Ok(File::from(file)),
            Ok(_) => rustix::fs::unlink(path.as_std_path())?,
            Err(Errno::NOENT) => {}
            Err(error) => return Err(error.into()),
        }
    }
    Err(io::ErrorKind::ResourceBusy.into())
}

fn fill(file: &mut File, text: &[u8], mode: u32) -> io::Result<()> {
    rustix::fs::fchmod(&*file, permissions(mode & 0o600))?;
    file.set_len(0)?;
    file.write_all(text)?;
    rustix::fs::fchmod(&*file, permissions(mode))?;
    // Rare and small. If a power cut lost a secret that the output already has, logins to the cluster would be
    // impossible.
    file.sync_all()
}
