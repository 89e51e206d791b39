//! Mappings with `<<`: the entries of other mappings, taken over.

use std::collections::HashMap;

use super::tree::{Entry, Kind, Node, Style};

/// How much may still be expanded. A few lines of aliases to aliases can stand for billions of nodes.
#[derive(Clone, Copy, Debug)]
pub struct Budget(u32);

/// The [`Budget`] is used up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Exhausted;

impl Budget {
    /// A budget of this many entries.
    #[must_use]
    pub const fn new(entries: u32) -> Self {
        Self(entries)
    }

    /// Takes one away.
    ///
    /// # Errors
    /// Where nothing is left.
    pub const fn take(&mut self) -> Result<(), Exhausted> {
        match self.0.checked_sub(1) {
            Some(rest) => {
                self.0 = rest;
                Ok(())
            }
            None => Err(Exhausted),
        }
    }
}

/// An entry of a mapping, and whether it was taken over through `<<`.
#[derive(Clone, Copy, Debug)]
pub struct Merged<'a> {
    /// Key and value as they were written.
    pub entry: Entry<'a>,
    /// Whether it comes from another mapping.
    pub taken_over: bool,
}

const FEW: usize = 16;

/// The entries of a mapping with those that `<<` takes over: an own key wins, then the first mapping of the list. Own entries come first.
/// If a key is written twice, the last value counts. Entries that `keep` refuses do not count at all.
///
/// # Errors
/// Where the mappings have more entries than the budget allows.
pub fn merged<'a>(
    mapping: Node<'a>,
    budget: &mut Budget,
    mut keep: impl FnMut(Entry<'a>) -> bool,
) -> Result<Vec<Merged<'a>>, Exhausted> {
    let mut found: Vec<Merged<'a>> = Vec::new();
    // Few keys are found faster without it.
    let mut index: HashMap<&str, usize> = HashMap::new();
    // The next mapping to take from is the last one.
    let mut open = vec![mapping];
    let mut depth = 0;
    while let Some(mapping) = open.pop() {
        budget.take()?;
        let first = found.len();
        let mut parents = Vec::new();
        for entry in mapping.entries() {
            budget.take()?;
            if is_merge(entry.key) {
                parents.extend(sources(entry.value));
                continue;
            }
            if !keep(entry) {
                continue;
            }
            let merged = Merged { entry, taken_over: depth > 0 };
            let key = entry.key.text();
            let known = if index.is_empty() {
                found.iter().position(|known| known.entry.key.text() == key)
            } else {
                index.get(key).copied()
            };
            match known {
                Some(at) if at >= first => found[at] = merged,
                Some(_) => {}
                None => found.push(merged),
            }
            if known.is_none() && found.len() > FEW {
                let from = if index.is_empty() { 0 } else { found.len() - 1 };
                index.extend((from..).zip(&found[from..]).map(|(at, known)| (known.entry.key.text(), at)));
            }
        }
        open.extend(parents.into_iter().rev());
        depth += 1;
    }
    Ok(found)
}

/// Whether a key is the `<<` of a merge.
pub(crate) fn is_merge(key: Node<'_>) -> bool {
    key.text() == "<<" && key.style() == Style::Plain
}

/// The mappings behind a `<<`.
fn sources(value: Node<'_>) -> Vec<Node<'_>> {
    match value.target() {
        Some(list) if list.kind() == Kind::Sequence => list.items().filter_map(mapping).collect(),
        _ => mapping(value).into_iter().collect(),
    }
}

fn mapping(node: Node<'_>) -> Option<Node<'_>> {
    node.target().filter(|node| node.kind() == Kind::Mapping)
}
