//! Mistakes in a piece and its `use` that the types of its parameters do not show.

use rustc_hash::{FxHashMap, FxHashSet};

use crate::diagnostic::Diagnostic;
use crate::schema::shown;
use crate::suggest::closest;
use crate::syntax::{Document, Node, Prop, Value};

/// Every word in double braces, with the value that has it.
fn braced(piece: &Document) -> impl Iterator<Item = (Value<'_>, &str)> {
    let nodes = piece.all_nodes().filter(|node| !matches!(node.name(), "piece" | "parameter"));
    nodes.flat_map(|node| node.args().chain(node.props().map(Prop::value))).flat_map(|value| {
        let parts = value.as_str().unwrap_or_default().split("{{").skip(1);
        parts.filter_map(move |part| Some((value, part.split_once("}}")?.0)))
    })
}

/// Values that a parameter does not list, more values than the piece uses, and too few hosts.
pub(super) fn of_use(piece: &Document, node: Node<'_>) -> Vec<Diagnostic> {
    let mut most: FxHashMap<&str, usize> = FxHashMap::default();
    for (name, number) in braced(piece).filter_map(|(_, word)| word.split_once('.')) {
        let most = most.entry(name).or_default();
        *most = number.parse().unwrap_or(1).max(*most);
    }
    let mut found = Vec::new();
    for parameter in piece.nodes().filter(|node| node.name() == "piece").flat_map(Node::children) {
        let Some(name) = parameter.arg(0).and_then(Value::as_str) else { continue };
        let list = || super::child(node, name).into_iter().flat_map(Node::args);
        let most = most.get(name).copied().unwrap_or(1).max(1);
        if let Some(value) = list().nth(most) {
            found.push(
                Diagnostic::new("invalid-value", format!("`{name}` has more values than the piece uses"))
                    .label(value.span(), "would be ignored")
                    .help(format!("write at most {most}; for more, copy the piece and add to it")),
            );
        }
        let hosts: Vec<&str> = list().filter_map(Value::as_str).collect();
        if let Some(last) = list().next_back()
            && hosts.len() < most
            && hosts.iter().any(|host| *host != hosts[0])
            && needs_host(piece, &format!("{{{{{name}.{most}}}}}"))
        {
            found.push(
                Diagnostic::new(
                    "invalid-value",
                    format!("`{name}` has {} hosts, but the piece needs {most}", hosts.len()),
                )
                .label(last.span(), "the last one")
                .help(format!("write one host for all members, or {most} hosts; a host can be named twice")),
            );
        }
        let choices: Vec<&str> = parameter.children().flat_map(Node::args).filter_map(Value::as_str).collect();
        let is_other =
            |value: &Value<'_>| !choices.is_empty() && value.as_str().is_some_and(|of| !choices.contains(&of));
        if let Some(value) = node.prop(name).map(Prop::value).into_iter().chain(list()).find(is_other) {
            found.push(
                Diagnostic::new("invalid-value", format!("`{name}` cannot have this value"))
                    .label(value.span(), "not one that the piece lists")
                    .help(format!("write one of {}", choices.join(", "))),
            );
        }
    }
    found
}

/// Whether a node has no host unless this word in double braces has a value.
fn needs_host(piece: &Document, word: &str) -> bool {
    piece.all_nodes().any(|node| {
        node.prop("on").is_some_and(|on| on.value().as_str() == Some(word))
            && node.args().all(|value| value.as_str() != Some(word))
            && node.parent().is_none_or(|parent| parent.prop("on").is_none())
    })
}

/// Words in double braces that are near to one of these names. Others belong to a template of the program.
pub(super) fn misspelt(piece: &Document, names: &[&str]) -> Vec<Diagnostic> {
    let mut seen = FxHashSet::default();
    let report = |(value, word): (Value<'_>, &str)| {
        let word = word.split('.').next().filter(|word| word.starts_with(|c: char| c.is_ascii_lowercase()))?;
        let near = closest(word, names.iter().copied()).filter(|near| *near != word)?;
        Some(
            Diagnostic::new("unknown-parameter", format!("the piece has no parameter {}", shown(word)))
                .label(value.span(), "would stay in the text as it is")
                .help(format!("did you mean {{{{{near}}}}}?")),
        )
    };
    braced(piece).filter(|(_, word)| seen.insert(*word)).filter_map(report).collect()
}
