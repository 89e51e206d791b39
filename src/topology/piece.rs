//! `use PIECE name=NAME …`: a file of a topology with the values of one `use` in it.
//!
//! A piece is read like an included file. Its text is copied with the values in the place of `{{name}}` and `{{PARAMETER}}`; lines stay
//! where they are. So every later phase sees nothing but nodes with places.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use crate::diagnostic::Diagnostic;
use crate::pieces;
use crate::schema::{self, Parameter, Schema, Type, quoted, value};
use crate::source::{SourceMap, Span};
use crate::suggest::closest;
use crate::syntax::{self, Document, Node, Prop, Value};

mod mistakes;

/// The word in double braces for the folder of the piece, relative to that of the topology.
const FOLDER: &str = "piece-folder";

/// The text of a piece of hacc.
pub(super) fn standard(name: &str) -> Option<&'static str> {
    pieces::all().find(|(known, _)| *known == name).map(|(_, text)| text)
}

/// Whether a `use` names a file, and not a piece of hacc.
pub(super) fn is_file(name: &str) -> bool {
    name.contains(['/', '.'])
}

/// The language of `use` for a piece of hacc, for `hacc explain`.
#[must_use]
pub fn piece_language(name: &str) -> Option<Schema> {
    let text = standard(name)?;
    let mut sources = SourceMap::new();
    let id = sources.add(format!("{name}.kdl"), text)?;
    let (document, _) = syntax::read(sources.get(id));
    let piece = Piece::of(name, &document)?;
    let doc = piece.doc;
    // One row for each parameter is enough, also for those with several values.
    let parameters = piece.parameters.into_iter().map(|parameter| Parameter { many: false, ..parameter });
    Some(Schema::of_piece(name, doc, &parameters.collect::<Vec<_>>()))
}

/// Moves what is said about a value that a piece took from its `use` to the `use`, and says it once.
pub fn at_their_use(found: Vec<Diagnostic>, sources: &SourceMap) -> Vec<Diagnostic> {
    let mut before = BTreeSet::new();
    let moved = found.into_iter().filter_map(|mut diagnostic| {
        let mut is_moved = false;
        for label in &mut diagnostic.labels {
            if let Some(from) = sources.given(label.span) {
                (label.span, is_moved) = (from, true);
            }
        }
        let first = diagnostic.labels.first().map(|label| label.span);
        (!is_moved || before.insert((diagnostic.message.clone(), first))).then_some(diagnostic)
    });
    moved.collect()
}

/// The report on a piece that does not exist.
pub(super) fn unknown(written: Value<'_>, name: &str) -> Diagnostic {
    let names: Vec<String> = pieces::all().map(|(name, _)| format!("`{name}`")).collect();
    let near = closest(name, pieces::all().map(|(name, _)| name));
    Diagnostic::new("unknown-piece", format!("hacc has no piece {}", schema::shown(name)))
        .label(written.span(), "not a piece of hacc")
        .help(match near {
            Some(near) => format!("did you mean `{near}`?"),
            None => format!("its pieces are {}; for one of your own, write the path of its file", names.join(", ")),
        })
}

/// A piece and its parameters.
pub(super) struct Piece<'d> {
    document: &'d Document,
    doc: &'d str,
    parameters: Vec<Parameter>,
    /// The language in which `use` is written for this piece.
    language: Schema,
}

impl<'d> Piece<'d> {
    /// Reads the declaration of a piece; `None`: the file has none.
    pub fn of(name: &str, document: &'d Document) -> Option<Self> {
        let declared = document.nodes().find(|node| node.name() == "piece")?;
        let doc = declared.arg(0).and_then(Value::as_str).unwrap_or_default();
        let parameters: Vec<Parameter> =
            declared.children().filter(|node| node.name() == "parameter").filter_map(parameter).collect();
        let language = Schema::of_piece(name, doc, &parameters);
        Some(Self { document, doc, parameters, language })
    }

