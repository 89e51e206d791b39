//! Statements of hand-written files that a report quotes.

use std::ops::Range;

use super::{Cover, NOT_SHOWN, names_secret, passwords_in};
use crate::source::Span;

/// The text at a place, without what may be a secret; at most `most` characters of it.
#[must_use]
pub fn covered(text: &str, at: Span, cover: &Cover, most: usize) -> String {
    let hides = |n: usize| cover.hides(at.start.saturating_add(u32::try_from(n).unwrap_or(u32::MAX)));
    let secret = secrets_in(text);
    let text = text.char_indices().nth(most).map_or(text, |(end, _)| &text[..end]);
    hidden(text, |n| hides(n) || secret.iter().any(|range| range.contains(&n)))
}

/// A statement without what may be a secret.
#[must_use]
pub fn without_secrets(text: &str) -> String {
    let secret = secrets_in(text);
    hidden(text, |n| secret.iter().any(|range| range.contains(&n)))
}

/// A sentence without the passwords of the commands and addresses that it quotes.
#[must_use]
pub fn without_passwords(text: &str) -> String {
    let quoted = |(n, part): (usize, &str)| {
        let passwords = if n % 2 == 1 && !part.contains(NOT_SHOWN) { passwords_in(part) } else { Vec::new() };
        hidden(part, |n| passwords.iter().any(|range| range.contains(&n)))
    };
    text.split('`').enumerate().map(quoted).collect::<Vec<_>>().join("`")
}

/// The places of what may be a secret in a statement.
#[must_use]
pub fn secrets_in(text: &str) -> Vec<Range<usize>> {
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
