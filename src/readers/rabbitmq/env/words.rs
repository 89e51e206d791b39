//! Words of a shell: where they end, and their text without quotes.

use std::borrow::Cow;

/// A word of a command, up to the white space or sign after it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Word {
    pub length: usize,
    /// Whether the shell replaces a part of it.
    pub expands: bool,
}

/// The word at the start of a text; it may be empty. `Err` with the offset of a quote that is not closed.
pub(super) fn word(text: &[u8]) -> Result<Word, usize> {
    let (mut at, mut expands) = (0, false);
    while let Some(byte) = text.get(at) {
        match byte {
            b' ' | b'\t' | b'\n' | b';' | b'&' | b'|' | b'<' | b'>' | b'(' | b')' => break,
            b'\r' if matches!(text.get(at + 1), None | Some(b'\n')) => break,
            b'\\' => at += 2,
            b'\'' => at += memchr::memchr(b'\'', &text[at + 1..]).ok_or(at)? + 2,
            b'"' => {
                let (length, replaced) = double_quoted(&text[at..]).ok_or(at)?;
                expands |= replaced;
                at += length;
            }
            b'$' | b'`' => {
                expands = true;
                at += substitution(&text[at..]).ok_or(at)?;
            }
            _ => at += 1,
        }
    }
    Ok(Word { length: at.min(text.len()), expands })
}

/// The length of a text in double quotes, with them, and whether the shell replaces a part of it.
fn double_quoted(text: &[u8]) -> Option<(usize, bool)> {
    let (mut at, mut expands) = (1, false);
    loop {
        at += text.get(at..)?.iter().position(|byte| matches!(byte, b'"' | b'\\' | b'$' | b'`'))?;
        match text[at] {
            b'"' => return Some((at + 1, expands)),
            b'\\' => at += 2,
            _ => {
                expands = true;
                at += substitution(&text[at..])?;
            }
        }
    }
}

/// The length of what the shell replaces: `$(…)`, `` `…` ``, or only the `$` of `$NAME` and `${NAME}`.
fn substitution(text: &[u8]) -> Option<usize> {
    if text[0] == b'`' {
        return memchr::memchr(b'`', &text[1..]).map(|length| length + 2);
    }
    if text.get(1) != Some(&b'(') {
        return Some(1);
    }
    let (mut at, mut depth) = (1, 0usize);
    loop {
        match text.get(at)? {
            b'(' => depth += 1,
            b')' if depth == 1 => return Some(at + 1),
            b')' => depth -= 1,
            b'\\' => at += 1,
            quote @ (b'\'' | b'"') => at += memchr::memchr(*quote, &text[at + 1..])? + 1,
            _ => {}
        }
        at += 1;
    }
}

/// A word without its quotes and escapes.
pub(super) fn unquote(word: &str) -> Cow<'_, str> {
    if !word.contains(['\'', '"', '\\']) {
        return word.into();
    }
    let mut content = String::with_capacity(word.len());
    let (mut chars, mut double) = (word.chars(), false);
    while let Some(c) = chars.next() {
        match c {
            '"' => double = !double,
            '\'' if !double => content.extend(chars.by_ref().take_while(|c| *c != '\'')),
            '\\' => match chars.next() {
                // A line break after a backslash is nothing.
                Some('\n') => {}
                None => content.push('\\'),
                Some(c) if double && !matches!(c, '$' | '`' | '"' | '\\') => content.extend(['\\', c]),
                Some(c) => content.push(c),
            },
            _ => content.push(c),
        }
    }
    content.into()
}
