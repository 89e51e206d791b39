//! The folder of a backup. `docs/operating/backups.md` has its format.

use std::collections::BTreeMap;
use std::fs::{self, File, OpenOptions, Permissions};
use std::io::{self, BufRead as _, BufReader, Read as _, Write};
use std::os::unix::fs::{OpenOptionsExt as _, PermissionsExt as _};

use camino::Utf8Path;
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};
use tempfile::TempDir;

use crate::diagnostic::Diagnostic;
use crate::digest::hex;
use crate::operate::Failure;
use crate::world::why;

/// The version of the format.
pub const FORMAT: u64 = 1;

const MANIFEST: &str = "backup.json";
const CHECKSUMS: &str = "SHA256SUMS";

#[derive(Serialize, Deserialize)]
pub struct Manifest {
    pub format: u64,
    pub topology: String,
    /// When the backup began, in UTC.
    pub time: String,
    pub components: BTreeMap<String, Part>,
}

/// The data of one component.
#[derive(Serialize, Deserialize)]
pub struct Part {
    pub program: String,
    pub release: Option<String>,
    pub member: String,
    pub file: String,
    pub bytes: u64,
    /// What the file is known to lack.
    #[serde(default)]
    pub gaps: Vec<String>,
}

/// A backup that is being written, under another name. Dropping it deletes it.
pub struct Partial<'a> {
    path: &'a Utf8Path,
    folder: TempDir,
    checksums: String,
}

/// A file of a [`Partial`].
pub struct Writer {
    name: String,
    file: File,
    hash: Sha256,
}

impl Write for Writer {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.file.write(bytes).inspect(|length| self.hash.update(&bytes[..*length]))
    }

    fn flush(&mut self) -> io::Result<()> {
        self.file.flush()
    }
}

fn parent(path: &Utf8Path) -> &Utf8Path {
    path.parent().filter(|parent| *parent != "").unwrap_or(Utf8Path::new("."))
}

impl<'a> Partial<'a> {
    pub fn new(path: &'a Utf8Path) -> io::Result<Self> {
        let prefix = format!("{}.partial-", path.file_name().ok_or(io::ErrorKind::InvalidFilename)?);
        fs::create_dir_all(parent(path))?;
        let private = Permissions::from_mode(0o700);
        let folder = tempfile::Builder::new().prefix(&prefix).permissions(private).tempdir_in(parent(path))?;
        let partial = Self { path, folder, checksums: String::new() };
        partial.create(".gitignore")?.write_all(b"*\n")?;
        Ok(partial)
    }

    pub fn create(&self, name: &str) -> io::Result<Writer> {
        let file = OpenOptions::new().write(true).create_new(true).mode(0o600).open(self.folder.path().join(name))?;
        Ok(Writer { name: name.to_owned(), file, hash: Sha256::new() })
    }

    /// Records a file that is whole. Returns its size in bytes.
    pub fn add(&mut self, Writer { name, file, hash }: Writer) -> io::Result<u64> {
        file.sync_all()?;
        self.checksums.extend([&hex(&hash.finalize()), "  ", &name, "\n"]);
        Ok(file.metadata()?.len())
    }

    /// Gives the backup its name, when all of it is on the disk.
    pub fn complete(mut self, manifest: &Manifest) -> io::Result<()> {
        let mut file = self.create(MANIFEST)?;
        writeln!(file, "{}", serde_json::to_string_pretty(manifest)?)?;
        self.add(file)?;
        let mut list = self.create(CHECKSUMS)?.file;
        list.write_all(self.checksums.as_bytes())?;
        list.sync_all()?;
        File::open(self.folder.path())?.sync_all()?;
        fs::rename(self.folder.path(), self.path)?;
        self.folder.disable_cleanup(true);
        // The parent may allow no reading. A lost rename leaves a whole backup under the other name.
        let _ = File::open(parent(self.path)).and_then(|parent| parent.sync_all());
        Ok(())
    }
}

/// A backup whose manifest is whole.
pub struct Backup<'a> {
    path: &'a Utf8Path,
    pub manifest: Manifest,
    checksums: String,
}

fn damaged(path: &Utf8Path, file: &str, cause: &str) -> Failure {
    Diagnostic::new("backup-damaged", format!("`{path}` is not a complete backup: {}: {cause}", file.escape_debug()))
        .note("nothing was changed")
        .help("name a folder that `hacc backup` has completed, or another copy of this one")
        .into()
}

/// Opens a file of the folder itself. A pipe or device would never end.
fn open(folder: &Utf8Path, name: &str) -> io::Result<File> {
    if name.contains('/') || !folder.join(name).metadata()?.is_file() {
        return Err(io::Error::other("it is not a file of that folder"));
    }
    File::open(folder.join(name))
}

impl<'a> Backup<'a> {
    pub fn read(path: &'a Utf8Path) -> Result<Self, Failure> {
        let text = |name| {
            let text = open(path, name).and_then(|file| io::read_to_string(file.take(16 << 20)));
            text.map_err(|error| damaged(path, name, &why(&error)))
        };
        let invalid = |error: serde_json::Error| damaged(path, MANIFEST, &error.to_string());
        let json: serde_json::Value = serde_json::from_str(&text(MANIFEST)?).map_err(invalid)?;
        if let Some(format) = json["format"].as_u64().filter(|format| *format != FORMAT) {
            let message = format!("`{path}` has format {format}, and this hacc reads {FORMAT}");
            return Err(Diagnostic::new("backup-format", message).help("upgrade hacc").into());
        }
        let manifest = serde_json::from_value(json).map_err(invalid)?;
        let backup = Self { path, manifest, checksums: text(CHECKSUMS)? };
        backup.verify(MANIFEST, &|_| {})?;
        Ok(backup)
    }

    pub fn open(&self, name: &str) -> io::Result<File> {
        open(self.path, name)
    }

    /// Compares a file with its checksum, and returns that. `progress` gets the bytes read.
    pub fn verify(&self, name: &str, progress: &dyn Fn(u64)) -> Result<String, Failure> {
        let read = || -> io::Result<String> {
            let (mut file, mut hash, mut bytes) =
                (BufReader::with_capacity(1 << 18, self.open(name)?), Sha256::new(), 0);
            while let length @ 1.. = file.fill_buf()?.len() {
                hash.update(file.buffer());
                file.consume(length);
                bytes += length as u64;
                progress(bytes);
            }
            Ok(hex(&hash.finalize()))
        };
        let digest = read().map_err(|error| damaged(self.path, name, &why(&error)))?;
        if self.checksums.lines().any(|line| line.split_once("  ") == Some((digest.as_str(), name))) {
            Ok(digest)
        } else {
            Err(damaged(self.path, name, &format!("its checksum is not that in {CHECKSUMS}")))
        }
    }
}