    /// Everything that is wrong with a `use` of this piece.
    pub fn check(&self, node: Node<'_>) -> Vec<Diagnostic> {
        let mut found = schema::check(&self.language, [node], None);
        let missing = self.parameters.iter().filter(|parameter| parameter.required && parameter.many);
        for parameter in missing.filter(|of| node.prop(&of.name).is_none() && child(node, &of.name).is_none()) {
            found.push(
                Diagnostic::new("missing-property", format!("`use` lacks `{}=`", parameter.name))
                    .label(node.name_span(), "needed by this piece")
                    .note(parameter.doc.clone())
                    .help(format!("write {}=\"…\"", parameter.name)),
            );
        }
        for parameter in self.parameters.iter().filter(|parameter| parameter.many) {
            if let (Some(prop), Some(list)) = (node.prop(&parameter.name), child(node, &parameter.name)) {
                found.push(
                    Diagnostic::new("parameter-twice", format!("`{}` is set twice", parameter.name))
                        .label(list.span(), "again")
                        .label(prop.span(), "first here")
                        .help("keep one of them"),
                );
            }
        }
        if found.is_empty() {
            found.extend(mistakes::of_use(self.document, node));
        }
        found
    }

    /// The words in double braces that are probably parameters, misspelt, in the text that [`Self::filled`] gave.
    pub fn misspelt(&self, filled: &Document) -> Vec<Diagnostic> {
        let names = self.parameters.iter().map(|parameter| parameter.name.as_str());
        mistakes::misspelt(filled, &names.chain(["name", FOLDER]).collect::<Vec<_>>())
    }

    /// The text of the piece with the values of this `use`; where each whole value is in it, and where it was written.
    pub fn filled(&self, node: Node<'_>, folder: &str) -> (String, Vec<(Range<usize>, Span)>) {
        let mut values = BTreeMap::from([(FOLDER, vec![Given { text: quoted(folder), from: Span::NONE }])]);
        for parameter in &self.parameters {
            let list = child(node, &parameter.name).into_iter().flat_map(Node::args).collect::<Vec<_>>();
            let set = node.prop(&parameter.name).map(Prop::value).into_iter().chain(list);
            let mut given: Vec<Given> = set.map(Given::of).collect();
            if given.is_empty() {
                given.extend(parameter.default.clone().map(|text| Given { text, from: Span::NONE }));
            }
            values.insert(&parameter.name, given);
        }
        values.insert("name", node.prop("name").map(|name| Given::of(name.value())).into_iter().collect());
        let mut edits = Vec::new();
        for node in self.document.all_nodes().filter(|node| !matches!(node.name(), "piece" | "parameter")) {
            for value in node.args() {
                match filled(value, &values) {
                    Some(Filled::Nothing) => {
                        edits.push((node.span().start, node.span().start, "/-".to_owned(), Span::NONE));
                    }
                    Some(Filled::Text(text, from)) => {
                        // A variable takes only text.
                        let is_bare = node.name() == "env" && !text.contains('"');
                        let text = if is_bare { quoted(text.trim_start_matches('#')) } else { text };
                        edits.push((value.span().start, value.span().end, text, from));
                    }
                    None => {}
                }
            }
            for prop in node.props() {
                match filled(prop.value(), &values) {
                    Some(Filled::Nothing) => {
                        edits.push((prop.span().start, prop.span().start, "/-".to_owned(), Span::NONE));
                    }
                    Some(Filled::Text(text, from)) => {
                        let at = prop.value().span();
                        edits.push((at.start, at.end, text, from));
                    }
                    None => {}
                }
            }
        }
        edits.sort();
        edits.dedup();
        let (text, base) = (self.document.text(), self.document.base());
        let (mut out, mut done, mut given) = (String::with_capacity(text.len() + 256), 0, Vec::new());
        for (start, end, new, from) in edits {
            let (start, end) = ((start - base) as usize, (end - base) as usize);
            out.push_str(&text[done..start]);
            if from.is_some() {
                given.push((out.len()..out.len() + new.len(), from));
            }
            out.push_str(&new);
            done = end;
        }
        out.push_str(&text[done..]);
        (out, given)
    }
}

