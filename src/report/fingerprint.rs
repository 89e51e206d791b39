//! What tells a finding apart from others, in this run and in later ones.

use std::collections::BTreeMap;

use crate::diagnostic::Diagnostic;
use crate::digest::{self, hex};
use crate::source::SourceMap;

/// Makes the fingerprints of one report.
#[derive(Default)]
pub(super) struct Fingerprints {
    seen: BTreeMap<String, usize>,
}

impl Fingerprints {
    /// A fingerprint that stays the same when lines move: from rule, file, words, and a number for equal ones. It
    /// contains no line of a source: from the hash of a line, a secret in it could be guessed.
    pub(super) fn next(&mut self, map: &SourceMap, diagnostic: &Diagnostic) -> String {
        let path = diagnostic.labels.first().and_then(|label| map.source_of(label.span));
        let path = path.map_or("", |(_, source)| source.path().as_str());
        let mut hash = hex(&digest::of([diagnostic.code, path, &diagnostic.message]));
        hash.truncate(32);
        let before = self.seen.entry(hash.clone()).or_default();
        *before += 1;
        format!("{hash}:{before}")
    }
}
