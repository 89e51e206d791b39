use std::fs::File;
use std::io::{self, Read};
use std::os::unix::fs::MetadataExt as _;
use std::process::Command;

use camino::{Utf8Path, Utf8PathBuf};
use rustix::fs::{FileType, Mode, OFlags};

use super::{Entry, EntryKind, World};
use crate::source::limits;

/// The largest file that is read: 256 MiB.
pub const LIMIT: u64 = 256 << 20;

/// The machine hacc runs on.
#[derive(Clone, Copy, Debug, Default)]
pub struct Disk;

impl World for Disk {
    fn read(&self, path: &Utf8Path) -> io::Result<Vec<u8>> {
        read_regular(open(path)?, LIMIT)
    }

    fn start(&self, path: &Utf8Path, most: usize) -> io::Result<Vec<u8>> {
        let file = open(path)?;
        let size = usize::try_from(regular_size(&file)?).unwrap_or(most);
        // One byte more finds the end without a larger buffer.
        let mut bytes = Vec::with_capacity(size.min(most) + 1);
        file.take(most as u64).read_to_end(&mut bytes)?;
        Ok(bytes)
    }

    fn entries(&self, dir: &Utf8Path, most: usize) -> io::Result<Vec<Entry>> {
        let mut found = Vec::new();
        for entry in dir.as_std_path().read_dir()?.take(most) {
            let entry = entry?;
            let name = entry.file_name();
            let kind = match entry.file_type() {
                _ if name.to_str().is_none() => EntryKind::Other("its name is not Unicode"),
                Ok(kind) if kind.is_dir() => EntryKind::Folder,
                Ok(kind) if kind.is_file() => EntryKind::File,
                Ok(kind) if kind.is_symlink() => EntryKind::Link,
                _ => EntryKind::Other("it is not a regular file"),
            };
            found.push(Entry { name: name.to_string_lossy().into_owned(), kind });
        }
        found.sort();
        Ok(found)
    }

    fn ask_hidden(&self, question: &str) -> Option<String> {
        // On a line of its own, which the progress line cannot overwrite.
        rpassword::prompt_password(format!("{question}\n")).ok()
    }

    fn real(&self, path: &Utf8Path) -> io::Result<Utf8PathBuf> {
        path.canonicalize_utf8()
    }

    fn stdin(&self) -> io::Result<Vec<u8>> {
        const MOST: u64 = limits::TEXT as u64;
        let mut bytes = Vec::new();
        // Endless input is not a topology either.
        io::stdin().lock().take(MOST + 1).read_to_end(&mut bytes)?;
        if bytes.len() as u64 > MOST { Err(too_large(MOST)) } else { Ok(bytes) }
    }

    fn list(&self, dir: &Utf8Path) -> io::Result<Vec<Utf8PathBuf>> {
        let mut found = Vec::new();
        let mut open = vec![Utf8PathBuf::new()];
        while let Some(below) = open.pop() {
            for entry in dir.join(&below).read_dir_utf8()? {
                let entry = entry?;
                let path = below.join(entry.file_name());
                let kind = entry.file_type()?;
                if kind.is_dir() {
                    open.push(path);
                } else {
                    found.push(path);
                }
            }
        }
        found.sort();
        Ok(found)
    }

    fn now(&self) -> Option<u64> {
        std::time::UNIX_EPOCH.elapsed().ok().map(|time| time.as_secs())
    }

    fn env(&self, name: &str) -> Option<String> {
        // std::env::var does not accept such names on every system.
        if name.is_empty() || name.contains(['=', '\0']) { None } else { std::env::var(name).ok() }
    }

    fn random(&self, bytes: &mut [u8]) -> io::Result<()> {
        getrandom::fill(bytes).map_err(io::Error::other)
    }

    fn mode(&self, path: &Utf8Path) -> io::Result<u32> {
        Ok(path.metadata()?.mode() & 0o7777)
    }

    fn output(&self, command: &str, dir: &Utf8Path) -> io::Result<std::process::Output> {
        Command::new("sh")
            .args(["-c", command])
            .current_dir(Utf8Path::new(".").join(dir))
            .stderr(std::process::Stdio::inherit())
            .output()
    }

    fn git(&self, dir: &Utf8Path) -> io::Result<Command> {
        let mut git = Command::new("git");
        git.args(["--no-pager", "-c", "core.warnAmbiguousRefs=true", "-C", dir.as_str()]);
        // git sets these for its hooks, for the repository of the hook. With only GIT_DIR, every folder would be the
        // top of a work tree.
        for name in ["GIT_DIR", "GIT_WORK_TREE", "GIT_COMMON_DIR", "GIT_INDEX_FILE", "GIT_PREFIX", "GIT_NAMESPACE"] {
            git.env_remove(name);
        }
        git.envs([
            ("GIT_OPTIONAL_LOCKS", "0"),
            ("GIT_TERMINAL_PROMPT", "0"),
            ("GIT_NO_LAZY_FETCH", "1"),
            // git before 2.45 does not support the variable above.
            ("GIT_ALLOW_PROTOCOL", "none"),
            // hacc reads its messages.
            ("LC_ALL", "C"),
        ]);
        Ok(git)
    }
}

