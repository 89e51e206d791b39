//! Sets of files, with their contents stored once by digest.

use std::collections::BTreeMap;
use std::io;

use camino::Utf8Path;
use sha2::{Digest as _, Sha256};

use crate::diagnostic::Diagnostic;
use crate::digest::hex;
use crate::emit::check_path;
use crate::store::MANIFEST;
use crate::world::{World, why};

/// A file without its content.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct File {
    /// Permission bits.
    pub mode: u32,
    /// SHA-256, in hexadecimal. It may be that of a secret, so it is never shown.
    pub digest: String,
}

/// Contents by their digests.
#[derive(Default)]
pub struct Objects(BTreeMap<String, Vec<u8>>);

impl Objects {
    pub fn add(&mut self, mode: u32, bytes: Vec<u8>) -> File {
        let digest = hex(&Sha256::digest(&bytes));
        self.0.insert(digest.clone(), bytes);
        File { mode, digest }
    }

    pub fn get(&self, file: &File) -> Option<&[u8]> {
        self.0.get(&file.digest).map(Vec::as_slice)
    }
}

/// The files of an output folder, by their paths there: `manifest.json` and `HOST/…`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Snapshot(pub BTreeMap<String, File>);

impl Snapshot {
    /// The manifest of an output folder, and the folders of these hosts as they are.
    pub fn read<'a>(
        world: &dyn World,
        folder: &Utf8Path,
        hosts: impl Iterator<Item = &'a str>,
        objects: &mut Objects,
    ) -> Result<Self, Vec<Diagnostic>> {
        let unreadable = |path: &Utf8Path, error: io::Error| {
            let message = format!("`{path}` cannot be read: {}", why(&error));
            vec![Diagnostic::new("out-unreadable", message).help("run hacc as a user that can read the whole folder")]
        };
        let mut paths = vec![MANIFEST.to_owned()];
        for host in hosts {
            for entry in ignore::WalkBuilder::new(folder.join(host)).standard_filters(false).build().flatten() {
                let path = entry.path().strip_prefix(folder).ok().and_then(Utf8Path::from_path);
                paths.extend(
                    path.filter(|path| entry.path().is_file() && check_path(path).is_ok()).map(ToString::to_string),
                );
            }
        }
        let mut files = BTreeMap::new();
        for path in paths {
            let whole = folder.join(&path);
            // A folder for `build=` can have files that are larger than any text that hacc reads.
            let read = world.mode(&whole).and_then(|mode| Ok(objects.add(mode & 0o777, std::fs::read(&whole)?)));
            files.insert(path, read.map_err(|error| unreadable(&whole, error))?);
        }
        Ok(Self(files))
    }

    /// The files of a host, by their paths in its folder.
    pub fn of<'a>(&'a self, host: &str) -> impl Iterator<Item = (&'a str, &'a File)> + use<'a> {
        let prefix = format!("{host}/");
        self.0.range(prefix.clone()..).map_while(move |(path, file)| Some((path.strip_prefix(&prefix)?, file)))
    }

    pub fn get(&self, host: &str, path: &str) -> Option<&File> {
        self.0.get(&format!("{host}/{path}"))
    }

    /// The part that a host stores: its own files and the manifest.
    pub fn stored_on<'a>(&'a self, host: &str) -> impl Iterator<Item = (&'a str, &'a File)> + use<'a> {
        self.of(host).chain(self.0.get(MANIFEST).map(|file| (STORED_MANIFEST, file)))
    }

    /// The text of that part, a line for each file.
    pub fn listing(&self, host: &str) -> String {
        self.stored_on(host)
            .flat_map(|(path, file)| [format!("{:o} {} {path}", file.mode, file.digest), "\n".to_owned()])
            .collect()
    }

    /// Adds a line of a host's listing. `None`: it is damaged, or its path leaves the folder.
    pub fn add_line(&mut self, host: &str, line: &str) -> Option<()> {
        let mut words = line.splitn(3, ' ');
        let mode = u32::from_str_radix(words.next()?, 8).ok().filter(|mode| *mode <= 0o777)?;
        let digest = words.next().filter(|word| word.len() == 64 && word.bytes().all(|b| b.is_ascii_hexdigit()))?;
        let path = match words.next()? {
            STORED_MANIFEST => MANIFEST.to_owned(),
            path => Some(format!("{host}/{path}")).filter(|path| check_path(path.as_str().into()).is_ok())?,
        };
        self.0.insert(path, File { mode, digest: digest.to_owned() });
        Some(())
    }

    /// Moves the files of a host to another name.
    pub fn rename(&mut self, old: &str, new: &str) {
        for (path, file) in self.clone().of(old) {
            self.0.remove(&format!("{old}/{path}"));
            self.0.insert(format!("{new}/{path}"), file.clone());
        }
    }
}

/// The manifest in a listing, whose paths begin in the folder of the host.
const STORED_MANIFEST: &str = "../manifest.json";
