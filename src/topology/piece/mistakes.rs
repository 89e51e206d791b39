//! Mistakes in a piece and its `use` that the types of its parameters do not show.

use rustc_hash::{FxHashMap, FxHashSet};

use super::directives::{body, expressions};
use super::fill::value_of;
use super::scope::identifier;
use crate::diagnostic::Diagnostic;
use crate::schema::{Block, shown};
use crate::suggest::closest;
use crate::syntax::{Document, Node, Value};

/// Every word in double braces, with the value that has it.
fn braced(piece: &Document) -> impl Iterator<Item = (Value<'_>, &str)> {
    body(piece).flat_map(|node| node.entries().map(value_of)).flat_map(|value| {
        super::expression::braced(value.as_str().unwrap_or_default()).map(move |(_, word)| (value, word))
    })
}

/// Lists that are missing or set twice, values that a parameter does not list, and blocks with the same name.
pub(super) fn of_block(declared: &Block<'_>, node: Node<'_>, found: &mut Vec<Diagnostic>) {
    let arguments = declared.arguments.iter().zip(node.args().map(|value| vec![value]));
    for (parameter, written) in arguments.chain(declared.parameters.iter().map(|of| (of, of.written(node)))) {
        let (name, choices) = (parameter.name, &parameter.choices);
        if parameter.required && parameter.many && written.is_empty() && parameter.list(node).is_none() {
            found.push(
                Diagnostic::new("missing-property", format!("`{}` lacks `{name}=`", declared.word))
                    .label(node.name_span(), "needed by this piece")
                    .note(parameter.doc.to_owned())
                    .help(format!("write {name}=\"…\"")),
            );
        }
        if let (Some(prop), Some(list)) = (node.prop(name), parameter.list(node)) {
            found.push(
                Diagnostic::new("parameter-twice", format!("`{name}` is set twice"))
                    .label(list.span(), "again")
                    .label(prop.span(), "first here")
                    .help("keep one of them"),
            );
        }
        let is_other = |of: &Value<'_>| !choices.is_empty() && of.as_str().is_some_and(|of| !choices.contains(&of));
        if let Some(value) = written.into_iter().find(is_other) {
            found.push(
                Diagnostic::new("invalid-value", format!("`{name}` cannot have this value"))
                    .label(value.span(), "not one that the piece lists")
                    .help(format!("write one of {}", choices.join(", "))),
            );
        }
    }
    for block in &declared.blocks {
        let mut names = FxHashMap::default();
        for child in node.children().filter(|child| child.is(block.word)) {
            of_block(block, child, found);
            let Some(first) = child.arg(0).filter(|_| !block.once) else { continue };
            let name = first.as_str().unwrap_or(first.raw());
            if let Some(before) = names.insert(name, first.span()) {
                found.push(
                    Diagnostic::new("duplicate-name", format!("two `{}` have the name {}", block.word, shown(name)))
                        .label(first.span(), "again")
                        .label(before, "first here")
                        .help("keep one of them"),
                );
            }
        }
    }
}

/// More values than the piece uses, and too few hosts, in lists that it reads only by number.
pub(super) fn of_lists(piece: &Document, declared: &Block<'_>, node: Node<'_>) -> Vec<Diagnostic> {
    let mut most: FxHashMap<&str, usize> = FxHashMap::default();
    for (name, number) in braced(piece).filter_map(|(_, word)| word.split_once('.')) {
        let most = most.entry(name).or_default();
        *most = number.parse().unwrap_or(1).max(*most);
    }
    let sources = body(piece).flat_map(expressions);
    let calculated: FxHashSet<&str> =
        sources.flat_map(|(source, _)| source.split(|c: char| !c.is_ascii_alphanumeric() && c != '_')).collect();
    let mut found = Vec::new();
    for parameter in declared.parameters.iter().filter(|of| !calculated.contains(identifier(of.name).as_str())) {
        let name = parameter.name;
        let list = || parameter.list(node).into_iter().flat_map(Node::args);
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
        let inner = word.trim().split('.').next().unwrap_or_default();
        if word != word.trim() && names.iter().any(|name| identifier(name) == identifier(inner)) {
            return Some(
                Diagnostic::new("unknown-parameter", format!("the braces around {} have blanks in them", shown(inner)))
                    .label(value.span(), "would stay in the text as it is")
                    .help(format!(
                        "write {{{{{}}}}}. If they belong to a template of the program, rename the parameter",
                        word.trim()
                    )),
            );
        }
        let word = word.split('.').next().filter(|word| word.starts_with(|c: char| c.is_ascii_lowercase()))?;
        let near = closest(word, names.iter().copied()).filter(|near| identifier(near) != identifier(word))?;
        Some(
            Diagnostic::new("unknown-parameter", format!("the piece has no parameter {}", shown(word)))
                .label(value.span(), "would stay in the text as it is")
                .help(format!("did you mean {{{{{near}}}}}?")),
        )
    };
    braced(piece).filter(|(_, word)| seen.insert(*word)).filter_map(report).collect()
}
