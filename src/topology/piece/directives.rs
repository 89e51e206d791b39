//! Checks `each`, `when`, `let`, `refuse` and `warn`, also those that a `use` does not reach.

use std::collections::BTreeSet;

use super::expression::{self, braced};
use super::fill::value_of;
use super::scope::identifier;
use crate::diagnostic::Diagnostic;
use crate::schema::shown;
use crate::source::Span;
use crate::suggest::closest;
use crate::syntax::{Document, Node, Prop, Value};

/// The nodes that only a piece has, and that never reach the topology.
pub(in crate::topology) const DIRECTIVES: [&str; 6] = ["each", "when", "let", "refuse", "demand", "warn"];

/// The expression of an `each`, a `when` or a `let`.
pub(super) fn expression_of(node: Node<'_>) -> Option<Value<'_>> {
    match node.name() {
        "each" => node.prop("in").map(Prop::value),
        "when" => node.arg(0),
        "let" => node.arg(1),
        _ => None,
    }
}

/// The nodes of a piece outside of its declaration, at any depth.
pub(super) fn body(piece: &Document) -> impl Iterator<Item = Node<'_>> {
    let declaration = piece.nodes().find(|node| node.is("piece")).map(Node::span);
    piece.all_nodes().filter(move |node| !declaration.is_some_and(|of| of.covers(node.span())))
}

/// The expressions of a node, each with its place.
pub(super) fn expressions(node: Node<'_>) -> impl Iterator<Item = (&str, Span)> {
    let inner = node.entries().map(value_of).flat_map(|value| {
        let words = braced(value.as_str().unwrap_or_default());
        words.filter_map(move |(_, inside)| Some((expression::within(inside)?, value.span())))
    });
    expression_of(node).and_then(|value| Some((value.as_str()?, value.span()))).into_iter().chain(inner)
}

/// The report on a directive that is not written in its form.
fn malformed(node: Node<'_>) -> Option<Diagnostic> {
    const REPORT: [&str; 5] = ["at", "label", "note", "help", "level"];
    let (arguments, keys, form): (usize, &[&str], _) = match node.name() {
        "each" => (1, &["in"], r#""NAME" in="LIST" { … }"#),
        "when" => (1, &[], r#""CONDITION" { … }"#),
        "let" => (2, &[], r#""NAME" "EXPRESSION""#),
        "refuse" | "demand" => (1, &REPORT[..4], r#""MESSAGE", with any of at=, label=, note= and help="#),
        "warn" => {
            (1, &REPORT, r#""MESSAGE", with any of at=, label=, note=, help= and level= (error, warning or advice)"#)
        }
        _ => return None,
    };
    let level = node.prop("level").and_then(|prop| prop.value().as_str());
    let is_sound = node.args().count() == arguments
        && node.props().all(|prop| keys.contains(&prop.key()))
        && node.entries().all(|entry| value_of(entry).as_str().is_some())
        && node.children_span().is_some() == form.ends_with('}')
        && node.prop("in").is_some() == node.is("each")
        && level.is_none_or(|of| matches!(of, "error" | "warning" | "advice") || of.starts_with("{{"));
    (!is_sound).then(|| {
        Diagnostic::new("invalid-value", format!("this `{}` is incomplete, or has a part too many", node.name()))
            .label(node.name_span(), "not in its form")
            .help(format!("write {} {form}", node.name()))
    })
}

/// Malformed directives, invalid expressions, and variables that are neither among `declared` nor set around them.
pub(super) fn check(piece: &Document, declared: &[&str]) -> Vec<Diagnostic> {
    let declared: BTreeSet<String> = declared.iter().copied().map(identifier).collect();
    // Each with the offset at which it ends.
    let mut local: Vec<(String, u32)> = Vec::new();
    let mut found = Vec::new();
    for node in body(piece) {
        while local.pop_if(|(_, end)| *end <= node.span().start).is_some() {}
        found.extend(malformed(node));
        let known = || declared.iter().chain(local.iter().rev().map(|(name, _)| name)).map(String::as_str);
        for (source, at) in expressions(node) {
            let unknown = |name: &String| {
                let near = closest(name, known()).map(|near| format!("did you mean `{near}`?"));
                Diagnostic::new("unknown-parameter", format!("the piece has no parameter or variable {}", shown(name)))
                    .label(at, "used here")
                    .help(near.unwrap_or_else(|| "declare it; in an expression, write `_` for each `-`".to_owned()))
            };
            match expression::variables(source, at) {
                Ok(names) => found.extend(names.iter().filter(|name| known().all(|of| of != *name)).map(unknown)),
                Err(report) => found.push(*report),
            }
        }
        let name = || identifier(node.arg(0).and_then(Value::as_str).unwrap_or_default());
        match node.name() {
            "let" => local.push((name(), node.parent().map_or(u32::MAX, |parent| parent.span().end))),
            "each" => local.extend([name(), "loop".to_owned()].map(|name| (name, node.span().end))),
            _ => {}
        }
    }
    found
}
