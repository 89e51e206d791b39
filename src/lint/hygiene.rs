//! Which findings on hand-written files need `--pedantic` because of the category of their rule.

use super::{Category, Confidence, Finding, category};
use crate::source::Span;
use crate::system::System;

/// Makes pedantic findings possible, and general advice too if none of its places is in a redundant project.
pub(super) fn apply(system: &System, findings: &mut [Finding]) {
    let files = &system.redundant;
    let is_redundant = |at: Span| {
        files[..files.partition_point(|file| file.start <= at.start)].last().is_some_and(|file| file.covers(at))
    };
    for finding in findings {
        let is_hidden = match category(finding.diagnostic.code) {
            Some(Category::Pedantic) => true,
            Some(of) if of.is_general() => !finding.diagnostic.labels.iter().any(|label| is_redundant(label.span)),
            _ => false,
        };
        if is_hidden {
            finding.confidence = Confidence::Possible;
        }
    }
}
