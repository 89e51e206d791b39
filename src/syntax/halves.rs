//! A long text is read in two halves at once. It is cut after a line that has only `}`: if all before it is a document without errors,
//! that brace ends a node of the top level, and not a line in a string, a comment or another block.

use super::document::{DECODED, Document, EntryData, NONE, NodeData, TypeData, Word};
use super::lexer::offset;
use super::parser::understood;
use crate::source::{Source, limits};
use crate::threads;

/// With less text than this, in bytes, threads cost more time than they save.
const WORTH_THREADS: usize = 128 << 10;

/// The document of a long text; `None` for other texts, and if it may have errors.
pub(super) fn read(source: &Source) -> Option<Document> {
    let length = source.text().len();
    threads::pay(length, WORTH_THREADS).then(|| joined(source, cut(source.text(), length / 2)?, true)).flatten()
}

/// The end of the first line after `from` that has only `}`.
fn cut(text: &str, from: usize) -> Option<usize> {
    let bytes = text.as_bytes();
    memchr::memmem::find_iter(&bytes[from..], b"\n}").map(|at| from + at + 2).find_map(|end| match bytes[end..] {
        [b'\n', ..] => Some(end + 1),
        [b'\r', b'\n', ..] => Some(end + 2),
        _ => None,
    })
}

fn joined(source: &Source, cut: usize, shared: bool) -> Option<Document> {
    let half = |part| Some(understood(source, part)).filter(|(_, problems)| problems.is_empty()).map(|(half, _)| half);
    let (first, second) = threads::both(shared, || half(0..cut), || half(cut..source.text().len()));
    let (mut first, second) = first.zip(second)?;
    let is_allowed = first.nodes.len() + second.nodes.len() < limits::NODES
        && first.entries.len() + second.entries.len() < limits::VALUES;
    is_allowed.then(|| {
        first.append(second);
        first
    })
}

impl Document {
    /// Adds what a later part of its text has.
    fn append(&mut self, later: Self) {
        let [nodes, entries, types, strings, bytes] = [
            self.nodes.len(),
            self.entries.len(),
            self.types.len(),
            self.decoded.ranges.len(),
            self.decoded.buffer.len(),
        ]
        .map(offset);
        let word =
            |word: Word| Word { content: word.content + if word.content & DECODED == 0 { 0 } else { strings }, ..word };
        let moved = |index: u32, by: u32| if index == NONE { NONE } else { index + by };
        self.nodes.extend(later.nodes.iter().map(|node| NodeData {
            name: word(node.name),
            ty: moved(node.ty, types),
            entries: (node.entries.0 + entries, node.entries.1 + entries),
            skip: node.skip + nodes,
            parent: moved(node.parent, nodes),
            ..*node
        }));
        let entry =
            |of: &EntryData| EntryData { key: word(of.key), value: word(of.value), ty: moved(of.ty, types), ..*of };
        self.entries.extend(later.entries.iter().map(entry));
        self.types.extend(later.types.iter().map(|ty| TypeData { word: word(ty.word), ..*ty }));
        self.decoded.buffer.push_str(&later.decoded.buffer);
        self.decoded.ranges.extend(later.decoded.ranges.iter().map(|(start, end)| (start + bytes, end + bytes)));
        self.remarks.extend(later.remarks);
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::source::SourceMap;

    /// Parts of texts; some have the line of a cut where no node of the top level ends.
    const PARTS: [&str; 14] = [
        "a 1 b=2 {\n  c \"d\"\n}\n",
        "(t)\"e\\n\" (\"u\\t\")1 \"k\\\\\"=\"v\\\"\" {\r\n}\r\n",
        "// hacc: allow x\n",
        "/- gone {\n}\n",
        "a /-{\n}\n",
        "a \"\"\"\n}\n\"\"\"\n",
        "/*\n}\n*/\n",
        "a {\nb {\n}\n}\n",
        "a \\\n  1\n",
        "/-\n",
        "\u{FEFF}",
        "{\n}\n",
        "}\n",
        "x \"\u{202E}\"\n",
    ];

    /// Whether the halves were joined; then they equal the whole.
    fn joins(text: &str, from: usize) -> bool {
        let mut sources = SourceMap::new();
        let id = sources.add("topo.kdl", text).unwrap();
        let source = sources.get(id);
        let Some(document) = cut(text, from).and_then(|cut| joined(source, cut, false)) else { return false };
        let (whole, problems) = understood(source, 0..text.len());
        assert_eq!(problems, [], "{text}");
        assert_eq!(format!("{document:?}"), format!("{whole:?}"));
        true
    }

    #[test]
    fn a_text_is_cut_only_between_nodes_of_the_top_level() {
        assert!(joins(&PARTS[..9].concat().repeat(2), PARTS[0].len()));
        for inside in &PARTS[5..8] {
            assert!(!joins(&format!("{inside}b\n"), 0), "{inside}");
        }
    }

    proptest! {
        #[test]
        fn joined_halves_are_the_whole(
            parts in proptest::collection::vec(prop_oneof![9 => 0..9_usize, 1 => 9..PARTS.len()], 1..9),
            from in any::<proptest::sample::Index>(),
        ) {
            let text: String = parts.into_iter().map(|n| PARTS[n]).collect();
            joins(&text, from.index(text.len()));
        }
    }
}
