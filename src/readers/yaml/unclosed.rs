//! Mistakes around brackets and quotes.

use super::cause::{Cause, Finder, Patch, TEMPLATE};
use super::lines::Line;

impl Finder<'_> {
    /// An error inside of brackets: either they are not closed, or the place itself is wrong.
    pub fn bracket(&self, open: usize) -> Option<Cause> {
        let line = Line::around(self.text, open);
        let limit = line.block_end(self.text);
        // The closing bracket may be indented like the line that opens.
        let last = Line::around(self.text, limit).next(self.text);
        let limit = last.filter(|next| next.text.trim_start().starts_with([']', '}'])).map_or(limit, Line::end);
        let close = matching_bracket(self.text.get(open..limit)?).map(|length| open + length);
        let sign = self.text.get(open..=open)?;
        let at = self.stop.at;
        let template = ["{{", "{%"].iter().any(|mark| self.text[open..].starts_with(mark));
        let (diagnostic, at) = if template {
            let diagnostic = self
                .error("this is a template, not YAML", open..open + 2, "a mark of a template language")
                .help(TEMPLATE);
            (diagnostic, open)
        } else if close.is_some_and(|close| close > at) {
            let (message, help) = match sign {
                "{" => (
                    "an entry in `{}` is not understood",
                    "separate the entries with `,`, and put text with signs in quotes",
                ),
                _ => (
                    "an item in `[]` is not understood",
                    "separate the items with `,`, and put text with signs in quotes",
                ),
            };
            let diagnostic =
                self.error(message, at..at + 1, "here").label(self.span(&(open..open + 1)), "the bracket opens here");
            (diagnostic.help(help), at)
        } else {
            let pair = if sign == "{" { '}' } else { ']' };
            let diagnostic = self.error(&format!("`{sign}` is not closed"), open..open + 1, "opens here");
            (diagnostic.help(format!("add the missing `{pair}`, or put the value in quotes")), open)
        };
        let end = close.map_or(limit, |close| close.max(Line::around(self.text, close).end()));
        Some(Cause { diagnostic, at, patch: Patch::Blank(open..end) })
    }

    pub fn quote(&self) -> Cause {
        let at = self.stop.at;
        let rest = self.text.get(self.stop.last..).unwrap_or("");
        let open = rest.find(['"', '\'']).map_or(at, |offset| self.stop.last + offset);
        let line = Line::around(self.text, open);
        let quote = self.text[open..].chars().next().unwrap_or('"');
        let same_line = at > open && at <= line.end();
        let diagnostic = if same_line {
            let help = match quote {
                '\'' => "write `''` for an apostrophe in single quotes, or put the whole value in double quotes",
                _ => "write `\\\"` for a quote in double quotes, or put the whole value in single quotes",
            };
            self.error("there is text behind the closing quote", at..at + 1, "this text").help(help)
        } else {
            let diagnostic = self.error("a quote is not closed", open..open + 1, "opens here");
            diagnostic.help(format!("add the missing `{quote}` at the end of the value"))
        };
        Cause { diagnostic, at: open, patch: Patch::Blank(open..line.end()) }
    }
}

/// Length of a bracket with its content, if it is closed. Quotes are respected.
fn matching_bracket(text: &str) -> Option<usize> {
    let mut depth = 0usize;
    let mut quote = None;
    for (at, byte) in text.bytes().enumerate() {
        match (quote, byte) {
            (Some(open), _) => quote = (open != byte).then_some(open),
            (None, b'"' | b'\'') => quote = Some(byte),
            (None, b'[' | b'{') => depth += 1,
            (None, b']' | b'}') => {
                depth = depth.checked_sub(1)?;
                if depth == 0 {
                    return Some(at + 1);
                }
            }
            _ => {}
        }
    }
    None
}
