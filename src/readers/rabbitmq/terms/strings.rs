//! Strings, binaries, and atoms in quotes.

use std::borrow::Cow;

use super::parser::Erlang;
use super::{Kind, errors};

/// Reads a string, with others after it that belong to it, or a sigil such as `~"…"`, which makes a binary.
pub(super) fn string(erlang: &mut Erlang<'_>) {
    let start = erlang.reader.pos;
    let mut kind = Kind::String;
    if erlang.reader.peek() == Some(b'~') {
        let letters = erlang.reader.rest()[1..].iter().take_while(|byte| byte.is_ascii_alphabetic()).count();
        if erlang.reader.peek_at(letters + 1) != Some(b'"') {
            return erlang.not_a_term(start);
        }
        if !matches!(&erlang.reader.rest()[1..=letters], [b's' | b'S']) {
            kind = Kind::Binary;
        }
        erlang.reader.pos += letters + 1;
    }
    let sigil = erlang.reader.pos > start;
    let mut content = quoted(erlang);
    while !sigil && joined(erlang) {
        erlang.reader.blank();
        content.to_mut().push_str(&quoted(erlang));
    }
    match content {
        // Nothing but a quote on both sides differs from the written text. After an error, one is missing.
        Cow::Borrowed(text) if !sigil && erlang.reader.pos == start + text.len() + 2 => {
            erlang.reader.nodes.leaf(kind, start, erlang.reader.pos, 1);
        }
        content => erlang.reader.nodes.decoded(kind, start, erlang.reader.pos, &content),
    }
}

/// Whether another string follows.
fn joined(erlang: &mut Erlang<'_>) -> bool {
    erlang.reader.next_sign() == Some(b'"')
}

/// Reads an atom in single quotes. It ends in its line.
pub(super) fn quoted_atom(erlang: &mut Erlang<'_>) {
    let start = erlang.reader.pos;
    let Some((length, escaped)) = length(&erlang.reader.text[start + 1..], b'\'', false) else {
        errors::atom_not_closed(&mut erlang.reader, start);
        erlang.reader.pos += 1;
        let end = end_of_line(&erlang.reader.text[start + 1..]);
        erlang.reader.pos += end.len();
        return erlang.reader.nodes.decoded(Kind::Atom, start, start + 1 + end.len(), end);
    };
    erlang.reader.pos += length + 2;
    if !escaped {
        return erlang.reader.nodes.leaf(Kind::Atom, start, erlang.reader.pos, 1);
    }
    let content = unescape(erlang, start + 1, start + 1 + length);
    erlang.reader.nodes.decoded(Kind::Atom, start, erlang.reader.pos, &content);
}

/// Reads one pair of double quotes, and returns what is in it.
fn quoted<'a>(erlang: &mut Erlang<'a>) -> Cow<'a, str> {
    let start = erlang.reader.pos;
    let text = &erlang.reader.text[start + 1..];
    let found = length(text, b'"', erlang.long_strings);
    if let Some((length, escaped)) = found {
        erlang.reader.pos += length + 2;
        if !text[..length].contains('\n') || ends_well(erlang) {
            let end = start + 1 + length;
            return if escaped { unescape(erlang, start + 1, end).into() } else { text[..length].into() };
        }
    }
    // A quote is missing: what seemed to be the end of this string is the start of another one, or there is no end.
    erlang.long_strings = false;
    let content = end_of_line(text);
    erlang.reader.pos = start + 1 + content.len();
    errors::string_not_closed(&mut erlang.reader, start);
    Cow::Borrowed(content)
}

/// Whether what follows can be after a string.
fn ends_well(erlang: &mut Erlang<'_>) -> bool {
    matches!(erlang.reader.next_sign(), None | Some(b',' | b']' | b'}' | b'.' | b'|' | b'=' | b'/' | b'>' | b'"'))
}

/// The rest of a line that belongs to a string without its quote: the brackets at the end of the line hardly do.
fn end_of_line(text: &str) -> &str {
    let line = &text[..memchr::memchr(b'\n', text.as_bytes()).unwrap_or(text.len())];
    line.trim_end_matches([' ', '\t', '\r', ',', '.', ']', '}', '>'])
}

/// The length of a text up to this quote, and whether there are escapes in it.
fn length(text: &str, quote: u8, lines: bool) -> Option<(usize, bool)> {
    let bytes = text.as_bytes();
    let (mut at, mut escaped) = (0, false);
    loop {
        let from = at;
        at += memchr::memchr2(quote, b'\\', &bytes[from..])?;
        if !lines && memchr::memchr(b'\n', &bytes[from..at]).is_some() {
            return None;
        }
        if bytes[at] == quote {
            return Some((at, escaped));
        }
        escaped = true;
        at = (at + 2).min(bytes.len());
    }
}