/// The list of values of a parameter.
fn child<'a>(node: Node<'a>, name: &str) -> Option<Node<'a>> {
    node.children().find(|child| child.name() == name)
}

fn parameter(node: Node<'_>) -> Option<Parameter> {
    let text = |key: &str| node.prop(key).and_then(|prop| prop.value().as_str());
    let is = |key: &str| node.prop(key).and_then(|prop| prop.value().as_bool()).unwrap_or(false);
    let word = text("type").unwrap_or("string");
    let ty = match word {
        "host" | "network" | "secret" => Type::of_word(&format!("ref:{word}")),
        _ => Type::of_word(word),
    };
    Some(Parameter {
        name: value::name(node.arg(0)?).ok()?.to_owned(),
        // A mistake in the declaration is reported at its place, and not as an unknown property of the `use`.
        ty: ty.unwrap_or(Type::Scalar),
        doc: text("doc").unwrap_or_default().to_owned(),
        default: node.prop("default").map(|prop| Given::of(prop.value()).text),
        required: is("required"),
        many: is("many"),
    })
}

/// A value as it is written in a text of KDL: `"1GiB"`, `3306`, `#true`.
#[derive(Clone, Debug)]
struct Given {
    text: String,
    /// Its place in the `use`; none for a default.
    from: Span,
}

impl Given {
    fn of(value: Value<'_>) -> Self {
        let text = match value.as_str() {
            Some(text) => quoted(text),
            // Other programs do not read `1_000`.
            None if value::integer(value).is_ok() => value.raw().replace('_', ""),
            None => value.raw().to_owned(),
        };
        Self { text, from: value.span() }
    }

    /// The value as a part of a longer text in quotes.
    fn inner(&self) -> &str {
        let text = self.text.strip_prefix('"').and_then(|text| text.strip_suffix('"'));
        // `#true` is true for other programs.
        text.unwrap_or(self.text.trim_start_matches('#'))
    }
}

/// What becomes of a value of the piece.
enum Filled {
    /// The new text, and the place of the value if it is nothing but that.
    Text(String, Span),
    /// It consists of a parameter without a value.
    Nothing,
}

/// `None`: the value has no parameter in it.
fn filled(value: Value<'_>, values: &BTreeMap<&str, Vec<Given>>) -> Option<Filled> {
    let (raw, text) = (value.raw(), value.as_str()?);
    let given = |inside: &str| {
        let (name, number) = inside.split_once('.').unwrap_or((inside, "1"));
        let given = values.get(name)?;
        let number = number.parse::<usize>().ok()?.checked_sub(1)?;
        // One value stands for all.
        Some(if given.len() == 1 { given.first() } else { given.get(number) })
    };
    if let Some(of) = text.strip_prefix("{{").and_then(|rest| rest.strip_suffix("}}")).and_then(given) {
        return Some(of.map_or(Filled::Nothing, |given| Filled::Text(given.text.clone(), given.from)));
    }
    let (mut out, mut rest, mut any) = (String::new(), raw, false);
    // In a raw string, a value is written without escapes.
    let is_raw = raw.starts_with('#');
    while let Some((before, after)) = rest.split_once("{{") {
        out.push_str(before);
        let known = after.split_once("}}").and_then(|(inside, after)| Some((given(inside)?, after)));
        let Some((of, after)) = known else {
            out.push_str("{{");
            rest = after;
            continue;
        };
        any = true;
        let of = of.map_or("", Given::inner);
        out.push_str(&if is_raw { of.replace("\\\"", "").replace("\\\\", "\\") } else { of.to_owned() });
        rest = after;
    }
    out.push_str(rest);
    any.then_some(Filled::Text(out, Span::NONE))
}
