//! What a word means, what hacc chose for a node, and what is wrong there.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use camino::Utf8Path;
use gen_lsp_types::{Hover, MarkupContent, MarkupKind, Position};

use super::analysis::Analysis;
use super::files::Files;
use crate::diff::model::chosen;
use crate::lint;
use crate::report::language_hover;
use crate::schema::{Here, RefKind, Schema, Topic, Type};
use crate::source::Span;
use crate::syntax::{Cursor, Document, Part, content};

/// The pages for a position.
pub(super) fn hover(files: &Files, analysis: &Analysis, path: &Utf8Path, position: Position) -> Option<Hover> {
    let source = analysis.source(path)?;
    let at = files.offset(source.text(), position);
    let mut pages = Vec::new();
    let mut range = None;
    if analysis.topology().is_some() {
        let cursor = Cursor::at(source.text(), at);
        if !cursor.word.is_empty() {
            let global = |at: usize| source.base() + u32::try_from(at).unwrap_or(0);
            let word = Span::new(global(cursor.word.start), global(cursor.word.end));
            // What holds only here is short, and comes first.
            pages.extend(choices(analysis, word));
            let piece = Analysis::piece_language(&files.world, path, source.text(), &cursor);
            pages.extend(of_word(
                piece.as_ref().unwrap_or(Schema::builtin()),
                &cursor,
                &source.text()[cursor.word.clone()],
            ));
            range = (!pages.is_empty()).then_some(files.range(source, word));
        }
    }
    // Each finding is shown at its first place in a file.
    let is_here = |span: Span| source.span().covers(span);
    let rules = analysis.judged().findings.likely().filter_map(|finding| {
        let label = finding.diagnostic.labels.iter().find(|label| is_here(label.span))?;
        let place = label.span.start - source.base()..=label.span.end - source.base();
        let rule = place.contains(&u32::try_from(at).ok()?).then(|| lint::rule(finding.diagnostic.code));
        Some(rule??.page)
    });
    let rules: BTreeSet<&str> = rules.collect();
    pages.extend(rules.into_iter().map(str::to_owned));
    let value = pages.join("\n\n---\n\n");
    let contents = MarkupContent { kind: MarkupKind::Markdown, value: value.clone() };
    (!value.is_empty()).then(|| Hover { contents: contents.into(), range })
}

/// The page of the language, or of a rule, for a word.
fn of_word(schema: &Schema, cursor: &Cursor<'_>, word: &str) -> Option<String> {
    let (shape, slot) = match (schema.here(cursor)?, cursor.part) {
        (Here::Name(parent), _) => {
            return Some(language_hover(schema, Topic::Node(schema.child(parent, cursor.node)?)));
        }
        (Here::Entry(shape, _), Part::Key(key)) => (shape, shape.prop(key)?),
        (Here::Entry(shape, slot), _) => (shape, slot?),
        (Here::Value(shape, slot), _) => (shape, slot),
    };
    if slot.ty == Type::Ref(RefKind::Rule)
        && let Some(rule) = lint::rule(content(word))
    {
        return Some(rule.page.to_owned());
    }
    Some(language_hover(schema, Topic::Value(shape, slot)))
}

/// What hacc chose for the node with this name or first argument, or for the one that the name refers to.
fn choices(analysis: &Analysis, word: Span) -> Option<String> {
    /// A member of a large cluster is found at its own node.
    const MEMBERS: usize = 8;
    let system = analysis.system()?;
    let mentions = analysis.mentions();
    let mention = mentions.iter().find(|mention| word.covers(mention.span));
    let declared = mention
        .and_then(|mention| mentions.iter().find(|other| other.thing == mention.thing && other.declared.is_some()));
    let (node, name) = if let Some(declared) = declared {
        (declared.declared?, declared.value)
    } else {
        let mut nodes = analysis.documents().iter().flat_map(Document::all_nodes);
        let node = nodes.find(|node| node.name_span() == word)?;
        (node.span(), node.arg(0)?.span())
    };
    let mut text = String::new();
    for chosen in chosen(system, node, name) {
        let _ = write!(text, "\n* {}: `{}`", chosen.fact, chosen.value);
        let rest = chosen.members.len().saturating_sub(MEMBERS);
        let members = chosen.members[..chosen.members.len() - rest].join(", ");
        let _ = match (members.as_str(), rest) {
            ("", _) => Ok(()),
            (members, 0) => write!(text, " ({members})"),
            (members, rest) => write!(text, " ({members} and {rest} more)"),
        };
    }
    (!text.is_empty()).then(|| format!("Chosen by hacc:\n{text}"))
}
