//! The only access to input files, the environment, git, the date and randomness.

mod disk;
mod entry;
mod followed;
mod git;
mod memory;
mod overlay;
mod path;
mod piped;
mod revision;
mod why;

pub use disk::Disk;
pub(crate) use disk::{LIMIT, read_regular};
pub use entry::{Entry, EntryKind};
pub use followed::Followed;
pub use git::{git_added, git_files, git_takes};
pub use memory::Memory;
pub use overlay::Overlay;
pub use path::{from_to, plain};
pub use piped::Piped;
pub use revision::Revision;
pub use why::why;

use std::io;
use std::process::Command;

use camino::{Utf8Path, Utf8PathBuf};

use crate::source::Rendered;

/// Everything that the phases can read from outside. Tests use one in memory.
pub trait World: Sync {
    /// The bytes of a file; relative paths start at the working folder.
    ///
    /// # Errors
    /// Errors of the system; [`io::ErrorKind::NotFound`] if there is no such file.
    fn read(&self, path: &Utf8Path) -> io::Result<Vec<u8>>;

    /// All of standard input.
    ///
    /// # Errors
    /// Errors of the system; [`io::ErrorKind::Unsupported`] in worlds without one.
    fn stdin(&self) -> io::Result<Vec<u8>> {
        Err(io::ErrorKind::Unsupported.into())
    }

    /// The names of all files below a folder, relative to it, sorted. Links count as files, also those to folders.
    ///
    /// # Errors
    /// Errors of the system.
    fn list(&self, dir: &Utf8Path) -> io::Result<Vec<Utf8PathBuf>>;

    /// The names in a folder itself, at most so many, sorted.
    ///
    /// # Errors
    /// Errors of the system.
    fn entries(&self, dir: &Utf8Path, most: usize) -> io::Result<Vec<Entry>> {
        let mut found = entry::first_names(self.list(dir)?);
        found.truncate(most);
        Ok(found)
    }

    /// The first bytes of a file, at most so many.
    ///
    /// # Errors
    /// Those of [`World::read`].
    fn start(&self, path: &Utf8Path, most: usize) -> io::Result<Vec<u8>> {
        let mut bytes = self.read(path)?;
        bytes.truncate(most);
        Ok(bytes)
    }

    /// The path after following all links.
    ///
    /// # Errors
    /// Errors of the system.
    fn real(&self, path: &Utf8Path) -> io::Result<Utf8PathBuf> {
        Ok(plain(path))
    }

    /// An environment variable, if it is set and valid Unicode.
    fn env(&self, name: &str) -> Option<String>;

    /// Asks at the terminal for a line that is not echoed; `None` without a terminal.
    fn ask_hidden(&self, _question: &str) -> Option<String> {
        None
    }

    /// Seconds since 1970; `None` in worlds without a clock. Only warnings may depend on it, and the date of issued certificates, which
    /// the secret store keeps.
    fn now(&self) -> Option<u64> {
        None
    }

    /// Fills `bytes` with randomness fit for secrets.
    ///
    /// # Errors
    /// If the system has none.
    fn random(&self, bytes: &mut [u8]) -> io::Result<()>;

    /// The permission bits of a file; 0o600 in worlds that have none.
    ///
    /// # Errors
    /// Errors of the system; [`io::ErrorKind::NotFound`] if there is no such file.
    fn mode(&self, _path: &Utf8Path) -> io::Result<u32> {
        Ok(0o600)
    }

    /// The name of a file's text in messages. Only a present file has its plain path: tools that edit or mark a place
    /// of another text must not change that file.
    fn name(&self, path: &Utf8Path) -> Utf8PathBuf {
        path.to_owned()
    }

    /// Whether the topologies here are old ones, which an earlier release may have built. Values that this release
    /// refuses, but the earlier one accepted, are not errors then.
    fn is_past(&self) -> bool {
        false
    }

    /// Whether the topology here was built with the defaults of hacc 0.2.0 or earlier, which its cluster still has.
    fn has_earlier_defaults(&self) -> bool {
        false
    }

    /// The files of the playbook that the command line names.
    fn rendered(&self) -> Option<&Rendered> {
        None
    }

    /// What changed since it was read here; empty in worlds that do not remember what was read.
    fn changed(&self) -> Vec<Utf8PathBuf> {
        Vec::new()
    }

    /// Runs a shell command of the user in a folder. Its messages and questions go to the terminal.
    ///
    /// # Errors
    /// Errors of the system; [`io::ErrorKind::Unsupported`] in worlds that run nothing, such as an earlier commit.
    fn output(&self, _command: &str, _dir: &Utf8Path) -> io::Result<std::process::Output> {
        Err(io::ErrorKind::Unsupported.into())
    }

    /// git, ready to run in a folder with a subcommand. It never prompts, changes nothing and fetches nothing.
    ///
    /// # Errors
    /// [`io::ErrorKind::Unsupported`] in worlds without one.
    fn git(&self, _dir: &Utf8Path) -> io::Result<Command> {
        Err(io::ErrorKind::Unsupported.into())
    }
}