/// Replaces the escapes between these offsets.
fn unescape(erlang: &mut Erlang<'_>, mut at: usize, end: usize) -> String {
    let text = erlang.reader.text;
    let mut content = String::with_capacity(end - at);
    while let Some(length) = memchr::memchr(b'\\', &text.as_bytes()[at..end]) {
        content.push_str(&text[at..at + length]);
        at += length + 1;
        let (c, length) = escape(&text[at..end]).unwrap_or_else(|| {
            errors::escape(&mut erlang.reader, at - 1);
            ('\\', 0)
        });
        content.push(c);
        at += length;
    }
    content.push_str(&text[at..end]);
    content
}

/// The character for what is after a `\`, and the length of that. Most signs stand for themselves.
pub(super) fn escape(text: &str) -> Option<(char, usize)> {
    let number = |digits: &str, base: u32| char::from_u32(u32::from_str_radix(digits, base).ok()?);
    let first = text.chars().next()?;
    let c = match first {
        '0'..='7' => {
            let length = text.bytes().take(3).take_while(|byte| matches!(byte, b'0'..=b'7')).count();
            return Some((number(&text[..length], 8)?, length));
        }
        'x' => {
            if let Some(rest) = text.strip_prefix("x{") {
                let length = rest.bytes().take_while(u8::is_ascii_hexdigit).count();
                let c = number(&rest[..length], 16)?;
                return rest[length..].starts_with('}').then_some((c, length + 3));
            }
            let digits = text.get(1..3).filter(|digits| digits.bytes().all(|byte| byte.is_ascii_hexdigit()))?;
            return Some((number(digits, 16)?, 3));
        }
        '^' => {
            let control = match text.as_bytes().get(1)? {
                b'?' => 0x7F,
                letter @ (b'@'..=b'_' | b'a'..=b'z') => letter & 0x1F,
                _ => return None,
            };
            return Some((char::from(control), 2));
        }
        'n' => '\n',
        'r' => '\r',
        't' => '\t',
        'v' => '\u{B}',
        'b' => '\u{8}',
        'f' => '\u{C}',
        'e' => '\u{1B}',
        's' => ' ',
        'd' => '\u{7F}',
        other => other,
    };
    Some((c, first.len_utf8()))
}

/// Reads `<<"text">>`. Bytes that are written as numbers become the characters with these numbers.
pub(super) fn binary(erlang: &mut Erlang<'_>) {
    let start = erlang.reader.pos;
    erlang.reader.pos += 2;
    let (mut content, mut sized) = (String::new(), false);
    loop {
        erlang.reader.blank();
        match erlang.reader.peek() {
            Some(b'>') if erlang.reader.peek_at(1) == Some(b'>') => break,
            Some(b'"') => content.push_str(&quoted(erlang)),
            Some(b',') => erlang.reader.pos += 1,
            // The type of what is before: utf8, or another one that configurations do not need.
            Some(b'/' | b':') => {
                sized |= !erlang.reader.rest().starts_with(b"/utf8") && !erlang.reader.rest().starts_with(b"/binary");
                erlang.reader.pos += 1;
                erlang.reader.skip_until(|byte| !byte.is_ascii_alphanumeric() && byte != b'-');
            }
            Some(b'0'..=b'9') => {
                let from = erlang.reader.pos;
                erlang.reader.skip_until(|byte| !byte.is_ascii_digit());
                let byte = erlang.reader.text[from..erlang.reader.pos].parse::<u8>();
                sized |= byte.is_err();
                content.push(char::from(byte.unwrap_or(0)));
            }
            _ => {
                errors::binary_not_closed(&mut erlang.reader, start);
                erlang.reader.skip_until(|byte| matches!(byte, b'>' | b']' | b'}' | b'\n'));
                erlang.reader.pos += if erlang.reader.rest().starts_with(b">>") { 2 } else { 0 };
                return erlang.reader.nodes.decoded(Kind::Binary, start, erlang.reader.pos, &content);
            }
        }
    }
    erlang.reader.pos += 2;
    match &erlang.reader.text[start..erlang.reader.pos] {
        _ if sized => erlang.reader.nodes.leaf(Kind::Other, start, erlang.reader.pos, 0),
        text if text.len() == content.len() + 6 => erlang.reader.nodes.leaf(Kind::Binary, start, erlang.reader.pos, 3),
        _ => erlang.reader.nodes.decoded(Kind::Binary, start, erlang.reader.pos, &content),
    }
}
