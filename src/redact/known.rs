use std::borrow::Cow;
use std::collections::BTreeMap;
use std::fmt;
use std::ops::Bound::{Included, Unbounded};
use std::ops::Range;

use base64::Engine as _;
use base64::engine::general_purpose::{STANDARD_NO_PAD, URL_SAFE_NO_PAD};
use rustc_hash::FxHashSet;

use super::NOT_SHOWN;
use crate::secret_scan::harmless::{is_harmless, is_plain};
use crate::values::encoded;

/// The fewest bytes of a value that is searched for: two bytes would match everywhere.
pub(super) const SHORTEST: usize = 3;

/// Values that must not be shown, to find them in texts of other programs.
#[derive(Clone, Default)]
pub struct KnownValues {
    values: BTreeMap<String, Known>,
    /// The first bytes of all of them.
    starts: FxHashSet<[u8; SHORTEST]>,
    /// The bytes of the longest one.
    longest: usize,
}

/// A value that is searched for.
#[derive(Clone)]
struct Known {
    /// Its replacement.
    mask: String,
    among: Among,
}

/// Where a match counts as the value, and not as a part of other text.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Among {
    /// Everywhere: it cannot occur by chance.
    Anything,
    /// Separate from other words: it looks like a word itself.
    Words,
    /// Separate, and within quotation marks: messages consist of words.
    Quotes,
}

impl KnownValues {
    /// Adds a value and its replacement, in all forms that files hold: plain, within quotes, in a URI, and in base64.
    pub fn add(&mut self, mask: &str, value: &str) {
        let among = if is_plain(value) { Among::Words } else { Among::Anything };
        self.insert(value.to_owned(), mask, among);
        if !value.bytes().all(|byte| byte.is_ascii_alphanumeric()) {
            let quoted = value.replace('\\', r"\\").replace('"', r#"\""#);
            let in_one_line = quoted.replace('\n', r"\n").replace('\r', r"\r").replace('\t', r"\t");
            for form in [value.replace('$', "$$"), quoted.replace('$', "$$"), quoted, in_one_line, encoded(value)] {
                self.insert(form, mask, among);
            }
        }
        let coded = STANDARD_NO_PAD.encode(value);
        if coded.contains(['+', '/']) {
            self.insert(URL_SAFE_NO_PAD.encode(value), mask, Among::Anything);
        }
        self.insert(coded, mask, Among::Anything);
    }

    /// Adds the values that only `other` has.
    pub fn include(&mut self, other: &Self) {
        for (value, known) in &other.values {
            self.values.entry(value.clone()).or_insert_with(|| known.clone());
        }
        self.starts.extend(&other.starts);
        self.longest = self.longest.max(other.longest);
    }

    /// Adds a value that messages may repeat: as a whole, or a part of it that is not a word.
    pub(super) fn add_words(&mut self, value: &str) {
        self.insert(value.to_owned(), NOT_SHOWN, if is_plain(value) { Among::Quotes } else { Among::Anything });
        if value.contains('\\') {
            // As a help writes it within quotes.
            self.insert(value.replace('\\', r"\\"), NOT_SHOWN, Among::Anything);
        }
        if value.bytes().all(|byte| byte.is_ascii_alphanumeric()) {
            return;
        }
        let parts = value.split(|c: char| !c.is_alphanumeric() && !"-_.".contains(c));
        for part in parts.filter(|part| part.len() < value.len() && !is_plain(part) && !is_harmless(part)) {
            self.insert(part.to_owned(), NOT_SHOWN, Among::Anything);
        }
    }

    fn insert(&mut self, value: String, mask: &str, among: Among) {
        if let Some(start) = value.as_bytes().first_chunk::<SHORTEST>() {
            self.starts.insert(*start);
            self.longest = self.longest.max(value.len());
            self.values.entry(value).or_insert_with(|| Known { mask: mask.to_owned(), among });
        }
    }

    /// The text with names in the place of values.
    #[must_use]
    pub fn hide<'t>(&self, text: &'t str) -> Cow<'t, str> {
        let (mut out, mut done) = (String::new(), 0);
        for (place, mask) in self.found(text) {
            out.extend([&text[done..place.start], mask]);
            done = place.end;
        }
        if done == 0 {
            return Cow::Borrowed(text);
        }
        out.push_str(&text[done..]);
        Cow::Owned(out)
    }

    /// The places of values in a text, with their replacements.
    pub(crate) fn found(&self, text: &str) -> impl Iterator<Item = (Range<usize>, &str)> {
        let mut at = 0;
        std::iter::from_fn(move || {
            loop {
                let (start, first) = (at, text.as_bytes()[at..].first_chunk::<SHORTEST>()?);
                at += 1;
                if self.starts.contains(first)
                    && text.is_char_boundary(start)
                    && let Some((length, mask)) = self.at(text, start)
                {
                    at = start + length;
                    return Some((start..at, mask));
                }
            }
        })
    }

    /// The longest value at this place, or the beginning of one that was cut there: its length and its mask.
    fn at(&self, text: &str, at: usize) -> Option<(usize, &str)> {
        let rest = &text[at..];
        let near = &rest[..rest.floor_char_boundary(self.longest + CUT.len_utf8())];
        let cut = near.find(CUT).map(|end| &rest[..end]).filter(|start| start.len() >= SHORTEST);
        if let Some(start) = cut
            && let Some((value, known)) = self.values.range::<str, _>((Included(start), Unbounded)).next()
            && value.starts_with(start)
        {
            return Some((start.len(), &known.mask));
        }
        let mut key = rest;
        // Of all values that sort before the rest, its longest prefix comes last, except for values that share less
        // with it.
        while let Some((value, known)) = self.values.range::<str, _>((Unbounded, Included(key))).next_back() {
            if key.starts_with(value.as_str()) {
                let stands = match known.among {
                    Among::Anything => true,
                    Among::Words => is_apart(text, at, value.len()),
                    Among::Quotes => is_apart(text, at, value.len()) && is_quoted(text, at, value.len()),
                };
                if stands {
                    return Some((value.len(), &known.mask));
                }
                key = &key[..value.len() - value.chars().next_back().map_or(0, char::len_utf8)];
                continue;
            }
            let shared = key.bytes().zip(value.bytes()).take_while(|(a, b)| a == b).count();
            key = &key[..key.floor_char_boundary(shared)];
            if key.len() < SHORTEST {
                return None;
            }
        }
        None
    }
}

