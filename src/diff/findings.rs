use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use rustc_hash::FxHashSet;

use crate::check::Checked;
use crate::diagnostic::Label;
use crate::lint::rules::{QUEUE_NOT_REPLICATED, UNUSED_ALLOW};
use crate::lint::{self, Finding, Outcome};
use crate::redact::NOT_SHOWN;
use crate::source::Span;
use crate::values::SecretSource;

use super::Side;
use super::impact::retyped;

/// Findings of one side alone, the most severe first.
#[derive(Clone, Debug, Default)]
pub struct Findings<'a> {
    /// Findings that the change causes.
    pub new: Vec<&'a Finding>,
    /// Findings that it fixes.
    pub gone: Vec<&'a Finding>,
}

/// Findings are equal if their texts are, whatever their place. A finding that is accepted now is not fixed.
pub(super) fn findings<'a>(old: &'a Side, new: &'a Side) -> Findings<'a> {
    let (before, after) = (&old.checked.findings, &new.checked.findings);
    let accepted = after.allowed.iter().map(|allowed| &allowed.finding);
    let mut findings =
        Findings { new: without(after, before.likely()), gone: without(before, after.likely().chain(accepted)) };
    // Existing queues keep their type, whatever new ones get, so they still have one copy.
    let retyped: BTreeSet<&str> = retyped(old, new).iter().map(|(of, _)| of.name.value.as_str()).collect();
    let clusters = old.checked.system.components.values().filter(|of| retyped.contains(of.name.value.as_str()));
    let kept: Vec<Span> = clusters.map(|of| of.release.version.span()).collect();
    findings.gone.retain(|Finding { diagnostic, .. }| {
        !QUEUE_NOT_REPLICATED.has_found(diagnostic) || !diagnostic.labels.iter().any(|label| kept.contains(&label.span))
    });
    // A stored topology is checked without the files that it mounts, its passwords and its pieces.
    for (side, list) in [(new, &mut findings.new), (old, &mut findings.gone)] {
        let native = side.checked.system.native_findings.iter().filter(|_| side.is_built);
        let of_pieces = side.checked.system.piece_findings.iter().filter(|_| old.is_built || new.is_built);
        let messages: FxHashSet<&str> =
            native.chain(of_pieces).map(|finding| finding.diagnostic.message.as_str()).collect();
        list.retain(|finding| !messages.contains(finding.diagnostic.message.as_str()));
    }
    if old.secrets.withheld != new.secrets.withheld {
        // A finding about a value that only one side has is not new.
        for (side, list) in [(new, &mut findings.new), (old, &mut findings.gone)] {
            if !list.is_empty() && !side.secrets.withheld && new.secrets.changed.is_empty() {
                without_literals(side, list);
            }
            // An `allow` may be for a value or a Dockerfile that this side lacks.
            let has_dockerfile = [old, new].iter().any(|of| !of.checked.system.dockerfiles.is_empty());
            if side.secrets.withheld && (has_dockerfile || !side.checked.unsaid.is_empty()) {
                list.retain(|finding| !UNUSED_ALLOW.has_found(&finding.diagnostic));
            }
            let values = &side.checked.hidden;
            let of_value = |label: &Label| {
                values.iter().any(|value| value.start <= label.span.start && label.span.start < value.end)
            };
            list.retain(|finding| !finding.diagnostic.labels.iter().any(of_value));
        }
    }
    for list in [&mut findings.new, &mut findings.gone] {
        list.sort_by_key(|finding| Reverse(finding.level));
    }
    findings
}

/// Leaves the findings that do not depend on the values of `literal=`.
fn without_literals(side: &Side, list: &mut Vec<&Finding>) {
    let Checked { system, derived, .. } = &*side.checked;
    let literals = system.secrets.iter().filter(|(_, secret)| matches!(secret.source, SecretSource::Literal(_)));
    let literals: Vec<_> = literals.map(|(id, _)| id).collect();
    if literals.is_empty() {
        return;
    }
    let mut system = system.clone();
    for id in literals {
        if let SecretSource::Literal(value) = &mut system.secrets[id].source {
            NOT_SHOWN.clone_into(&mut value.value);
        }
    }
    let outcome = lint::run(&system, derived);
    let stay: FxHashSet<&str> = outcome.findings.iter().map(|finding| finding.diagnostic.message.as_str()).collect();
    list.retain(|finding| stay.contains(finding.diagnostic.message.as_str()));
}

/// The findings that are not among `others`; equal ones are counted.
fn without<'a, 'b>(findings: &'a Outcome, others: impl Iterator<Item = &'b Finding>) -> Vec<&'a Finding> {
    let key = |finding: &Finding| (finding.diagnostic.code, finding.diagnostic.message.clone());
    let mut known: BTreeMap<_, usize> = BTreeMap::new();
    for other in others {
        *known.entry(key(other)).or_default() += 1;
    }
    let is_new = |finding: &&Finding| match known.get_mut(&key(finding)) {
        Some(count) if *count > 0 => {
            *count -= 1;
            false
        }
        _ => true,
    };
    findings.likely().filter(is_new).collect()
}
