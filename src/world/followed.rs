use std::collections::BTreeMap;
use std::io;
use std::os::unix::fs::MetadataExt as _;
use std::process::Command;
use std::sync::{Mutex, MutexGuard, PoisonError};

use camino::{Utf8Path, Utf8PathBuf};

use super::{Disk, Entry, World, plain};

/// The disk, with a memory of what was read from it: so [`World::changed`] knows whether the result is out of date.
#[derive(Debug)]
pub struct Followed {
    /// What is below is not an input.
    except: Option<Utf8PathBuf>,
    seen: Mutex<BTreeMap<Utf8PathBuf, State>>,
}

/// What was there before something was read. Each later state is another one.
#[derive(Clone, Debug, PartialEq, Eq)]
enum State {
    Absent,
    /// Device, inode, size, time of the last change in seconds and nanoseconds.
    File([i128; 5]),
    /// The names in it.
    Folder(Vec<Entry>),
}

/// So many names of a folder are compared.
const NAMES: usize = 100_000;

impl State {
    fn of(path: &Utf8Path) -> Self {
        match path.as_std_path().metadata() {
            Err(_) => Self::Absent,
            Ok(meta) if meta.is_dir() => Self::Folder(Disk.entries(path, NAMES).unwrap_or_default()),
            Ok(meta) => Self::File([
                meta.dev().into(),
                meta.ino().into(),
                meta.size().into(),
                meta.ctime().into(),
                meta.ctime_nsec().into(),
            ]),
        }
    }
}

/// One spelling of a path, which the system accepts.
fn named(path: &Utf8Path) -> Utf8PathBuf {
    let path = plain(path);
    if path.as_str().is_empty() { ".".into() } else { path }
}

impl Followed {
    /// `except` is a folder of results, such as the output folder.
    pub fn new(except: Option<&Utf8Path>) -> Self {
        Self { except: except.map(plain), seen: Mutex::default() }
    }

    fn seen(&self) -> MutexGuard<'_, BTreeMap<Utf8PathBuf, State>> {
        self.seen.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Called before something is read: a change in between is then noticed.
    fn follow(&self, path: &Utf8Path) {
        let path = named(path);
        if !self.except.as_ref().is_some_and(|except| path.starts_with(except)) {
            self.seen().entry(path).or_insert_with_key(|path| State::of(path));
        }
    }

    /// Takes the present state of a file as the one that was read: for files that hacc itself wrote.
    pub fn accept(&self, path: &Utf8Path) {
        self.seen().entry(named(path)).and_modify(|state| *state = State::of(path));
    }

    /// All that was read, or looked for.
    pub fn paths(&self) -> Vec<Utf8PathBuf> {
        self.seen().keys().cloned().collect()
    }
}

impl World for Followed {
    fn changed(&self) -> Vec<Utf8PathBuf> {
        self.seen().iter().filter(|(path, state)| State::of(path) != **state).map(|(path, _)| path.clone()).collect()
    }

    fn read(&self, path: &Utf8Path) -> io::Result<Vec<u8>> {
        self.follow(path);
        Disk.read(path)
    }

    fn start(&self, path: &Utf8Path, most: usize) -> io::Result<Vec<u8>> {
        self.follow(path);
        Disk.start(path, most)
    }

    fn stdin(&self) -> io::Result<Vec<u8>> {
        Disk.stdin()
    }

    fn list(&self, dir: &Utf8Path) -> io::Result<Vec<Utf8PathBuf>> {
        self.follow(dir);
        let found = Disk.list(dir)?;
        for folder in found.iter().filter_map(|path| path.parent()) {
            self.follow(&dir.join(folder));
        }
        Ok(found)
    }

    fn entries(&self, dir: &Utf8Path, most: usize) -> io::Result<Vec<Entry>> {
        self.follow(dir);
        Disk.entries(dir, most)
    }

    fn real(&self, path: &Utf8Path) -> io::Result<Utf8PathBuf> {
        Disk.real(path)
    }

    fn now(&self) -> Option<u64> {
        Disk.now()
    }

    fn env(&self, name: &str) -> Option<String> {
        Disk.env(name)
    }

    fn random(&self, bytes: &mut [u8]) -> io::Result<()> {
        Disk.random(bytes)
    }

    fn mode(&self, path: &Utf8Path) -> io::Result<u32> {
        // A build writes into the topology's folder, of which only the mode is asked.
        if !path.is_dir() {
            self.follow(path);
        }
        Disk.mode(path)
    }

    fn output(&self, command: &str, dir: &Utf8Path) -> io::Result<std::process::Output> {
        Disk.output(command, dir)
    }

    fn git(&self, dir: &Utf8Path) -> io::Result<Command> {
        Disk.git(dir)
    }
}
