//! The check of a document against the schema.

mod entries;
mod place;

use crate::diagnostic::Diagnostic;
use crate::source::Span;
use crate::syntax::Node;

use super::packaged::Hosts;
use super::{LANGUAGE, Schema, Shape};

/// Compares nodes of the top level, and all below them, with the schema. Every problem is reported, in no particular
/// order; nodes inside an unknown one are not checked.
///
/// `start` is where the text starts, to show where something is missing altogether; `None` if some nodes could not be
/// read (a text with syntax errors), so that nothing is reported as missing at the top.
pub fn check<'a>(schema: &Schema, nodes: impl IntoIterator<Item = Node<'a>>, start: Option<Span>) -> Vec<Diagnostic> {
    let nodes: Vec<Node<'a>> = nodes.into_iter().collect();
    let mut checker = Checker { schema, hosts: Hosts::of(&nodes), found: Vec::new() };
    let document = schema.document();
    let missing = checker.siblings(document, nodes.into_iter());
    if let Some(start) = start {
        for shape in missing {
            checker.found.push(
                Diagnostic::new("missing-node", format!("there is no `{}`", shape.word))
                    .label(start, "needed in this file")
                    .note(shape.doc.clone())
                    .help(format!("write {}", sample(shape))),
            );
        }
    }
    checker.found
}

/// The property that the distribution decides on where it installs the program.
const RELEASE: &str = "version";

struct Checker<'s, 'a> {
    schema: &'s Schema,
    hosts: Hosts<'a>,
    found: Vec<Diagnostic>,
}

impl<'s, 'a> Checker<'s, 'a> {
    /// Checks the nodes of one children block; returns what is missing there. The calls are as deep as the schema.
    fn siblings(&mut self, parent: &'s Shape, nodes: impl Iterator<Item = Node<'a>>) -> Vec<&'s Shape> {
        let mut first: Vec<Option<Span>> = vec![None; parent.children.len()];
        for node in nodes {
            let Some(shape) = self.schema.child(parent, node.name()) else {
                self.found.push(about(parent, place::unknown(self.schema, parent, node)));
                continue;
            };
            if let Some(index) = parent.children.iter().position(|id| *id == shape.id) {
                match first[index] {
                    Some(before) if shape.once => self.found.push(about(parent, repeated(parent, node, before))),
                    Some(_) => {}
                    None => first[index] = Some(node.name_span()),
                }
            }
            self.node(shape, node);
        }
        let missing = parent.children.iter().zip(first).filter(|(_, first)| first.is_none());
        missing.map(|(id, _)| self.schema.get(*id)).filter(|shape| shape.required).collect()
    }

    fn node(&mut self, shape: &'s Shape, node: Node<'a>) {
        let (first, hosts) = (self.found.len(), &self.hosts);
        // A property that is written as a child is reported as such, not as missing.
        let is_said = |key: &str| {
            shape.prop(key).is_some()
                && (node.children().any(|child| child.is(key)) || key == RELEASE && hosts.packaged(node).is_some())
        };
        entries::check(self.schema, shape, node, is_said, &mut self.found);
        self.found[first..]
            .iter_mut()
            .for_each(|problem| problem.more.get_or_insert_default().topic = Some(shape.name()));
        let missing = self.siblings(shape, node.children());
        for absent in missing {
            let word = &shape.word;
            let what = if absent.word == "*" { "key".to_owned() } else { format!("`{}`", absent.word) };
            let problem = Diagnostic::new("missing-node", format!("`{word}` has no {what}"))
                .label(node.name_span(), format!("needs at least one {what}"))
                .note(absent.doc.clone())
                .help(format!("write {} inside its braces", sample(absent)));
            self.found.push(about(shape, problem));
        }
        if let Some(block) = node.children_span()
            && node.children().next().is_none()
            && shape.children.is_empty()
        {
            self.found.push(
                Diagnostic::new("unexpected-children", format!("`{}` has no children", shape.word))
                    .label(block, "can hold nothing")
                    .help("remove the braces"),
            );
        }
    }
}

/// The problem, with the node that `hacc explain` describes; at the top level that is the whole language.
fn about(parent: &Shape, problem: Diagnostic) -> Diagnostic {
    problem.topic(if parent.is_document() { LANGUAGE.to_owned() } else { parent.name() })
}

fn repeated(parent: &Shape, node: Node<'_>, before: Span) -> Diagnostic {
    let word = node.name();
    let place = if parent.is_document() { String::new() } else { format!(" in a `{}`", parent.word) };
    Diagnostic::new("repeated-node", format!("there can be only one `{word}`{place}"))
        .label(node.name_span(), "one too many")
        .label(before, "the first one")
        .help("keep one of them")
}

/// The node as it might be written, with what it needs.
fn sample(shape: &Shape) -> String {
    let mut out = String::from("`");
    out.push_str(if shape.word == "*" { "KEY" } else { &shape.word });
    for slot in shape.args.iter().filter(|slot| slot.required) {
        out.push(' ');
        out.push_str(slot.example());
    }
    for slot in shape.props.iter().filter(|slot| slot.required) {
        out.extend([" ", &*slot.name, "=", slot.example()]);
    }
    out.push('`');
    out
}