fn open(path: &Utf8Path) -> io::Result<File> {
    // Non-blocking: opening a FIFO would wait for a writer.
    let flags = OFlags::RDONLY | OFlags::NONBLOCK | OFlags::CLOEXEC | OFlags::NOCTTY;
    Ok(File::from(rustix::fs::open(path.as_std_path(), flags, Mode::empty())?))
}

/// Reads an open file to its end if it is a regular one of at most `limit` bytes.
///
/// # Errors
/// If it is something else or larger, or if reading fails.
pub(crate) fn read_regular(file: File, limit: u64) -> io::Result<Vec<u8>> {
    let size = regular_size(&file)?;
    if size > limit {
        return Err(too_large(limit));
    }
    let mut bytes = Vec::with_capacity(usize::try_from(size).unwrap_or(0) + 1);
    // A file of /proc reports a size of 0, and may be endless.
    file.take(limit + 1).read_to_end(&mut bytes)?;
    if bytes.len() as u64 > limit { Err(too_large(limit)) } else { Ok(bytes) }
}

/// The size of an open file that is a regular one.
fn regular_size(file: &File) -> io::Result<u64> {
    let stat = rustix::fs::fstat(file)?;
    match FileType::from_raw_mode(stat.st_mode) {
        FileType::RegularFile => Ok(u64::try_from(stat.st_size).unwrap_or(0)),
        FileType::Directory => Err(io::Error::new(io::ErrorKind::IsADirectory, "it is a folder, not a file")),
        _ => Err(io::Error::new(io::ErrorKind::InvalidInput, "it is not a regular file")),
    }
}

pub(super) fn too_large(limit: u64) -> io::Error {
    let message = format!("it is larger than {} MiB, the most that is read", limit >> 20);
    io::Error::new(io::ErrorKind::FileTooLarge, message)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn folder() -> (tempfile::TempDir, Utf8PathBuf) {
        let dir = tempfile::tempdir().unwrap();
        let path = Utf8PathBuf::from_path_buf(dir.path().to_owned()).unwrap();
        (dir, path)
    }

    #[test]
    fn what_is_no_regular_file_is_refused_without_waiting() {
        let (_guard, dir) = folder();
        let fifo = dir.join("fifo");
        rustix::fs::mknodat(rustix::fs::CWD, fifo.as_std_path(), FileType::Fifo, Mode::RWXU, 0).unwrap();
        assert_eq!(Disk.read(&fifo).unwrap_err().kind(), io::ErrorKind::InvalidInput);
        assert_eq!(Disk.read(&dir).unwrap_err().kind(), io::ErrorKind::IsADirectory);
        assert_eq!(Disk.read("/dev/zero".into()).unwrap_err().kind(), io::ErrorKind::InvalidInput);
        assert_eq!(Disk.read(&dir.join("none")).unwrap_err().kind(), io::ErrorKind::NotFound);
    }

    #[test]
    fn a_file_beyond_the_limit_is_refused_before_it_is_read() {
        let (_guard, dir) = folder();
        let path = dir.join("sparse");
        File::create(&path).unwrap().set_len(LIMIT + 1).unwrap();
        assert_eq!(Disk.read(&path).unwrap_err().kind(), io::ErrorKind::FileTooLarge);
        assert_eq!(read_regular(File::open(&path).unwrap(), LIMIT + 1).unwrap().len() as u64, LIMIT + 1);
    }

    #[test]
    fn files_are_listed_sorted_and_links_to_folders_are_not_entered() {
        let (_guard, dir) = folder();
        std::fs::create_dir_all(dir.join("b/c")).unwrap();
        for path in ["b/c/1", "a", "b/0"] {
            std::fs::write(dir.join(path), path).unwrap();
        }
        std::os::unix::fs::symlink(&dir, dir.join("b/loop")).unwrap();
        assert_eq!(Disk.list(&dir).unwrap(), ["a", "b/0", "b/c/1", "b/loop"]);
        assert_eq!(Disk.list(&dir.join("none")).unwrap_err().kind(), io::ErrorKind::NotFound);
    }

    #[test]
    fn a_name_that_no_variable_can_have_is_not_set() {
        assert_eq!(Disk.env(""), None);
        assert_eq!(Disk.env("A=B"), None);
        assert_eq!(Disk.env("A\0B"), None);
        assert!(Disk.env("PATH").is_some());
    }
}
