//! Stamps: what the text of a file is made from, in a few bytes. A build fills only the templates of files whose stamp is new.

mod encode;

use std::collections::BTreeMap;

use rustc_hash::FxHashSet;
use serde::Serialize;
use sha2::{Digest as _, Sha256};

use super::templates::Templates;
use crate::digest;
use crate::secrets::FingerprintKey;
use encode::Encoder;

/// The first half of a SHA-256 of a file's template and variables, mixed with its path. One hacc makes equal texts of equal stamps.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Stamp(pub [u8; 16]);

/// For each host, by name, the stamp of all that its files are made from. Hosts whose files depend on each other have the same one.
pub type Islands = BTreeMap<String, Stamp>;

impl Stamp {
    /// The first half of a hash.
    pub(crate) fn of(hash: &[u8; 32]) -> Self {
        Self(std::array::from_fn(|n| hash[n]))
    }
}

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
        digest::add(&mut start, templates.replaced().flat_map(<[&str; 2]>::from));
        Self { start, built }
    }

    /// The stamp of a file, and one without its path; `None` if its variables cannot be serialized.
    pub(super) fn of(&self, path: &str, template: &str, context: &impl Serialize) -> Option<(Stamp, Stamp)> {
        let mut encoder = Encoder(Vec::with_capacity(1024));
        (template, context).serialize(&mut encoder).ok()?;
        Some(self.of_bytes(path, &encoder.0))
    }

    fn of_bytes(&self, path: &str, bytes: &[u8]) -> (Stamp, Stamp) {
        let of_text = Stamp::of(&self.start.clone().chain_update(bytes).finalize().into());
        // FNV-1a is enough: a file is kept only if the manifest has the stamp at its own path.
        let fnv = |hash: u64, byte| (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3);
        let of_path = u128::from(path.bytes().fold(0xcbf2_9ce4_8422_2325, fnv));
        (Stamp((u128::from_le_bytes(of_text.0) ^ of_path).to_le_bytes()), of_text)
    }

    /// Treats the files with these stamps as missing.
    pub fn forget(&mut self, stamps: &FxHashSet<Stamp>) {
        self.built.retain(|stamp| !stamps.contains(stamp));
    }

    /// Whether a file with this stamp exists.
    pub(super) fn is_built(&self, stamp: Stamp) -> bool {
        self.built.contains(&stamp)
    }
}

/// Which templates a plan fills. The other files are [kept](super::Artifact::kept), and have no text.
#[derive(Clone, Copy, Default)]
pub(crate) enum Fill<'a> {
    /// All.
    #[default]
    All,
    /// Those of files with a new stamp. Each file gets its stamp.
    New(&'a Stamps),
    /// Those of the files for whose path and template this is true.
    Only(&'a (dyn Fn(&str, &str) -> bool + Sync)),
}
