//! The values of a compose file, in any layout: with native keys, the user's templates, and edits on a host.

use std::borrow::Cow;

use crate::readers::yaml::{self, Budget, Kind, Node, Schema, Typed};
use crate::source::{self, SourceMap};

/// How many values the aliases of a file may add.
const ALIASED: u32 = 1 << 20;

/// A compose file, with its aliases and `<<` expanded.
#[derive(Default)]
pub(crate) struct ComposeFile<'a> {
    pub(crate) root: Value<'a>,
    /// Whether all of the text was read. If not, a key that `root` lacks may still be in the file.
    pub(crate) is_whole: bool,
}

/// A value, without its quotes and comments.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) enum Value<'a> {
    #[default]
    Null,
    /// A string; owned if it has escapes or several lines.
    Text(Cow<'a, str>),
    /// A number, a boolean or a time, as it is written.
    Other(&'a str),
    List(Vec<Value<'a>>),
    /// Sorted by key: Compose ignores the order of a mapping.
    Map(Vec<(&'a str, Value<'a>)>),
}

static NULL: Value<'static> = Value::Null;

impl<'a> ComposeFile<'a> {
    pub(crate) fn read(text: &'a str) -> Self {
        let mut sources = SourceMap::new();
        let Some(id) = sources.add_as(source::Kind::Adopted, "docker-compose.yml", text) else {
            return Self::default();
        };
        let (documents, _) = yaml::read(sources.get(id));
        let mut budget = Budget::new(source::offset(text.len()).saturating_add(ALIASED));
        let root = documents.roots().next().map_or(Some(Value::Null), |root| Value::of(root, text, &mut budget, 0));
        let is_whole = root.is_some() && documents.is_complete() && documents.roots().len() < 2;
        Self { root: root.unwrap_or_default(), is_whole }
    }
}

impl<'a> Value<'a> {
    /// `None`: its aliases lead nowhere, or stand for too much.
    fn of(node: Node<'_>, text: &'a str, budget: &mut Budget, depth: usize) -> Option<Self> {
        budget.take().ok()?;
        let node = node.target().filter(|_| depth <= yaml::MAX_DEPTH)?;
        Some(match (node.kind(), node.typed(Schema::Go)) {
            (Kind::Sequence, _) => {
                Self::List(node.items().map(|item| Self::of(item, text, budget, depth + 1)).collect::<Option<_>>()?)
            }
            (Kind::Mapping, _) => {
                let mut entries = Vec::new();
                for merged in yaml::merged(node, budget, |_| true).ok()? {
                    let yaml::Entry { key, value } = merged.entry;
                    entries.push((written(key, text), Self::of(value, text, budget, depth + 1)?));
                }
                entries.sort_by_key(|(key, _)| *key);
                Self::Map(entries)
            }
            (_, Typed::Null) => Self::Null,
            (_, Typed::Text(_)) if node.is_literal() => Self::Text(written(node, text).into()),
            (_, Typed::Text(decoded)) => Self::Text(decoded.to_owned().into()),
            _ => Self::Other(written(node, text)),
        })
    }

    /// The value of a key; null if there is none.
    pub(crate) fn get(&self, key: &str) -> &Self {
        match self.entries().iter().find(|(name, _)| *name == key) {
            Some((_, value)) => value,
            None => &NULL,
        }
    }

    pub(crate) fn is_set(&self) -> bool {
        !matches!(self, Self::Null)
    }

    /// The entries of a mapping; none for other values.
    pub(crate) fn entries(&self) -> &[(&'a str, Self)] {
        if let Self::Map(entries) = self { entries } else { &[] }
    }

    /// The items of a list; none for other values.
    pub(crate) fn items(&self) -> &[Self] {
        if let Self::List(items) = self { items } else { &[] }
    }

    /// A scalar without escapes, such as a name, an address or a number; empty for other values.
    pub(crate) fn word(&self) -> &'a str {
        match *self {
            Self::Text(Cow::Borrowed(word)) | Self::Other(word) => word,
            _ => "",
        }
    }
}

/// A scalar as a slice of `text`. One with escapes keeps them, and its quotes.
/// `text` is the only source of its map, so spans are offsets into it.
fn written<'a>(node: Node<'_>, text: &'a str) -> &'a str {
    let (start, span) = (node.text_start() as usize, node.span());
    let range =
        if node.is_literal() { start..start + node.text().len() } else { span.start as usize..span.end as usize };
    text.get(range).unwrap_or_default()
}
