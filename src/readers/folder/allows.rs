//! Accepted findings: comments in the files themselves, in the form of topologies.

use memchr::memmem;

use super::Kind;
use crate::diagnostic::Diagnostic;
use crate::source::{Source, Span};
use crate::syntax::{after_hacc, allow_comment, looks_like_allow, strip_word};
use crate::system::{Allow, Scope};

/// A comment that speaks of hacc.
struct Comment<'t> {
    mark: &'static str,
    /// From its mark to the end of the line.
    text: &'t str,
    /// The same without the marks.
    said: &'t str,
    start: usize,
    /// The start of its line.
    line: usize,
    /// Whether nothing else is on its line.
    alone: bool,
}

/// Reads the allows of a text; what is wrong with one is an error.
pub(super) fn allows(kind: Kind, source: &Source, errors: &mut Vec<Diagnostic>) -> Vec<Allow> {
    let (text, marks) = (source.text(), kind.comments);
    let mut places: Vec<usize> =
        ["hacc", "Hacc", "HACC"].iter().flat_map(|word| memmem::find_iter(text.as_bytes(), word)).collect();
    if places.is_empty() || marks.is_empty() {
        return Vec::new();
    }
    places.sort_unstable();
    let is_comment = |line: &str| marks.iter().any(|mark| line.trim_start().starts_with(mark));
    let first = text.split_inclusive('\n').scan(0, |at, line| {
        let start = *at;
        *at += line.len();
        Some((start, line))
    });
    let first = first
        .into_iter()
        .find(|(_, line)| !line.trim().is_empty() && !is_comment(line))
        .map_or(text.len(), |(at, _)| at);
    let (mut found, mut wrong) = (Vec::new(), Vec::new());
    // From the last to the first: a comment above another one applies where that one does, and no line is read twice.
    let mut below: Option<(usize, Span)> = None;
    for at in places.into_iter().rev() {
        let Some(comment) = comment(text, at, marks) else { continue };
        let end = comment.start + comment.text.len();
        let span = place(source, comment.start, end);
        let Some(body) = after_hacc(comment.said) else {
            if strip_word(comment.said.trim_start(), "hacc").is_some_and(looks_like_allow) {
                let help = format!("write `{} hacc: allow(RULE) reason=\"…\"`", comment.mark);
                let missing = "an allow begins with `hacc:`, and the colon is missing";
                wrong.push(Diagnostic::new("allow-comment", missing).label(span, "has no effect").help(help));
            }
            continue;
        };
        let target = if comment.alone {
            let mut line = next(text, end);
            let mut target = None;
            while line < text.len() && is_comment(&text[line..line_end(text, line)]) {
                if let Some((_, same)) = below.filter(|(other, _)| *other == line) {
                    target = Some(same);
                    break;
                }
                line = next(text, line);
            }
            let target = target.unwrap_or_else(|| place(source, line, line_end(text, line)));
            below = Some((comment.line, target));
            target
        } else {
            place(source, comment.line, end)
        };
        let scope =
            if comment.alone && comment.start < first { Scope::File(source.span()) } else { Scope::Line(target) };
        match allow_comment(comment.text, body.trim(), span, comment.mark) {
            Ok((rule, reason)) => found.push(Allow { rule, reason, scope, span }),
            Err(error) => wrong.push(*error),
        }
    }
    found.reverse();
    errors.extend(wrong.into_iter().rev());
    found
}

/// The comment that begins before the word at `at`, with nothing but its mark before that word.
fn comment<'t>(text: &'t str, at: usize, marks: &[&'static str]) -> Option<Comment<'t>> {
    let line = text[..at].rfind('\n').map_or(0, |end| end + 1);
    let before = text[line..at].trim_end();
    let mark = marks.iter().find(|mark| before.ends_with(**mark))?;
    // `## hacc: …`, as in rabbitmq.conf
    let code = before.trim_end_matches(mark);
    let alone = code.trim_start_matches('\u{FEFF}').trim().is_empty();
    // Another comment, or a part of a word.
    if !alone && (!code.ends_with([' ', '\t', ';']) || marks.iter().any(|mark| code.trim_start().starts_with(mark))) {
        return None;
    }
    let start = line + code.len();
    let end = line_end(text, at);
    Some(Comment { mark, text: &text[start..end], said: &text[at..end], start, line, alone })
}

/// The end of the line, without its line break.
fn line_end(text: &str, at: usize) -> usize {
    let end = memchr::memchr(b'\n', &text.as_bytes()[at..]).map_or(text.len(), |length| at + length);
    if end > at && text.as_bytes()[end - 1] == b'\r' { end - 1 } else { end }
}

/// The start of the next line.
fn next(text: &str, at: usize) -> usize {
    memchr::memchr(b'\n', &text.as_bytes()[at..]).map_or(text.len(), |length| at + length + 1)
}

fn place(source: &Source, start: usize, end: usize) -> Span {
    let global = |local: usize| source.base().saturating_add(u32::try_from(local).unwrap_or(u32::MAX));
    Span::new(global(start), global(end))
}
