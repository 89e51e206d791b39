//! Stamps: what the text of a file is made from, in a few bytes. A build fills only the templates of files whose stamp is new.

use rustc_hash::FxHashSet;
use serde::Serialize;
use sha2::{Digest as _, Sha256};

use super::templates::Templates;
use crate::secrets::FingerprintKey;

/// The first half of a SHA-256 of a file's path, template and variables. One hacc makes equal texts of equal stamps.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Stamp(pub [u8; 16]);

/// Makes stamps, and knows those of the files that exist.
pub struct Stamps {
    /// What all stamps of a build begin with.
    start: Sha256,
    built: FxHashSet<Stamp>,
}

impl Stamps {
    /// Stamps for these templates. Variables can hold secrets: without `key`, they cannot be guessed from a stamp.
    #[must_use]
    pub fn new(templates: &Templates, key: Option<&FingerprintKey>, built: FxHashSet<Stamp>) -> Self {
        let mut start = Sha256::new_with_prefix(key.map_or([0; 32], |key| key.hmac(b"stamps")));
        for part in templates.replaced().flat_map(<[&str; 2]>::from) {
            start.update((part.len() as u64).to_le_bytes());
            start.update(part);
        }
        Self { start, built }
    }

    /// The stamp of a file, and one without its path; `None` if its variables have no form in JSON.
    pub(super) fn of(&self, path: &str, template: &str, context: &impl Serialize) -> Option<(Stamp, Stamp)> {
        let mut text = Vec::with_capacity(1024);
        serde_json::to_writer(&mut text, context).ok()?;
        let of_text = self.of_parts([template.as_bytes(), &text]);
        Some((self.of_parts([path.as_bytes(), &of_text.0]), of_text))
    }

    fn of_parts(&self, parts: [&[u8]; 2]) -> Stamp {
        let mut hash = self.start.clone();
        // The first part has no NUL.
        for part in parts {
            hash.update([0]);
            hash.update(part);
        }
        let mut stamp = [0; 16];
        stamp.copy_from_slice(&hash.finalize()[..16]);
        Stamp(stamp)
    }

    /// Whether a file with this stamp exists.
    pub(super) fn is_built(&self, stamp: Stamp) -> bool {
        self.built.contains(&stamp)
    }
}
