//! The only writer: puts a [`Tree`](crate::emit::Tree) into a folder, and keeps the few files beside the topology.
//!
//! A build goes through an output folder in two steps.
//!
//! 1. [`OutputDir::open`] locks the folder and reads `manifest.json`: what hacc wrote there last.
//! 2. [`OutputDir::write`] decides on every path before it changes one. Edited files are kept. Files that hacc did not
//!    write are never changed, and if one is in the way, nothing is written at all. An unchanged build writes nothing.
//!
//! Writing is done in two phases. In the first one, the new manifest is written as `.hacc-pending-N`, then every new file
//! beside its place. A new folder of the top is written beside its place with all its files.
//! If this phase fails, for example on a full disk, it is undone. Then everything is renamed into place, files
//! that are no longer planned are removed, and last the pending manifest becomes the manifest. After a kill at any
//! moment, the next build knows from the two manifests which bytes are hacc's, and repairs the tree.
//!
//! On a file system that ignores case, the names of one build cannot collide. A name whose case changed can collide with that of the
//! last build.

mod closed;
mod commit;
mod create;
mod describe;
mod digest;
mod drift;
mod errors;
mod folder;
mod ignore;
mod lock;
mod manifest;
mod outcome;
mod output_dir;
mod owner;
mod reconcile;
mod replace;
mod rewrite;
mod secrets;
mod sidecar;
mod steps;
mod untracked;
mod walk;
mod writing;

#[cfg(test)]
mod faults;

use std::collections::BTreeMap;
use std::sync::Arc;

pub use create::{create, create_with_mode};
pub use describe::{manifest_of, manifest_with};
pub use drift::ManualEdit;
pub use ignore::ignore;
pub use lock::LockFile;
pub use outcome::{Change, FileOutcome, Outcome};
pub use output_dir::{Out, OutputDir};
pub use rewrite::Rewrite;
pub use secrets::SecretsFile;
pub use steps::{AddedSteps, clear_steps, waiting_steps};
pub use writing::{Writing, end, forget};

/// The file in an output folder that lists what hacc wrote there.
pub const MANIFEST: &str = "manifest.json";

/// The endings of the files beside a topology: its lock, its secret store, and that store when it is encrypted.
pub const SIDECARS: [&str; 3] = ["lock", "secrets", "secrets.enc"];

/// What the manifest records of the input as a whole.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Facts {
    /// Name and version of the program, such as `hacc 0.1.0`.
    pub generator: String,
    /// Name of the topology. A folder holds one topology.
    pub topology: String,
    /// Hash of everything that decides the output and is not secret: the checked model, the lock, overriding templates.
    pub model: String,
    /// Keyed fingerprint of the values of all secrets; `None` if there are none.
    pub secrets: Option<String>,
    /// Keyed fingerprints of the value of each secret, by its name.
    pub values: BTreeMap<String, String>,
    /// The [abilities](crate::emit::templates::Ability::word) of its scripts; empty if it has no templates of its own.
    pub abilities: Vec<String>,
    /// The topology as one text ([`said`](crate::topology::said)), for `hacc diff`.
    pub said: Arc<str>,
    /// The text of its lock.
    pub lock: String,
}

/// How to write.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Options {
    /// Whether to write at all.
    pub run: Run,
    /// Replace (or remove) managed files although they were edited by hand.
    pub overwrite_edited: bool,
    /// Sync files and folders, so that the tree also survives a power cut.
    pub durable: bool,
}

/// Whether to write at all.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Run {
    /// Write.
    #[default]
    Real,
    /// Only report what would be done.
    Dry,
    /// The same with placeholders for secrets, so that files with secrets cannot be compared.
    DryWithoutSecrets,
}

/// Writes the files beside the topology if they changed: the secrets first, then the lock, so that a kill between the
/// two loses no secret. Pass it to [`OutputDir::write_after`]: then everything that the output uses is kept before the
/// output is written, and nothing is written if the output cannot be.
///
/// # Errors
/// If a file cannot be written, or another program changed it in the meantime; it is then unchanged.
pub fn save(secrets: &SecretsFile, lock: &LockFile) -> Result<(), Vec<crate::diagnostic::Diagnostic>> {
    secrets.save().and_then(|()| lock.save()).map_err(|diagnostic| vec![*diagnostic])
}
