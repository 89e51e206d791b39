//! What can be written at a place: words of the language, their values, and names that exist.

use std::collections::BTreeSet;

use camino::Utf8Path;
use gen_lsp_types::{
    CompletionItem, CompletionItemKind, InsertTextFormat, MarkupContent, MarkupKind, Position, Range, TextEdit,
};

use super::analysis::Analysis;
use super::files::Files;
use crate::derive::Derived;
use crate::lint::rules;
use crate::prove::entries;
use crate::report::language_hover;
use crate::schema::{Here, Mention, RefKind, Schema, Shape, Slot, Topic, Type, quoted};
use crate::source::Span;
use crate::syntax::{Cursor, Part, content};

/// The proposals for a position. `snippets`: the editor can fill in places.
pub(super) fn completion(
    files: &Files,
    analysis: &Analysis,
    path: &Utf8Path,
    position: Position,
    snippets: bool,
) -> Vec<CompletionItem> {
    let Some(source) = analysis.source(path).filter(|_| analysis.topology().is_some()) else { return Vec::new() };
    let at = files.offset(source.text(), position);
    let cursor = Cursor::at(source.text(), at);
    let raw = &source.text()[cursor.word.clone()];
    let quoted = raw.trim_start_matches('#').starts_with('"');
    let range = replaced(&cursor, raw, quoted, at);
    let piece = Analysis::piece_language(&files.world, path, source.text(), &cursor);
    let schema = piece.as_ref().unwrap_or(Schema::builtin());
    let (Some(here), Some((start, end))) = (schema.here(&cursor), range) else { return Vec::new() };
    let global = |at: usize| source.base() + u32::try_from(at).unwrap_or(0);
    let range = files.range(source, Span::new(global(start), global(end)));
    // While a value is missing, the text is no KDL, and nothing in it is certain. So the names are those without this node.
    let without = (!analysis.is_kdl()).then(|| {
        let mut world = files.world.clone();
        let text = source.text();
        let gap = " ".repeat(cursor.whole.len());
        world.put(path, [&text[..cursor.whole.start], &gap, &text[cursor.whole.end..]].concat());
        Analysis::of(&world, analysis.target())
    });
    let proposals =
        Proposals { analysis: without.as_ref().unwrap_or(analysis), cursor: &cursor, quoted, range, snippets };
    match here {
        Here::Name(parent) => proposals.nodes(schema, parent),
        Here::Entry(shape, slot) => {
            let mut items = slot.map_or_default(|slot| proposals.values(shape, slot));
            if !quoted {
                items.extend(proposals.properties(shape));
            }
            items
        }
        Here::Value(shape, slot) => proposals.values(shape, slot),
    }
}

/// The part of the text that a proposal replaces: the word without its quotes. `None` behind a closing quote.
fn replaced(cursor: &Cursor<'_>, raw: &str, quoted: bool, at: usize) -> Option<(usize, usize)> {
    let word = &cursor.word;
    if !quoted {
        return Some((word.start, word.end));
    }
    let inner = content(raw);
    let start = word.start + (inner.as_ptr() as usize - raw.as_ptr() as usize);
    let end = start + inner.len();
    // Without its closing quote, a text goes on to the end of the line: what is behind the cursor is probably not part of it.
    let end = if end == word.end { at.max(start) } else { end };
    (start <= at && at <= end).then_some((start, end))
}

struct Proposals<'a> {
    analysis: &'a Analysis,
    cursor: &'a Cursor<'a>,
    /// Whether the cursor is in a text in quotes.
    quoted: bool,
    /// What a proposal replaces.
    range: Range,
    snippets: bool,
}

