//! Leaves out what hacc chooses anyway.

use std::collections::{BTreeMap, BTreeSet};

use crate::source::{SourceMap, Span};
use crate::syntax::{self, Node};

/// How often a shorter text is tried at most: each try builds the topology.
const TRIES: usize = 400;

/// Of a kind with more different values, hardly one is a default.
const VALUES: usize = 6;

/// The text without the properties and nodes that change nothing. `same` tells whether a shorter text still describes the same cluster.
///
/// Each kind of property is tried in all its places together, then each of its values. So the number of tries does not grow with
/// the size of the cluster.
#[must_use]
pub fn shorten(mut text: String, same: &dyn Fn(&str) -> bool) -> String {
    let mut tries = TRIES;
    // What has to stay: kinds, at least in one place, and their values.
    let mut kept: BTreeSet<(String, Option<String>)> = BTreeSet::new();
    'shorter: loop {
        for (kind, values) in parts(&text) {
            let all = (None, values.values().flatten().copied().collect());
            let several = (2..=VALUES).contains(&values.len());
            let each = values.into_iter().filter(|_| several).map(|(value, places)| (Some(value), places));
            for (value, places) in std::iter::once::<(_, Vec<Span>)>(all).chain(each) {
                let tried = (kind.clone(), value);
                if tries == 0 || kept.contains(&tried) {
                    continue;
                }
                tries -= 1;
                if let Some(shorter) = without(&text, &places).filter(|shorter| same(shorter)) {
                    text = shorter;
                    continue 'shorter;
                }
                kept.insert(tried);
            }
        }
        return text;
    }
}

/// Properties that hacc chooses once and keeps: without them, a running cluster could get other values.
const CHOSEN_ONCE: [&str; 4] = ["address", "port", "vrid", "subnet"];

/// Properties that have no default. Nor is `max-body` tried, of which a comparison says nothing.
const NEVER_CHOSEN: [&str; 20] = [
    "at",
    "auth",
    "build",
    "configure",
    "cookie",
    "encrypt",
    "env",
    "file",
    "generate",
    "max-body",
    "own",
    "password",
    "pattern",
    "read",
    "secret",
    "server-name",
    "start",
    "to",
    "user",
    "write",
];

/// Every property that may be left out and every bare node, by its kind (`haproxy/listen/check every`) and its text.
fn parts(text: &str) -> BTreeMap<String, BTreeMap<String, Vec<Span>>> {
    let mut sources = SourceMap::new();
    let mut parts: BTreeMap<String, BTreeMap<String, Vec<Span>>> = BTreeMap::new();
    let Some(id) = sources.add("import.kdl", text) else { return parts };
    let (document, _) = syntax::read(sources.get(id));
    let mut add = |kind: String, place: Span| {
        let value = sources.text_of(place).unwrap_or_default().to_owned();
        parts.entry(kind).or_default().entry(value).or_default().push(place);
    };
    for node in document.all_nodes() {
        let path = path(node);
        for prop in
            node.props().filter(|prop| !CHOSEN_ONCE.contains(&prop.key()) && !NEVER_CHOSEN.contains(&prop.key()))
        {
            add(format!("{path} {}", prop.key()), prop.span());
        }
        if node.parent().is_some() && node.entries().next().is_none() && node.children().next().is_none() {
            add(path, node.span());
        }
    }
    parts
}

fn path(node: Node<'_>) -> String {
    match node.parent() {
        Some(parent) => format!("{}/{}", path(parent), node.name()),
        None => node.name().to_owned(),
    }
}

/// The text without these parts, the last one first.
pub(super) fn without(text: &str, places: &[Span]) -> Option<String> {
    let mut sources = SourceMap::new();
    let id = sources.add("import.kdl", text)?;
    let (document, _) = syntax::read(sources.get(id));
    let mut gone = Vec::new();
    for place in places {
        gone.extend(syntax::removal(&document, place.start as usize..place.end as usize)?);
    }
    gone.sort_unstable_by_key(|range| range.start);
    let mut left = String::with_capacity(text.len());
    let mut at = 0;
    for range in gone {
        left.push_str(text.get(at..range.start)?);
        at = range.end.max(at);
    }
    left.push_str(text.get(at..)?);
    Some(left)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_changes_nothing_goes() {
        // Only `b` matters, and `c` where it is 2.
        let same = |text: &str| text.contains("b=1") && text.contains("c=2");
        let text = "x \"1\" a=1 b=1 c=1\nx \"2\" a=1 c=2 {\n    y\n}\n";
        assert_eq!(shorten(text.to_owned(), &same), "x \"1\" b=1\nx \"2\" c=2\n");
    }
}
