use std::collections::BTreeMap;

use crate::source::Span;
use crate::syntax::{Document, Node, print};

/// A topology as one canonical text: without comments and layout, and with the content of each included file in the
/// place of its `include`. `documents` are its texts, in the order of reading. Values in `hidden` (sorted) are left out,
/// and those in `redacted` get that text.
///
/// The text is a topology itself, with the same meaning.
#[must_use]
pub fn said(documents: &[Document], hidden: &[Span], redacted: &BTreeMap<Span, String>) -> String {
    let mut out = String::with_capacity(documents.iter().map(|document| document.text().len()).sum());
    for node in nodes(documents) {
        print::canonical_node(&mut out, node, hidden, redacted);
    }
    out
}

/// The nodes of the top level of all texts.
fn nodes(documents: &[Document]) -> Vec<Node<'_>> {
    let mut all = Vec::new();
    // Files are read in the order of their includes: a file comes with all its includes before the next `include`.
    let mut unread = documents.iter();
    let mut open: Vec<_> = unread.next().map(Document::nodes).into_iter().collect();
    while let Some(nodes) = open.last_mut() {
        match nodes.next() {
            None => drop(open.pop()),
            Some(node) if node.name() == "piece" => {}
            Some(node) if matches!(node.name(), "include" | "use") => open.extend(unread.next().map(Document::nodes)),
            Some(node) => all.push(node),
        }
    }
    all
}
