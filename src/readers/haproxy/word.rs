use std::borrow::Cow;

use super::file::File;
use super::scan::{self, Piece, piece};
use crate::readers::template::has_placeholder;
use crate::source::Span;

/// A word of a line.
#[derive(Clone, Copy, Debug)]
pub struct Word<'a> {
    pub(super) file: &'a File,
    pub(super) start: u32,
    pub(super) end: u32,
}

/// An environment variable in a word.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Variable<'a> {
    /// Its name. HAProxy itself sets `.FILE`, `.LINE` and `.SECTION`.
    pub name: &'a str,
    /// The value if the variable is not set: `80` in `"${PORT-80}"`.
    pub default: Option<&'a str>,
    /// Whether each word of the value becomes a word of the line: `"${SERVERS[*]}"`.
    pub splits: bool,
    /// From `$` to the end of the name, or to `}`.
    pub span: Span,
}

impl<'a> Word<'a> {
    /// As it is written, quotes included.
    #[must_use]
    pub fn raw(self) -> &'a str {
        self.file.text.get(self.start as usize..self.end as usize).unwrap_or("")
    }

    /// Its place, quotes included.
    #[must_use]
    pub fn span(self) -> Span {
        self.file.global(self.start, self.end)
    }

    /// Without quotes and escapes. Variables stay as they are written: see [`Self::resolve`].
    ///
    /// An escape such as `\xFF` can make bytes that are no text. Each is replaced by U+FFFD.
    #[must_use]
    pub fn value(self) -> Cow<'a, str> {
        self.decode(|variable| Some(self.written(variable))).unwrap_or_default()
    }

    /// Its value with these environment variables; for one that `known` does not have, its default.
    ///
    /// `None` if a variable has neither, or if it does not become exactly one word.
    #[must_use]
    pub fn resolve<'v>(self, known: impl Fn(&str) -> Option<&'v str>) -> Option<Cow<'a, str>>
    where
        'a: 'v,
    {
        let one = |value: &&str| !value.is_empty() && !value.contains(|c: char| c.is_ascii_whitespace());
        self.decode(|variable| known(variable.name).or(variable.default).filter(|value| !variable.splits || one(value)))
    }

    /// Whether its value is exactly this.
    #[must_use]
    pub fn is(self, value: &str) -> bool {
        let raw = self.raw();
        raw == value || (raw.len() > value.len() && self.value() == value)
    }

    /// Whether a part of it is in quotes.
    #[must_use]
    pub fn is_quoted(self) -> bool {
        self.pieces().any(|(piece, _)| piece == Piece::Quote)
    }

    /// Whether the file does not tell its value, because it contains an environment variable or the placeholder of a template.
    #[must_use]
    pub fn is_dynamic(self) -> bool {
        self.variables().next().is_some() || has_placeholder(self.raw())
    }

    /// The environment variables in it. HAProxy replaces variables only in double quotes.
    pub fn variables(self) -> impl Iterator<Item = Variable<'a>> {
        self.pieces().filter_map(move |(piece, at)| match piece {
            Piece::Variable(found) => Some(self.variable(found, at)),
            _ => None,
        })
    }

    /// `None` if `replace` has no value for a variable.
    fn decode<'v>(self, replace: impl Fn(Variable<'a>) -> Option<&'v str>) -> Option<Cow<'a, str>> {
        let raw = self.raw();
        if memchr::memchr3(b'"', b'\'', b'\\', raw.as_bytes()).is_none() {
            return Some(Cow::Borrowed(raw));
        }
        let inner = raw.strip_prefix(['"', '\'']).and_then(|rest| rest.strip_suffix(['"', '\'']));
        if let Some(inner) = inner
            && !inner.contains(['"', '\'', '\\', '$'])
        {
            return Some(Cow::Borrowed(inner));
        }
        let mut out = Vec::with_capacity(raw.len());
        for (piece, at) in self.pieces() {
            match piece {
                Piece::Text(length) | Piece::Placeholder(length) => {
                    out.extend_from_slice(&raw.as_bytes()[at..at + length]);
                }
                Piece::Escape(byte, _) => out.push(byte),
                Piece::Variable(found) => out.extend_from_slice(replace(self.variable(found, at))?.as_bytes()),
                Piece::Quote => {}
                // Only in a line that HAProxy refuses.
                Piece::End | Piece::Fault(..) => {
                    out.extend_from_slice(&raw.as_bytes()[at..]);
                    break;
                }
            }
        }
        let lossy = |error: std::string::FromUtf8Error| String::from_utf8_lossy(error.as_bytes()).into_owned();
        Some(Cow::Owned(String::from_utf8(out).unwrap_or_else(lossy)))
    }

    /// Its pieces, each with its offset in the word.
    fn pieces(self) -> impl Iterator<Item = (Piece, usize)> {
        let bytes = self.raw().as_bytes();
        let (mut at, mut quote) = (0, 0);
        std::iter::from_fn(move || {
            let start = at;
            let found = (at < bytes.len()).then(|| piece(bytes, at, quote))?;
            at = match found {
                Piece::Text(length) | Piece::Escape(_, length) | Piece::Placeholder(length) => at + length,
                Piece::Variable(variable) => variable.end,
                Piece::Quote => {
                    quote = if quote == 0 { bytes[at] } else { 0 };
                    at + 1
                }
                Piece::End | Piece::Fault(..) => bytes.len(),
            };
            Some((found, start))
        })
    }

    #[allow(clippy::cast_possible_truncation)] // a text has less than 4 GiB
    fn variable(self, found: scan::Variable, at: usize) -> Variable<'a> {
        let text = |(start, end): (usize, usize)| &self.raw()[start..end];
        Variable {
            name: text(found.name),
            default: found.default.map(text),
            splits: found.splits,
            span: self.file.global(self.start + at as u32, self.start + found.end as u32),
        }
    }

    fn written(self, variable: Variable<'a>) -> &'a str {
        let local = |offset: u32| (offset - self.file.base) as usize;
        self.file.text.get(local(variable.span.start)..local(variable.span.end)).unwrap_or("")
    }
}
