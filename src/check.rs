//! The first phases of every command: from a topology on disk to claims and findings.

use std::sync::Arc;

use camino::Utf8Path;
use rustc_hash::FxHashSet;

use crate::derive::Derived;
use crate::diagnostic::Diagnostic;
use crate::digest::{self, hex};
use crate::lint;
use crate::lint::Outcome;
use crate::redact;
use crate::source::{SourceMap, Span};
use crate::system::Secret;
use crate::system::{Lock, System};
use crate::threads;
use crate::topology::{self, Topology};
use crate::values::SecretSource;
use crate::world::World;

mod beside;
mod catalogue;
mod files;
mod generated;
mod native;
mod recovery;
mod references;
mod server_names;
mod volumes;

pub use beside::read_beside;
pub use catalogue::Entry;
pub use files::{lint_each, lint_files, lint_mapped};
pub use recovery::{Analysis, LintResult, analyse, lint_topology};

/// A topology without errors, with everything that follows from it.
#[derive(Clone, Debug)]
pub struct Checked {
    /// What is claimed.
    pub system: System,
    /// What follows from the claims.
    pub derived: Derived,
    /// The findings of the rules.
    pub findings: Outcome,
    /// Places of secrets in plain text, in the order of the text: no output may show them.
    pub hidden: Vec<Span>,
    /// The new content of the lock.
    pub lock: Lock,
    /// The topology as one text ([`topology::said`]), without secrets that are written in it.
    pub said: Arc<str>,
    /// SHA-256, in hexadecimal, of the topology without the values of secrets; comments and formatting do not change
    /// it.
    pub model: String,
    /// The place of each value that [`said`](Self::said) leaves out, but for those of declared secrets.
    pub unsaid: Vec<Span>,
}

impl Checked {
    /// The names of its generated secrets that have a value, according to the lock.
    pub fn generated_before(&self) -> impl Iterator<Item = &String> {
        let generated = self.system.secrets.values().filter(|of| matches!(of.source, SecretSource::Generate(_)));
        generated.map(|of| &of.name.value).filter(|name| self.lock.secrets.contains(*name))
    }
}

/// Reads and checks the topology at `path`. Its texts are added to `sources`.
///
/// # Errors
/// Everything that makes it impossible to write the files: syntax, types, unknown names, circles, impossible
/// allocations, and `allow` of unknown rules.
pub fn check(
    world: &dyn World,
    path: &Utf8Path,
    lock: &Lock,
    sources: &mut SourceMap,
) -> Result<Checked, Vec<Diagnostic>> {
    let mut checked = claims(world, path, lock, sources)?;
    let Checked { system, derived, findings, .. } = &mut checked;
    read_beside(system, world, path);
    let server_names = server_names::choose(system, &lock.server_names);
    // A build refuses them when it needs them, and a comparison does without.
    system.certificates.unusable.clear();

    *findings = lint::run(system, derived);
    lint::fix::settle(sources, &mut findings.findings);
    findings.require_consent();
    if !findings.errors.is_empty() {
        return Err(std::mem::take(&mut findings.errors));
    }
    checked.lock.server_names = server_names;
    Ok(checked)
}

/// The first part of [`check`]: without the files beside the topology, and without findings.
pub(crate) fn claims(
    world: &dyn World,
    path: &Utf8Path,
    lock: &Lock,
    sources: &mut SourceMap,
) -> Result<Checked, Vec<Diagnostic>> {
    let (topology, documents) = topology::load_documents(world, path, lock, sources)?;
    let texts = || {
        let mut hidden = redact::literals(&topology);
        hidden.sort_unstable();
        let redacted = redact::redacted_commands(&documents);
        let said = topology::said(&documents, &hidden, &redacted);
        let mut unsaid = unsaid(&topology, &hidden);
        unsaid.extend(redacted.into_keys());
        (hidden, said, unsaid)
    };
    let ((hidden, said, unsaid), built) = threads::join(texts, || topology::build(&topology, lock));
    let values = unsaid.iter().map(|span| sources.text_of(*span).unwrap_or_default());
    let model = hex(&digest::of(std::iter::once(said.as_str()).chain(values)));

    let topology::Built { system, lock } = built.map_err(|found| topology::at_their_use(found, sources))?;
    let (derived, findings) = (Derived::of(&system), Outcome::default());
    Ok(Checked { system, derived, findings, hidden, lock, said: said.into(), model, unsaid })
}

/// The hidden values that the hash of a topology covers: they are in plain text in a file beside it. Values of declared secrets could be
/// guessed from a hash; the keyed fingerprint of all secrets covers them.
fn unsaid(topology: &Topology, hidden: &[Span]) -> Vec<Span> {
    let literal = |secret: &Secret| match &secret.source {
        SecretSource::Literal(value) => Some(value.span),
        _ => None,
    };
    let declared: FxHashSet<Span> = topology.secrets.iter().filter_map(literal).collect();
    hidden.iter().copied().filter(|span| !declared.contains(span)).collect()
}
