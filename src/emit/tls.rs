//! Copies of the files that `tls` names.

use serde::Serialize;

use crate::values::{Part, TlsFiles};

use super::Emitter;
use super::draft::{Draft, Provenance};

/// The variables of a copy.
#[derive(Serialize)]
struct Pem<'a> {
    lines: Vec<&'a str>,
}

impl Emitter<'_> {
    /// One file with these parts of `files`, in this order; `None`: none of them exists.
    pub(super) fn pem(
        &self,
        path: String,
        template: &'static str,
        files: &TlsFiles,
        parts: &[Part],
        from: &Provenance,
    ) -> Option<Draft> {
        let texts = parts.iter().filter_map(|part| self.secrets.get(&part.name(&files.file(*part)?.value)));
        let lines: Vec<&str> = texts.flat_map(|value| value.text.lines()).collect();
        (!lines.is_empty()).then(|| Draft::new(path, template, &Pem { lines }, from).secret())
    }
}
