//! Characters that look like the signs of KDL, but are letters in KDL: the quotes of word processors, chats, shells and
//! other languages, and the full-width signs of Chinese and Japanese keyboards.

use std::fmt::Write as _;

use super::chars::line_end;
use super::document::Tag;
use super::lexer::{Lexeme, Lexer};
use super::problems::{clip, error, quoted};
use crate::diagnostic::{Diagnostic, Label};
use crate::secret_scan::within::has_password;

/// Kinds of quotes. Within a kind, each closes each: programs that replace quotes sometimes use the wrong one.
const KINDS: [&[char]; 3] = [
    &['“', '”', '„', '‟', '″', '〝', '〞', '〟', '＂', '«', '»', '"'],
    &['\'', '‘', '’', '‚', '‛', '′', '＇', '`', '´', '‹', '›'],
    &['「', '」', '『', '』', '｢', '｣'],
];

/// Full-width signs whose normal form would end a word.
const FULL_WIDTH: [(char, char); 4] = [('；', ';'), ('＝', '='), ('｛', '{'), ('｝', '}')];

/// The code of errors about a value whose meaning is clear in spite of the error.
const VALUE: &str = "invalid-value";

/// The kind of quotes that this character belongs to; the straight double quote does not count.
fn kind_of(c: char) -> Option<&'static [char]> {
    KINDS.into_iter().find(|kind| c != '"' && kind.contains(&c))
}

/// Whether this is a quote that KDL does not support.
pub(super) fn is_quote(c: char) -> bool {
    kind_of(c).is_some()
}

/// Whether this looks like a sign that separates words.
pub(super) fn looks_like_sign(c: char) -> bool {
    FULL_WIDTH.iter().any(|(odd, _)| *odd == c)
}

/// The place of the first full-width sign in `text`, the sign, and its normal form.
fn full_width(text: &str) -> Option<(usize, char, char)> {
    text.char_indices()
        .find_map(|(at, c)| FULL_WIDTH.iter().find(|(odd, _)| *odd == c).map(|(_, meant)| (at, c, *meant)))
}

/// Whether a syntax error only concerns the spelling of a value, whose meaning is clear.
pub(crate) fn understood(problem: &Diagnostic) -> bool {
    problem.code == VALUE
}

/// Joins all errors about quotes: a text that was pasted from a chat has many, with one cause.
pub(super) fn gather(problems: &mut Vec<Diagnostic>) {
    /// Places that are shown.
    const SHOWN: usize = 6;
    let (same, others): (Vec<_>, Vec<_>) = std::mem::take(problems).into_iter().partition(understood);
    *problems = others;
    let count = same.len();
    let mut same = same.into_iter();
    let Some(mut first) = same.next() else { return };
    if count > 1 {
        let more = if count == 2 { "another value".to_owned() } else { format!("{} more values", count - 1) };
        let _ = write!(first.message, ", and neither are the quotes around {more}");
        first.help = Some("write `\"` at both ends of each; `hacc lint --fix` does that if the text is clear".into());
    }
    for (n, problem) in same.enumerate() {
        first.labels.extend(
            problem.labels.into_iter().filter(|_| n + 1 < SHOWN).map(|label| Label { text: String::new(), ..label }),
        );
        if let Some(more) = problem.more {
            first.more.get_or_insert_default().edits.extend(more.edits);
        }
    }
    let start = |problem: &Diagnostic| problem.labels.first().map(|label| label.span.start);
    let at = problems.partition_point(|problem| start(problem) < start(&first));
    problems.insert(at, first);
}

/// The place of the quote that closes a string whose content begins `text`, and where the text continues after it.
fn closing(text: &str, kind: &[char]) -> Option<(usize, usize)> {
    let mut before = None;
    for (at, c) in text.char_indices() {
        if kind.contains(&c) {
            let after = at + c.len_utf8();
            let rest = &text[after..];
            let ends = |c: char| c.is_whitespace() || matches!(c, ';' | '{' | '}' | '=' | ')' | '；');
            if rest.chars().next().is_none_or(ends) || ["//", "/*", "/-"].iter().any(|mark| rest.starts_with(mark)) {
                return Some((at, after));
            }
            // Another string begins here, so this one has no end.
            if before.is_some_and(|c: char| c.is_whitespace() || c == '=') {
                return None;
            }
        }
        before = Some(c);
    }
    None
}

impl Lexer<'_> {
    /// Reads and reports a string in quotes that KDL does not support; `None` if none begins at `start`.
    #[cold]
    pub(super) fn odd_quotes(&mut self, start: usize) -> Option<Lexeme> {
        let line = self.piece(start, line_end(self.bytes, start));
        let open = line.chars().next()?;
        let kind = kind_of(open)?;
        let code = u32::from(open);
        let found = |kind: &'static str| {
            Diagnostic::new(kind, format!("`{open}` (U+{code:04X}) is not a quotation mark in KDL"))
                .note("only straight double quotes (`\"`) mark a string; word processors and chats replace them")
        };
        let inside = open.len_utf8();
        let Some((close, end)) = closing(&line[inside..], kind) else {
            let stop = self.skip_odd_word();
            let word = self.piece((start + inside).min(stop), stop);
            let problem = found("syntax")
                .label(self.problems.span(start, stop), format!("no matching quote for `{open}` closes this"))
                .help(format!("write the whole text in straight quotes: {}", quoted(word)));
            self.problems.push(problem);
            return Some(Lexeme { word: Self::word(start, stop, 0), tag: Tag::String });
        };
        let text = &line[inside..inside + close];
        let end = start + inside + end;
        // In single quotes a backslash is literal, as in a shell; other quotes replaced straight ones.
        let plain = !text.contains(['\\', '"']);
        let written = if kind.contains(&'\'') { quoted(text) } else { format!("\"{}\"", clip(text)) };
        let span = self.problems.span(start, end);
        let mut problem = found(VALUE)
            .label(span, "the quotes would be part of the text")
            .help(if has_password(text) { "write `\"` at both ends".to_owned() } else { format!("write {written}") });
        if plain {
            problem = problem.instead(span, format!("\"{text}\""));
        }
        self.problems.push(problem);
        let begin = self.decoded.buffer.len();
        self.decoded.buffer.push_str(text);
        self.pos = end;
        Some(Lexeme { word: self.decoded_word(start, end, begin), tag: Tag::String })
    }

    /// Reports a full-width sign in the bare word from `start` to `end`, and skips the line; `None` if there is none.
    #[cold]
    pub(super) fn odd_sign(&mut self, start: usize, end: usize) -> Option<Lexeme> {
        let (at, odd, meant) = full_width(self.piece(start, end))?;
        let place = start + at;
        self.problems.push(
            error(format!("`{odd}` (U+{:04X}) is a full-width character, not `{meant}`", u32::from(odd)))
                .label(self.problems.span(place, place + odd.len_utf8()), "KDL reads it as a letter of this word")
                .help(format!("write `{meant}`, or write the text in quotes if `{odd}` belongs to it")),
        );
        self.pos = end;
        self.skip_rest_of_line();
        Some(Lexeme { word: Self::word(start, if at == 0 { end } else { place }, 0), tag: Tag::String })
    }
}

/// Whether `word` contains a character that looks like a sign, so that it needs quotes.
pub(super) fn misleads(word: &str) -> bool {
    word.starts_with(is_quote) || full_width(word).is_some()
}

/// Whether the text may contain full-width signs at all: each begins with this byte, as does a byte order mark.
pub(super) fn may_have_full_width(text: &str) -> bool {
    memchr::memchr(0xEF, text.trim_start_matches('\u{FEFF}').as_bytes()).is_some()
}
