//! The syntax errors of one text: how many are reported, and how a part of the text is quoted in them.

use crate::diagnostic::Diagnostic;

/// How many syntax errors of one file are reported. A file with more of them is probably of another format.
pub const MAX_PROBLEMS: usize = 100;

/// The code of the error that HAProxy has only since 2.3; before, it starts.
pub const NO_LINE_FEED: &str = "no-line-feed";

/// The syntax errors of one text. Readers of formats that hold secrets never repeat a part of a value in them.
#[derive(Debug, Default)]
pub struct Problems {
    list: Vec<Diagnostic>,
}

impl Problems {
    /// Keeps the error that `make` builds, or only counts it if there are too many: then `make` is not called.
    pub fn push(&mut self, make: impl FnOnce() -> Diagnostic) {
        if !self.is_full() {
            self.list.push(make());
        }
    }

    /// Whether further errors are not kept.
    pub fn is_full(&self) -> bool {
        // One more than is reported, to know that there are more.
        self.list.len() > MAX_PROBLEMS
    }

    pub fn is_empty(&self) -> bool {
        self.list.is_empty()
    }

    /// The errors in the order of their places. If there are too many, the last one says so; `kind` names the expected format.
    pub fn finish(mut self, kind: &str) -> Vec<Diagnostic> {
        // Of errors with the same start, the shorter one is first.
        self.list.sort_by_key(|problem| problem.labels.first().map(|label| label.span));
        self.sorted("this", kind)
    }

    /// The same, and the first error has `effect` as its note: what follows from any of them.
    pub fn finish_with(self, kind: &str, effect: &'static str) -> Vec<Diagnostic> {
        let mut list = self.sorted("this file", kind);
        if let Some(first) = list.first_mut() {
            first.note.get_or_insert(effect.into());
        }
        list
    }

    fn sorted(self, subject: &str, kind: &str) -> Vec<Diagnostic> {
        let mut list = self.list;
        list.sort_by_key(|problem| problem.labels.first().map(|label| label.span.start));
        if list.len() > MAX_PROBLEMS {
            let next = list[MAX_PROBLEMS].labels.first().map(|label| label.span);
            list.truncate(MAX_PROBLEMS);
            let more = error(format!("this file has more than {MAX_PROBLEMS} syntax errors: the rest is not shown"));
            let more = next.into_iter().fold(more, |more, span| more.label(span, "the next error is here"));
            list.push(more.help(format!("check that {subject} is {kind}")));
        }
        list
    }
}

/// A syntax error without places.
pub fn error(message: impl Into<String>) -> Diagnostic {
    Diagnostic::new("syntax", message)
}

/// A part of the text as it is quoted in a message: in one line, and at most 40 characters long.
pub fn clip(text: &str) -> String {
    const LIMIT: usize = 40;
    let mut out = String::new();
    for (n, c) in text.chars().enumerate() {
        if n == LIMIT {
            out.push('…');
            break;
        }
        // Characters that change the direction of writing would reorder the message.
        let hidden =
            c.is_control() || matches!(c, '\u{200E}' | '\u{200F}' | '\u{202A}'..='\u{202E}' | '\u{2066}'..='\u{2069}');
        if hidden { out.extend(c.escape_unicode()) } else { out.push(c) }
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::source::Span;

    #[test]
    fn errors_are_in_the_order_of_their_places_and_limited() {
        let mut problems = Problems::default();
        for start in (0..200).rev() {
            problems.push(|| error("x").label(Span::new(start, start + 1), ""));
        }
        let list = problems.finish_with("a shell script", "it stops");
        assert_eq!((list[0].note.as_deref(), list[1].note.as_deref()), (Some("it stops"), None));
        assert_eq!(list.len(), MAX_PROBLEMS + 1);
        assert!(list[..MAX_PROBLEMS].is_sorted_by_key(|problem| problem.labels[0].span.start));
        assert!(list[MAX_PROBLEMS].message.contains("more than 100"));
        assert_eq!(list[MAX_PROBLEMS].help.as_deref(), Some("check that this file is a shell script"));
    }

    #[test]
    fn quoted_text_is_short_and_in_one_line() {
        assert_eq!(clip("a\u{202e}b"), "a\\u{202e}b");
        assert_eq!(clip(&"é".repeat(50)), format!("{}…", "é".repeat(40)));
    }
}
