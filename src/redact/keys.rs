//! Passwords in the parsed keys of Compose and Consul, however their text spells them.
//!
//! The rule, the stored text, the modes of files, comparisons and reports all ask [`passwords_in_keys`].

use std::collections::BTreeMap;
use std::ops::Range;

use crate::readers::native::{normalize, read_unchecked};
use crate::secret_scan::commands::{merged, passwords_in, passwords_in_words};
use crate::secret_scan::harmless::is_plain;
use crate::secret_scan::names::{has_unnamed_secret, names_secret};
use crate::source::Span;
use crate::system::native::{Content, Data, Entry, Format, SECRET_MARK};

use super::{WITHHELD, has_plain_password};

/// A password in plain text, within a scalar.
pub struct KeyPassword<'e> {
    /// The scalar.
    pub entry: &'e Entry,
    place: Range<usize>,
}

impl<'e> KeyPassword<'e> {
    fn text(&self) -> &'e str {
        &self.entry.text()[self.place.clone()]
    }

    /// What to search files for. A word is found only apart from others, and not in `-pWORD`: then the whole scalar counts too.
    #[must_use]
    pub fn forms(&self) -> [&'e str; 2] {
        let text = self.text();
        [text, if is_plain(text) || text.len() < super::known::SHORTEST { self.entry.text() } else { text }]
    }
}

/// The passwords in these keys, at any depth. Where its place in a value is not known, the whole value is the password.
#[must_use]
pub fn passwords_in_keys(entries: &[Entry]) -> Vec<KeyPassword<'_>> {
    let mut found = Vec::new();
    for entry in entries {
        add(entry, &mut found);
    }
    found.retain(|password| !password.place.is_empty() && !password.text().contains(SECRET_MARK));
    found
}

fn add<'e>(entry: &'e Entry, found: &mut Vec<KeyPassword<'e>>) {
    let whole = |entry: &'e Entry| KeyPassword { entry, place: 0..entry.text().len() };
    match &entry.value {
        Data::Map(entries) => {
            for inner in entries {
                add(inner, found);
            }
        }
        Data::List(items, _) => {
            let words: Vec<&str> = items.iter().map(Entry::text).collect();
            let line = words.join(" ");
            if has_plain_password("", &line) {
                let places = passwords_in_words(&words);
                if places.is_empty() || has_unnamed_secret("", &line) {
                    found.extend(items.iter().map(whole));
                } else {
                    found.extend(places.into_iter().map(|(n, place)| KeyPassword { entry: &items[n], place }));
                }
            }
            for item in items.iter().filter(|item| !item.children().is_empty()) {
                add(item, found);
            }
        }
        Data::Text(text) | Data::Plain(text)
            if written_out(text).is_some_and(|value| has_plain_password(&entry.key, value)) =>
        {
            let mut places = passwords_in(text);
            if super::had_private_key(text) {
                places = text.match_indices(WITHHELD).map(|(at, _)| at..at + WITHHELD.len()).collect();
            }
            if places.is_empty() || names_secret(&entry.key) || has_unnamed_secret(&entry.key, text) {
                found.push(whole(entry));
            } else {
                found.extend(places.into_iter().map(|place| KeyPassword { entry, place }));
            }
        }
        _ => {}
    }
}

/// The value that a scalar has itself. Compose takes `null` and `$NAME` from its own environment, and reads `$$` as `$`.
fn written_out(text: &str) -> Option<&str> {
    match text.strip_prefix('$') {
        Some(rest) => rest.starts_with('$').then_some(rest),
        None => (text != "null").then_some(text),
    }
}

/// The format of a section whose text has keys.
pub(super) fn format_of(section: &str) -> Option<Format> {
    match section {
        "compose" => Some(Format::Compose),
        "consul" => Some(Format::Consul),
        _ => None,
    }
}

/// The keys of a native text, as far as it can be read.
pub(super) struct Keys {
    /// `None`: it has lines, and no keys.
    format: Option<Format>,
    written: Content,
    /// In the form that the rule sees: a variable is a key, and not an item `NAME=VALUE`.
    normal: Vec<Entry>,
}

