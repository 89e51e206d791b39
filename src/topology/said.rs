use std::collections::BTreeMap;

use crate::source::Span;
use crate::syntax::{Document, Node, print};

/// Ends the text. One without it was built before members got certificates, and the other defaults that came with them.
pub const PRESENT_DEFAULTS: &str = "// defaults 2\n";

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
    out + PRESENT_DEFAULTS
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
