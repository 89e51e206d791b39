//! The statements of existing files that built ones do not have, in words that show no secret.

use std::fmt::Write as _;
use std::ops::Range;

use rustc_hash::{FxHashMap, FxHashSet};

use super::existing::Existing;
use super::names::Names;
use crate::adopt::statements::{Concern, Keys, Reading};
use crate::diff::LeftOut;
use crate::secrecy::{Cover, NOT_SHOWN, names_secret, passwords_in};
use crate::source::{SourceMap, Span};
use crate::system::{Program, System};

/// The most characters of a statement that are shown.
const LONGEST: usize = 120;

/// A statement that is left out.
struct Left {
    concern: Concern,
    at: Span,
    said: Option<String>,
    note: &'static str,
}

/// What `files` say and none of the `built` ones do: the most important first, each once. `shaped` has the names of the topology.
pub(super) fn left_out(
    files: &Existing,
    shaped: &System,
    sources: &SourceMap,
    built: impl Iterator<Item = Keys>,
) -> Vec<LeftOut> {
    let mut keys = Keys::default();
    built.for_each(|more| keys.extend(more));
    let (adopted, names) = (&files.adopted, Names::of(shaped));
    let sheet = Reading { adopted, names: names.units(), addresses: &FxHashMap::default() }.sheet();
    let missing = sheet.statements.into_iter().filter(|statement| statement.is_missing(&keys));
    let mut left: Vec<Left> =
        missing.map(|of| Left { concern: of.concern, at: of.at, said: of.said, note: of.note }).collect();
    for member in &files.dropped {
        let note = match member.program {
            Program::Consul => "a topology has only the servers of Consul: keep this client as it is",
            _ => "this nginx forwards nothing: keep it as it is",
        };
        for used in &member.files {
            let (at, said) = (adopted.folder.files[used.file].span, Some("the whole file".to_owned()));
            left.push(Left { concern: Concern::Traffic, at, said, note });
        }
    }
    left.sort_by_key(|of| (of.concern, of.at, of.note.is_empty()));
    let mut seen = FxHashSet::default();
    left.retain(|of| seen.insert((of.at, of.said.clone())));
    let cover = Cover::near(sources, &adopted.system.secret_places, left.iter().map(|of| of.at).collect());
    let told = left.into_iter().filter_map(|of| {
        let text = of.said.unwrap_or_else(|| covered(sources.text_of(of.at).unwrap_or_default(), of.at, &cover));
        let means = Some(of.note).filter(|note| !note.is_empty());
        Some(LeftOut { concern: of.concern.word(), place: sources.place_of(of.at)?, text: one_line(&text), means })
    });
    told.collect()
}

/// The text at a place, without what may be a secret.
fn covered(text: &str, at: Span, cover: &Cover) -> String {
    let hides = |n: usize| cover.hides(at.start.saturating_add(u32::try_from(n).unwrap_or(u32::MAX)));
    let secret = secrets_in(text);
    let text = text.char_indices().nth(4 * LONGEST).map_or(text, |(end, _)| &text[..end]);
    hidden(text, |n| hides(n) || secret.iter().any(|range| range.contains(&n)))
}

/// A statement without what may be a secret.
pub(super) fn without_secrets(text: &str) -> String {
    let secret = secrets_in(text);
    hidden(text, |n| secret.iter().any(|range| range.contains(&n)))
}

/// A sentence without the passwords of the commands and addresses that it quotes.
pub(super) fn without_passwords(text: &str) -> String {
    let quoted = |(n, part): (usize, &str)| {
        let passwords = if n % 2 == 1 && !part.contains(NOT_SHOWN) { passwords_in(part) } else { Vec::new() };
        hidden(part, |n| passwords.iter().any(|range| range.contains(&n)))
    };
    text.split('`').enumerate().map(quoted).collect::<Vec<_>>().join("`")
}

/// The places of what may be a secret in a statement.
pub(super) fn secrets_in(text: &str) -> Vec<Range<usize>> {
    let mut passwords = passwords_in(text);
    passwords.extend(behind_header(text).into_iter().chain(behind_open_word(text)).map(|from| from..text.len()));
    passwords
}

/// Where the text begins that a check sends, or the value of a variable: a login can have any form there.
fn behind_open_word(text: &str) -> Option<usize> {
    if text.starts_with("send ") {
        return Some("send ".len());
    }
    let mut words = text.split_whitespace();
    let is_open = match (words.next()?, words.next()?) {
        ("tcp-check", second) => second.starts_with("send"),
        (first, _) => matches!(first, "setenv" | "presetenv"),
    };
    let rest = text.trim_start().split_once(char::is_whitespace)?.1.trim_start().split_once(char::is_whitespace)?.1;
    is_open.then(|| text.len() - rest.len())
}

/// The text with a mark in place of the characters at some offsets.
fn hidden(text: &str, hides: impl Fn(usize) -> bool) -> String {
    let (mut shown, mut was_hidden) = (String::new(), false);
    for (n, c) in text.char_indices() {
        let is_hidden = hides(n);
        match (is_hidden, was_hidden) {
            (false, _) => shown.push(c),
            (true, false) => shown.push_str(NOT_SHOWN),
            (true, true) => {}
        }
        was_hidden = is_hidden;
    }
    shown
}

/// Where the value of a header such as `X-Api-Key` begins: it can be any word.
fn behind_header(text: &str) -> Option<usize> {
    let mut end = 0;
    for (n, piece) in text.split_inclusive(char::is_whitespace).enumerate() {
        end += piece.len();
        if n > 0 && (names_secret(piece.trim_end()) || piece.to_ascii_lowercase().contains("authorization")) {
            return Some(end);
        }
    }
    None
}

/// A text that a comment of a topology and a terminal can hold.
fn one_line(text: &str) -> String {
    let words = text.split_whitespace().collect::<Vec<_>>().join(" ");
    let mut line: String = words.chars().take(LONGEST).map(printable).collect();
    if words.chars().nth(LONGEST).is_some() {
        line.push('…');
    }
    line
}

/// KDL allows neither control characters nor those that change the direction of a text.
fn printable(c: char) -> char {
    let is_refused =
        matches!(c, '\u{200e}' | '\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}' | '\u{feff}');
    if c.is_control() || is_refused { '?' } else { c }
}

/// The beginning of a topology that leaves these out.
pub(super) fn comment(left_out: &[LeftOut]) -> String {
    if left_out.is_empty() {
        return String::new();
    }
    let mut text = "// In the imported files, but not in this topology:\n".to_owned();
    for statement in left_out {
        let _ = writeln!(text, "//   {}", statement.to_string().chars().map(printable).collect::<String>());
    }
    text.push('\n');
    text
}