impl Proposals<'_> {
    fn item(&self, label: &str, kind: CompletionItemKind, doc: &str, new_text: String) -> CompletionItem {
        let page = |doc: &str| MarkupContent { kind: MarkupKind::Markdown, value: doc.to_owned() };
        CompletionItem {
            label: label.to_owned(),
            kind: Some(kind),
            documentation: (!doc.is_empty()).then(|| page(doc).into()),
            text_edit: Some(TextEdit { range: self.range, new_text }.into()),
            ..CompletionItem::default()
        }
    }

    /// The nodes that are possible here, each with what it needs.
    fn nodes(&self, schema: &Schema, parent: &Shape) -> Vec<CompletionItem> {
        let possible = schema.children(parent).filter(|shape| shape.word != "*");
        let item = |shape: &Shape| {
            let needs =
                shape.args.iter().map(|slot| ("", slot)).chain(shape.props.iter().map(|slot| (&*slot.name, slot)));
            let mut text = shape.word.to_string();
            for (n, (key, slot)) in needs.filter(|(_, slot)| slot.required).enumerate().filter(|_| self.snippets) {
                let equals = if key.is_empty() { "" } else { "=" };
                text.extend([" ", key, equals, &to_fill(slot, n + 1)]);
            }
            let doc = language_hover(schema, Topic::Node(shape));
            CompletionItem {
                insert_text_format: self.snippets.then_some(InsertTextFormat::Snippet),
                ..self.item(&shape.word, CompletionItemKind::Struct, &doc, text)
            }
        };
        possible.map(item).collect()
    }

    /// The properties that are not written yet.
    fn properties(&self, shape: &Shape) -> Vec<CompletionItem> {
        let written: BTreeSet<&str> = self.cursor.props.iter().map(|(key, _)| *key).collect();
        let is_key = matches!(self.cursor.part, Part::Key(_));
        let item = |slot: &Slot| {
            let label = format!("{}=", slot.name);
            // The rest of `key="value"` stays.
            let text = match (is_key, self.snippets) {
                (true, _) => slot.name.to_string(),
                (false, true) => format!("{label}{}", to_fill(slot, 1)),
                (false, false) => label.clone(),
            };
            CompletionItem {
                insert_text_format: self.snippets.then_some(InsertTextFormat::Snippet),
                // What is required comes first.
                sort_text: Some(format!("{}{label}", if slot.required { 'a' } else { 'b' })),
                ..self.item(&label, CompletionItemKind::Property, &slot.doc, text)
            }
        };
        shape.props.iter().filter(|slot| !written.contains(&*slot.name)).map(item).collect()
    }

    /// The values that a slot can have, as far as they are known.
    fn values(&self, shape: &Shape, slot: &Slot) -> Vec<CompletionItem> {
        let mut found: Vec<(String, CompletionItemKind, &str)> = Vec::new();
        let choices =
            slot.values.iter().map(|choice| (choice.text.to_owned(), CompletionItemKind::EnumMember, choice.doc));
        found.extend(choices);
        match slot.ty {
            Type::Bool => {
                found.extend(["#true", "#false"].map(|word| (word.to_owned(), CompletionItemKind::Keyword, "")));
            }
            Type::Version => {
                found.extend(shape.release.map(|release| (release.to_owned(), CompletionItemKind::Value, "")));
            }
            Type::Ref(RefKind::Rule) => {
                let rules = rules::all().iter();
                found.extend(rules.map(|rule| (rule.name.to_owned(), CompletionItemKind::Reference, rule.page)));
            }
            Type::Ref(kind) => {
                found.extend(self.names(kind).into_iter().map(|name| (name, CompletionItemKind::Reference, "")));
            }
            _ if shape.path == "expect" && slot.name == "entry" => {
                let entries =
                    self.analysis.system().into_iter().flat_map(|system| entries(system, &Derived::of(system)));
                found.extend(entries.map(|entry| (entry.name, CompletionItemKind::Reference, "")));
            }
            _ => {}
        }
        let item = |(text, kind, doc): (String, CompletionItemKind, &str)| {
            let new = if self.quoted || text.starts_with('#') { text.clone() } else { quoted(&text) };
            CompletionItem { filter_text: Some(new.clone()), ..self.item(&text, kind, doc, new) }
        };
        found.into_iter().map(item).collect()
    }

    /// The declared names of a kind that can be meant here.
    fn names(&self, kind: RefKind) -> BTreeSet<String> {
        let all = self.analysis.mentions();
        let declared = |kind| all.iter().filter(move |of| of.declared.is_some() && of.thing.kind == kind);
        let own = self.cursor.around.first().map_or("", |(_, name)| *name);
        let name = |of: &Mention<'_>| of.thing.name.to_owned();
        match kind {
            RefKind::Service => {
                let ports = declared(RefKind::Port).filter(|of| of.within != own);
                let ports = ports.map(|of| format!("{}/{}", of.within, of.thing.name));
                ports.chain(self.ports().filter(|(of, _)| *of != own).map(|(of, port)| service(of, port))).collect()
            }
            RefKind::Port => {
                let ports = declared(kind).filter(|of| of.within == own).map(name);
                ports.chain(self.ports().filter(|(of, _)| *of == own).map(|(_, port)| port.to_owned())).collect()
            }
            RefKind::Vip => {
                let to = self.cursor.props.iter().find(|(key, _)| matches!(*key, "to" | "from"));
                let to = to.map_or("", |(_, raw)| content(raw));
                let to = to.split('/').next().unwrap_or("");
                declared(kind).filter(|of| of.within == to).map(name).collect()
            }
            // A `server` is a node of another component.
            RefKind::Node => {
                let elsewhere = self.cursor.node == "server";
                declared(kind).filter(|of| (of.within == own) != elsewhere).map(name).collect()
            }
            RefKind::Host | RefKind::Network | RefKind::Secret | RefKind::Component | RefKind::Rule => {
                declared(kind).map(name).collect()
            }
        }
    }

    /// The ports of all components: those that are declared, and those that their programs open.
    fn ports(&self) -> impl Iterator<Item = (&str, &str)> {
        self.analysis.system().into_iter().flat_map(|system| {
            system.components.values().flat_map(|component| {
                let first = component.units.first().map(|unit| &system.units[*unit].listens);
                let ports = first.into_iter().flatten().map(|listen| system.listens[*listen].name.as_str());
                ports.map(|port| (component.name.value.as_str(), port))
            })
        })
    }
}

/// A port as `to=` names it: an application has only one.
fn service(component: &str, port: &str) -> String {
    if port == "main" { component.to_owned() } else { format!("{component}/{port}") }
}

/// A place to fill in, as editors write it, with the quotes that its value needs.
fn to_fill(slot: &Slot, number: usize) -> String {
    match slot.ty {
        Type::Integer | Type::Port | Type::Bool | Type::Scalar | Type::Setting => format!("${{{number}}}"),
        _ => format!("\"${{{number}}}\""),
    }
}
