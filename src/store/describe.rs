//! The manifest of a tree that is not written to this machine.

use super::Facts;
use super::digest::{Digest, Digests};
use super::manifest::{Entry, Manifest};
use crate::emit::Tree;
use crate::secrets::FingerprintKey;

/// The text of `manifest.json` after a first build of this tree.
pub fn manifest_of(tree: &Tree, facts: Facts, key: Option<&FingerprintKey>) -> Vec<u8> {
    let mut digests = Digests::default();
    let entries = tree.iter().filter_map(|artifact| Some(Entry::of(artifact, digests.of(artifact, key)?))).collect();
    let needs_key = tree.iter().any(|artifact| artifact.secret) || !facts.values.is_empty();
    let key = key.filter(|_| needs_key).map(FingerprintKey::id);
    let mut text = Vec::new();
    // Writing to memory does not fail.
    let _ = Manifest { facts, key, entries, retired: Vec::new() }.write(&mut text);
    text
}

/// A manifest with another topology, and other contents for some files without secrets. Its model is unknown: that needs
/// the inputs. `None`: the bytes are no manifest.
pub fn manifest_with(manifest: &[u8], said: &str, files: &[(String, String)]) -> Option<Vec<u8>> {
    let mut manifest = Manifest::parse(manifest).ok()?;
    (manifest.facts.said, manifest.facts.model) = (said.into(), String::new());
    for (path, text) in files {
        let entry = manifest.entries.iter_mut().find(|entry| *entry.path == *path)?;
        (entry.size, entry.digest) = (text.len() as u64, Digest::plain(text.as_bytes()));
    }
    let mut text = Vec::new();
    manifest.write(&mut text).ok().map(|()| text)
}