/// For each scalar, the places of its passwords. They count from its end, because its normal form may lack `NAME=`.
type Masks = BTreeMap<Span, Vec<[usize; 2]>>;

impl Keys {
    pub(super) fn of(format: Option<Format>, text: &str) -> Self {
        let written = format.map_or_default(|format| read_unchecked(format, text));
        let mut normal = written.entries.clone();
        if format == Some(Format::Compose) {
            normal.iter_mut().for_each(normalize);
        }
        Self { format, written, normal }
    }

    pub(super) fn passwords(&self) -> Vec<&str> {
        passwords_in_keys(&self.normal).iter().map(KeyPassword::text).collect()
    }

    /// Whether `masked` has only [`WITHHELD`] in their places. A password that is no longer found may merely have lost its name.
    pub(super) fn are_withheld_in(&self, masked: &str) -> bool {
        let masked = Self::of(self.format, masked);
        let left = masked.passwords();
        left.len() >= self.passwords().len() && left.iter().all(|text| text.replace(WITHHELD, "").trim().is_empty())
    }

    /// A text with the same meaning, but with [`WITHHELD`] for each password.
    pub(super) fn rewritten(&self) -> Option<String> {
        let mut masks = Masks::new();
        for KeyPassword { entry, place } in passwords_in_keys(&self.normal) {
            masks.entry(entry.at).or_default().push([place.start, place.end].map(|at| entry.text().len() - at));
        }
        let pairs = self.pairs(&self.written.entries, &masks);
        let text = if self.format? == Format::Compose { pairs.join("\n") } else { enclosed('{', &pairs, '}') };
        let names = self.written.secrets.iter().map(|name| &name.value);
        Some(
            names.fold(text, |text, name| {
                text.replace(&format!("{SECRET_MARK}{name}_"), &format!("${{secret:{name}}}"))
            }),
        )
    }

    fn pairs(&self, entries: &[Entry], masks: &Masks) -> Vec<String> {
        let pair = |entry: &Entry| {
            let is_word =
                !entry.key.is_empty() && entry.key.chars().all(|c| c.is_ascii_alphanumeric() || "_-.".contains(c));
            let is_bare = is_word && !entry.is_quoted && self.format == Some(Format::Compose);
            format!("{}: {}", if is_bare { entry.key.clone() } else { quoted(&entry.key) }, self.value(entry, masks))
        };
        entries.iter().map(pair).collect()
    }

    fn value(&self, entry: &Entry, masks: &Masks) -> String {
        let value = match &entry.value {
            Data::Reset => "!reset null".to_owned(),
            Data::Map(entries) => enclosed('{', &self.pairs(entries, masks), '}'),
            Data::List(items, _) => {
                enclosed('[', &items.iter().map(|item| self.value(item, masks)).collect::<Vec<_>>(), ']')
            }
            Data::Text(text) | Data::Plain(text) => {
                let from_ends = masks.get(&entry.at).into_iter().flatten();
                let places =
                    from_ends.map(|[start, end]| text.len().saturating_sub(*start)..text.len().saturating_sub(*end));
                let places = merged(places.filter(|place| text.get(place.clone()).is_some()).collect());
                let masked = withheld(text, &places, false);
                let is_bare = matches!(entry.value, Data::Plain(_))
                    && (places.is_empty() || self.format == Some(Format::Compose));
                if is_bare { masked } else { quoted(&masked) }
            }
        };
        if entry.overrides { format!("!override {value}") } else { value }
    }
}

/// The text with [`WITHHELD`] at these [merged] places. A `#` in them may begin a comment, which can be kept.
pub(super) fn withheld(text: &str, places: &[Range<usize>], keeps_comments: bool) -> String {
    let (mut out, mut done) = (String::new(), 0);
    for place in places {
        let sign = if keeps_comments && text[place.clone()].contains('#') { "#" } else { "" };
        out.extend([&text[done..place.start], WITHHELD, sign]);
        done = place.end;
    }
    out + &text[done..]
}

/// One item per line: a search by words takes the rest of a line for the password.
fn enclosed(open: char, items: &[String], close: char) -> String {
    format!("{open}{}{close}", items.join(",\n  "))
}

fn quoted(text: &str) -> String {
    serde_json::Value::from(text).to_string()
}