/// Replaces the rest of a long text in messages.
const CUT: char = '…';

/// Whether a word is separate: `dead` in `dead-letter` is not.
fn is_apart(text: &str, at: usize, length: usize) -> bool {
    let joins = |c: char| c.is_alphanumeric() || "-_".contains(c);
    let (before, behind) = (&text[..at], &text[at + length..]);
    let dot = |rest: Option<char>| rest.is_some_and(char::is_alphanumeric);
    !before.ends_with(joins)
        && !behind.starts_with(joins)
        && !before.strip_suffix('.').is_some_and(|rest| dot(rest.chars().next_back()))
        && !behind.strip_prefix('.').is_some_and(|rest| dot(rest.chars().next()))
}

/// Whether a word is within quotation marks or next to one: then it is quoted, and not a word of the message itself.
fn is_quoted(text: &str, at: usize, length: usize) -> bool {
    let quotes = |c: Option<char>| c.is_some_and(|c| "`\"'“”‘’=".contains(c));
    let within = |mark: char| text[..at].matches(mark).count() % 2 == 1;
    quotes(text[..at].chars().next_back()) || quotes(text[at + length..].chars().next()) || within('`') || within('"')
}

impl fmt::Debug for KnownValues {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("KnownValues(…)")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_are_found_in_every_form() {
        let mut known = KnownValues::default();
        known.add("secret:a", "hunter2");
        known.add("secret:long", "hunter2-and-more");
        known.add("secret:odd", "é\"$x");
        known.add("secret:none", "xy");
        let hide = |text: &str| known.hide(text).into_owned();
        assert_eq!(hide("x hunter2 hunter2"), "x secret:a secret:a");
        assert_eq!(hide("hunter2-and-more!"), "secret:long!");
        assert_eq!(hide("é\"$x é\\\"$$x é"), "secret:odd secret:odd é");
        assert_eq!(hide("Basic aHVudGVyMg=="), "Basic secret:a==");
        assert_eq!(hide("amqp://u:%C3%A9%22%24x@h"), "amqp://u:secret:odd@h");
        assert_eq!(hide("xy hunter1"), "xy hunter1");
    }

    #[test]
    fn messages_keep_their_own_words() {
        let mut known = KnownValues::default();
        known.add_words("amqp://srm:S3cr3t-Horse9@mq");
        known.add_words("production");
        known.add_words("prod");
        known.add_words("dead");
        known.add_words("run the tulip");
        known.add_words(r"ab\Tulip");
        let hide = |text: &str| known.hide(text).into_owned();
        assert_eq!(hide(r#"write "ab\\Tulip""#), r#"write "(not shown)""#);
        assert_eq!(hide("in production: `production` is no prod"), "in production: `(not shown)` is no prod");
        assert_eq!(hide("`prod`, productions, S3cr3t-Horse9"), "`(not shown)`, productions, (not shown)");
        assert_eq!(hide("write \"run --in production -v\""), "write \"run --in (not shown) -v\"");
        assert_eq!(hide("see `S3cr3t-Ho…`"), "see `(not shown)…`");
        assert_eq!(hide("`dead-letter-exchange`, `the.dead.x`"), "`dead-letter-exchange`, `the.dead.x`");
        assert_eq!(hide("`run`, `the`, `run the tulip`"), "`run`, `the`, `(not shown)`");
    }

    /// Thousands of values with a common start do not take quadratic time.
    #[test]
    fn values_that_begin_alike_are_found() {
        let mut known = KnownValues::default();
        (0..20_000).for_each(|n| known.add_words(&format!("value-{n}-x9")));
        let text = "value-19999-x9 value-1-x8 ".repeat(2000);
        assert_eq!(known.hide(&text), "(not shown) value-1-x8 ".repeat(2000));
    }
}
