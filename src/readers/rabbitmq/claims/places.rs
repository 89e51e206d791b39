//! JSON in files and in arguments of scripts: where its parts are.

use super::calls::Arg;
use crate::readers::json::{self, Kind, Value};
use crate::source::{Kind as SourceKind, SourceMap, Span, Spanned};
use crate::values::PolicyValue;

/// Where the parts of a tree are in the common space of offsets.
#[derive(Clone, Copy, Debug)]
pub(super) enum Placement {
    /// Where the tree has them: it was read from a file.
    Same,
    /// In an argument that has each byte of the text: from the first offset to the second one.
    Moved(u32, u32),
    /// In an argument with quotes or variables: the argument as a whole.
    Whole(Span),
}

impl Placement {
    pub fn at(self, span: Span) -> Span {
        match self {
            Self::Same => span,
            Self::Moved(from, to) => Span::new(span.start - from + to, span.end - from + to),
            Self::Whole(whole) => whole,
        }
    }

    /// A text.
    pub fn text(self, value: Value<'_>) -> Spanned<String> {
        Spanned::new(value.text().to_owned(), self.at(value.span()))
    }

    /// A value as policies and arguments have it.
    pub fn plain(self, value: Value<'_>) -> Spanned<PolicyValue> {
        let plain = match value.kind() {
            Kind::Bool => PolicyValue::Bool(value.as_bool() == Some(true)),
            Kind::List => PolicyValue::List(value.items().map(|item| item.text().to_owned()).collect()),
            _ => value.as_integer().map_or_else(|| PolicyValue::Text(value.text().to_owned()), PolicyValue::Integer),
        };
        Spanned::new(plain, self.at(value.span()))
    }

    /// The keys of an object and their values.
    pub fn pairs(self, object: Value<'_>) -> Vec<(Spanned<String>, Spanned<PolicyValue>)> {
        let pair = |entry: json::Entry<'_>| {
            (Spanned::new(entry.key.value.to_owned(), self.at(entry.key.span)), self.plain(entry.value))
        };
        object.entries().map(pair).collect()
    }
}

/// Reads JSON that is an argument; `None` if it is not JSON.
pub(super) fn read(arg: &Arg) -> Option<(json::Tree, Placement)> {
    let mut sources = SourceMap::new();
    let source = sources.add_as(SourceKind::Adopted, "", arg.text.value.as_str())?;
    let source = sources.get(source);
    let (tree, problems) = json::read(source);
    let places = match arg.exact {
        Some(start) => Placement::Moved(source.base(), start),
        None => Placement::Whole(arg.text.span),
    };
    problems.is_empty().then_some((tree, places))
}
