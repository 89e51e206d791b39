//! The two files beside the topology: how they are found, read, and replaced.

use std::io;

use camino::{Utf8Path, Utf8PathBuf};

use crate::diagnostic::Diagnostic;
use crate::source::Encoding;
use crate::world::{World, why};

use super::errors;
use super::replace::{Refused, replace};

/// A file beside the topology, as it was when it was read.
#[derive(Clone, PartialEq, Eq)]
pub(super) struct SidecarFile {
    pub(super) path: Utf8PathBuf,
    /// `None`: there was none.
    pub(super) text: Option<String>,
    /// The encoding of its text; hacc itself writes UTF-8.
    encoding: Encoding,
}

impl SidecarFile {
    /// Reads the file that has the topology's path with another ending.
    pub(super) fn read(world: &dyn World, topology: &Utf8Path, ending: &'static str) -> Result<Self, Box<Diagnostic>> {
        let path = topology.with_extension(ending);
        // `.` and `..` are folders, which is reported when the topology itself is read.
        if topology.file_name().is_none() {
            return Ok(Self { path, text: None, encoding: Encoding::Utf8 });
        }
        if path == topology {
            let message =
                format!("a topology cannot be called `{topology}`: that is the name of a file kept beside it");
            let other = topology.with_extension("kdl");
            let help =
                if other.exists() { format!("name `{other}` instead") } else { format!("rename it to `{other}`") };
            return Err(Box::new(Diagnostic::new("topology-name", message).help(help)));
        }
        let bytes = match world.read(&path) {
            Ok(bytes) => bytes,
            Err(error) if error.kind() == io::ErrorKind::NotFound => {
                return Ok(Self { path, text: None, encoding: Encoding::Utf8 });
            }
            Err(error) => {
                let message = format!("`{path}` cannot be read: {}", why(&error));
                let help = match error.kind() {
                    io::ErrorKind::PermissionDenied => {
                        "make the user that runs hacc its owner (`chown`, as root), or build as its owner"
                    }
                    _ => "restore it from version control or a backup",
                };
                return Err(Box::new(
                    Diagnostic::new("unreadable", message)
                        .note("the output depends on this file, so nothing was written")
                        .help(help),
                ));
            }
        };
        match Encoding::decode(bytes) {
            Ok((text, encoding)) => Ok(Self { path, text: Some(text), encoding }),
            Err(found) => Err(Box::new(
                Diagnostic::new("unreadable", format!("`{path}` cannot be read: {found}"))
                    .note("nothing was written, and the file is unchanged")
                    .help("restore it from version control or a backup"),
            )),
        }
    }

    /// Replaces the file, as [`replace`] does.
    pub(super) fn write(&self, text: &str, mode: u32) -> Result<(), Box<Diagnostic>> {
        let failed = |error: &io::Error| {
            let note = "the file is unchanged, and nothing was written to the output folder";
            let help = "make the folder of the topology writable for the user that runs hacc";
            Box::new(errors::unwritable(&self.path, error, note, help))
        };
        let before = self.text.as_deref().map(|text| self.encoding.encode(text));
        replace(&self.path, before.as_deref(), text.as_bytes(), mode).map_err(|refused| match refused {
            Refused::Failed(error) => failed(&error),
            Refused::Changed => {
                let message = format!("another program changed `{}` during this build", self.path);
                Box::new(
                    Diagnostic::new("changed-meanwhile", message)
                        .note("nothing was written, so that this change is not lost")
                        .help("run the command again"),
                )
            }
        })
    }

    /// A diagnostic about this file as a whole.
    pub(super) fn error(&self, code: &'static str, what: &str) -> Diagnostic {
        Diagnostic::new(code, format!("`{}` {what}", self.path))
    }

    /// An error, with its position, if the text has conflict marks of a merge.
    pub(super) fn conflict(&self, help: &str) -> Option<(usize, Diagnostic)> {
        let text = self.text.as_deref()?;
        let line = text.lines().position(|line| line.starts_with("<<<<<<< ") || line.starts_with(">>>>>>> "))? + 1;
        let found = self
            .error("merge-conflict", &format!("has an unresolved merge conflict (line {line})"))
            .note("nothing was written, and the file is unchanged")
            .help(help.to_owned());
        let at = text.lines().take(line - 1).map(|line| line.len() + 1).sum();
        Some((at, found))
    }
}
