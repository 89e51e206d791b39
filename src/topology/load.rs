use std::collections::BTreeSet;

use camino::Utf8Path;

use crate::diagnostic::Diagnostic;
use crate::schema::{self, Schema};
use crate::source::{SourceMap, Span};
use crate::syntax::Document;
use crate::system::Lock;
use crate::world::World;

use super::include::Files;
use super::piece::at_their_use;
use super::{Topology, lower};

/// Reads the topology at `path` and everything it includes. The texts are added to `sources`, so that every span of
/// the result, good or bad, can be shown.
///
/// # Errors
/// Everything that is wrong, in the order of the text (files in the order in which they were read). A file that
/// cannot be read is without a place if it is `path` itself.
pub fn load(world: &dyn World, path: &Utf8Path, sources: &mut SourceMap) -> Result<Topology, Vec<Diagnostic>> {
    load_documents(world, path, &Lock::default(), sources).map(|(topology, _)| topology)
}

/// As [`load`], with the order of hosts that a lock has, and with the parsed texts in the order of reading.
///
/// # Errors
/// As for [`load`].
pub fn load_documents(
    world: &dyn World,
    path: &Utf8Path,
    lock: &Lock,
    sources: &mut SourceMap,
) -> Result<(Topology, Vec<Document>), Vec<Diagnostic>> {
    match read(world, path, lock, sources) {
        Read { topology: Some(topology), errors, documents, .. } if errors.is_empty() => Ok((topology, documents)),
        Read { errors, .. } => Err(at_their_use(errors, sources)),
    }
}

/// What could be read of a topology.
#[derive(Debug, Default)]
pub struct Read {
    /// What could be read: with errors only a part, and wrong values count as not written. `None`: nothing.
    pub topology: Option<Topology>,
    /// Everything that is wrong, in the order of the text.
    pub errors: Vec<Diagnostic>,
    /// The nodes of the top level, in the order of the text; in a text of `unclear`, they may end at the wrong place.
    pub nodes: Vec<Span>,
    /// Texts with syntax errors, which may hold more than was read.
    pub unclear: Vec<Span>,
    /// The parsed texts, in the order of reading.
    pub documents: Vec<Document>,
}

/// As [`load`], with what could be read in spite of errors.
pub fn read(world: &dyn World, path: &Utf8Path, lock: &Lock, sources: &mut SourceMap) -> Read {
    let mut found = Vec::new();
    let files = Files::read(world, path, lock, sources, &mut found);
    let Some(root) = files.iter().next() else {
        return Read { errors: found, ..Read::default() };
    };
    let (schema, nodes) = (Schema::builtin(), files.nodes());

    // What seems to be missing from a text with errors may be in the part that cannot be read.
    let broken: Vec<Span> = files.iter().filter(|file| !file.whole).map(|file| file.document.span()).collect();
    let unclear = |span: Span| broken.iter().any(|text| text.start <= span.start && span.start <= text.end);
    // Other errors on a line with a syntax error are probably caused by it.
    let line = |span: Span| {
        let (id, source) = sources.source_of(span)?;
        Some((id.0, source.line_starts().partition_point(|start| *start <= span.start - source.base())))
    };
    let unread: BTreeSet<(u32, usize)> = found
        .iter()
        .filter(|diagnostic| diagnostic.code == "syntax")
        .flat_map(|diagnostic| diagnostic.labels.iter().filter_map(|label| line(label.span)))
        .collect();
    let complete = found.is_empty();
    let start = complete.then(|| Span::new(root.document.base(), root.document.base()));
    let said = schema::check(schema, nodes.iter().copied(), start);
    // If braces do not match, nodes are in the wrong blocks.
    let doubtful =
        |diagnostic: &Diagnostic| diagnostic.code.starts_with("missing-") || diagnostic.code == "misplaced-node";
    let place = |diagnostic: &Diagnostic| diagnostic.labels.first().map_or(Span::NONE, |label| label.span);
    let follows = |diagnostic: &Diagnostic| {
        let span = place(diagnostic);
        (doubtful(diagnostic) && unclear(span)) || line(span).is_some_and(|line| unread.contains(&line))
    };

    let labels = |diagnostics: &[Diagnostic]| -> Vec<u32> {
        diagnostics.iter().flat_map(|diagnostic| &diagnostic.labels).map(|label| label.span.start).collect()
    };
    let mut faults = [labels(&found), labels(&said)].concat();
    faults.sort_unstable();
    found.extend(said.into_iter().filter(|diagnostic| !follows(diagnostic)));
    let (mut topology, said) = lower(schema, &nodes, faults);
    topology.has_earlier_defaults = world.has_earlier_defaults();
    topology.piece_findings.clone_from(&files.findings);
    topology.host_orders.clone_from(&files.orders.now);
    files.widen(&mut topology.allows);
    found.extend(said.into_iter().filter(|diagnostic| !follows(diagnostic)));
    // Stable: what was found at one place stays in the order in which it was found.
    found.sort_by_key(|diagnostic| place(diagnostic).start);
    let mut spans: Vec<Span> = nodes.iter().map(|node| node.span()).chain(files.uses()).collect();
    spans.sort_unstable();
    Read { topology: Some(topology), errors: found, nodes: spans, unclear: broken, documents: files.into_documents() }
}
