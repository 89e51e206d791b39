use std::borrow::Cow;
use std::sync::Arc;

use crate::source::{Span, Spanned};

/// A `rabbitmq.conf` that was read.
pub struct Conf {
    pub(super) text: Arc<str>,
    pub(super) base: u32,
    pub(super) settings: Vec<SettingData>,
    /// The paths after `include`: start and end.
    pub(super) includes: Vec<(u32, u32)>,
    pub(super) comments: Vec<(u32, u32)>,
    pub(super) complete: bool,
}

/// Offsets are local to the text.
#[derive(Clone, Copy, Debug)]
pub(super) struct SettingData {
    pub key: (u32, u32),
    /// With its quotes.
    pub value: (u32, u32),
    pub quotes: Quotes,
}

/// What is around a value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Quotes {
    /// Nothing: the value ends with the line, or before a `#`.
    None,
    /// `'…'`, since RabbitMQ 3.13.7 and 4.0.1.
    Single,
    /// `'''…'''`, since RabbitMQ 4.2.1. The value may have several lines.
    Triple,
}

/// One setting: a handle, cheap to copy.
#[derive(Clone, Copy)]
pub struct Setting<'a> {
    conf: &'a Conf,
    data: &'a SettingData,
}

impl Conf {
    /// All settings in order, repeated ones included.
    pub fn settings(&self) -> impl DoubleEndedIterator<Item = Setting<'_>> + ExactSizeIterator {
        self.settings.iter().map(|data| Setting { conf: self, data })
    }

    /// The setting with this key that counts: the last one. A dot that is a part of a name is written `\.`.
    #[must_use]
    pub fn get(&self, key: &str) -> Option<Setting<'_>> {
        self.settings().rfind(|setting| setting.key().value == key)
    }

    /// The settings whose keys continue this one, with the rest of their keys: under `listeners.tcp`, the rest of `listeners.tcp.default`
    /// is `default`.
    pub fn under<'a>(&'a self, key: &'a str) -> impl Iterator<Item = (&'a str, Setting<'a>)> {
        self.settings().filter_map(move |setting| {
            let rest = setting.key().value.strip_prefix(key)?.strip_prefix('.')?;
            Some((rest, setting))
        })
    }

    /// The paths of other files that belong to this one. They may contain `*`, and are relative to its folder.
    pub fn includes(&self) -> impl ExactSizeIterator<Item = Spanned<&str>> {
        self.includes.iter().map(|(start, end)| Spanned::new(self.piece(*start, *end), self.global(*start, *end)))
    }

    /// The comments in order, from `#` to the end of the line.
    pub fn comments(&self) -> impl ExactSizeIterator<Item = Span> {
        self.comments.iter().map(|(start, end)| self.global(*start, *end))
    }

    /// Whether the text has no syntax error. If it has one, settings may be missing, so nothing follows from an absence.
    #[must_use]
    pub const fn is_complete(&self) -> bool {
        self.complete
    }

    /// Exactly the text that was read. Without errors, each character of it is white space, `=`, the word `include`, or in a key, a value, a
    /// path or a comment.
    #[must_use]
    pub fn print(&self) -> &str {
        &self.text
    }

    fn global(&self, start: u32, end: u32) -> Span {
        Span::new(self.base + start, self.base + end)
    }

    fn piece(&self, start: u32, end: u32) -> &str {
        self.text.get(start as usize..end as usize).unwrap_or("")
    }
}

impl std::fmt::Debug for Conf {
    /// Without the values, which may be secrets.
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_list().entries(self.settings()).finish()
    }
}

impl<'a> Setting<'a> {
    /// The key as it is written.
    #[must_use]
    pub fn key(self) -> Spanned<&'a str> {
        let (start, end) = self.data.key;
        Spanned::new(self.conf.piece(start, end), self.conf.global(start, end))
    }

    /// The parts of the key between its dots, with `\.` replaced by a dot.
    pub fn names(self) -> impl Iterator<Item = Cow<'a, str>> {
        let mut rest = Some(self.key().value);
        std::iter::from_fn(move || {
            let text = rest?;
            let dot = text.bytes().enumerate().position(|(at, byte)| byte == b'.' && !text[..at].ends_with('\\'));
            rest = dot.map(|at| &text[at + 1..]);
            let name = &text[..dot.unwrap_or(text.len())];
            Some(if name.contains('\\') { Cow::Owned(name.replace("\\.", ".")) } else { Cow::Borrowed(name) })
        })
    }

    /// The value, without its quotes. The span includes them.
    #[must_use]
    pub fn value(self) -> Spanned<&'a str> {
        let (start, end) = self.data.value;
        let written = self.conf.piece(start, end);
        let value = match self.data.quotes {
            Quotes::None => written,
            Quotes::Single => written.trim_matches('\''),
            Quotes::Triple => written.trim_matches(['\'', '\n', '\r']),
        };
        Spanned::new(value, self.conf.global(start, end))
    }

    /// What is around the value.
    #[must_use]
    pub const fn quotes(self) -> Quotes {
        self.data.quotes
    }

    /// The value as releases without quotes read it: before 3.13.7, and 4.0.0.
    #[must_use]
    pub fn in_old_releases(self) -> &'a str {
        let written = self.conf.piece(self.data.value.0, self.data.value.1);
        let end = memchr::memchr2(b'#', b'\n', written.as_bytes()).unwrap_or(written.len());
        if end == written.len() { written } else { written[..end].trim_end_matches([' ', '\t', '\r']) }
    }
}

impl std::fmt::Debug for Setting<'_> {
    /// Without the value, which may be a secret.
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} at {:?}", self.key().value, self.value().span)
    }
}
