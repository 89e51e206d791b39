//! The flat commands and blocks of a script as a tree.

use std::collections::BTreeMap;

use crate::readers::shell::script::{BlockKind, Script, Separator};

pub(super) enum Kind {
    /// The index of a simple command.
    Simple(usize),
    /// The indexes of the blocks of a compound command.
    Compound(Vec<usize>),
}

pub(super) struct Node {
    pub kind: Kind,
    pub is_negated: bool,
    /// What joins it to the next one.
    pub after: Separator,
}

pub(super) struct Tree {
    /// The commands of each block.
    pub lists: Vec<Vec<Node>>,
    /// The block of each `$(…)`, by its offset.
    pub substitutions: BTreeMap<u32, usize>,
}

impl Tree {
    pub(super) fn of(script: &Script) -> Self {
        let mut tree =
            Self { lists: script.blocks.iter().map(|_| Vec::new()).collect(), substitutions: BTreeMap::new() };
        let mut parts = Vec::new();
        for (n, block) in script.blocks.iter().enumerate().skip(1) {
            if block.kind == BlockKind::Substitution {
                tree.substitutions.insert(block.start, n);
            } else {
                let continues = matches!(block.kind, BlockKind::Branch | BlockKind::Loop);
                parts.push((block.start, block.end, block.parent, continues, Kind::Compound(vec![n])));
            }
        }
        for (command, data) in script.commands().zip(&script.commands) {
            // The redirection in `fi >/dev/null`.
            let is_empty = command.words().next().is_none() && command.assignments().next().is_none();
            let continues = is_empty && data.before == Separator::Edge;
            parts.push((data.start, data.end, data.block, continues, Kind::Simple(command.index)));
        }
        parts.sort_by_key(|part| part.0);
        for (start, end, parent, continues, kind) in parts {
            let list = &mut tree.lists[parent as usize];
            let after = separator(script.print().get(end as usize..).unwrap_or_default());
            if let Some(last) = list.last_mut().filter(|_| continues) {
                if let (Kind::Compound(blocks), Kind::Compound(more)) = (&mut last.kind, kind) {
                    blocks.extend(more);
                }
                last.after = after;
            } else {
                let is_negated = script.piece(0, start).trim_end_matches([' ', '\t']).ends_with('!');
                list.push(Node { kind, is_negated, after });
            }
        }
        tree
    }
}

fn separator(mut text: &str) -> Separator {
    while let Some(rest) = text.strip_prefix([' ', '\t']).or_else(|| text.strip_prefix("\\\n")) {
        text = rest;
    }
    match text.as_bytes() {
        [b'&', b'&', ..] => Separator::And,
        [b'|', b'|', ..] => Separator::Or,
        [b'|', ..] => Separator::Pipe,
        [b'&', ..] => Separator::Background,
        _ => Separator::Newline,
    }
}
