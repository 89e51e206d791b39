//! General advice on hand-written files is shown by default only for projects that describe something redundant.

use super::{Category, Confidence, Finding, category};
use crate::source::Span;
use crate::system::System;

/// Makes general advice possible if none of its places is in a redundant project.
pub(super) fn apply(system: &System, findings: &mut [Finding]) {
    let files = &system.redundant;
    let is_redundant = |at: Span| {
        files[..files.partition_point(|file| file.start <= at.start)].last().is_some_and(|file| file.covers(at))
    };
    for finding in
        findings.iter_mut().filter(|finding| category(finding.diagnostic.code).is_some_and(Category::is_general))
    {
        if !finding.diagnostic.labels.iter().any(|label| is_redundant(label.span)) {
            finding.confidence = Confidence::Possible;
        }
    }
}
