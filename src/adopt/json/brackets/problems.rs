use crate::diagnostic::Diagnostic;

/// How many syntax errors of one text are reported. A text with more of them is probably of another format.
pub(in crate::adopt) const MAX_PROBLEMS: usize = 100;

/// The syntax errors of one text. Their messages never repeat a part of a value: it could be a secret.
#[derive(Debug, Default)]
pub(in crate::adopt) struct Problems {
    list: Vec<Diagnostic>,
}

impl Problems {
    /// Keeps the error that `make` builds. If there are too many, `make` is not called.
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

    /// The errors in the order of their places. The first one has `effect` as its note: what follows from any of them. If there are
    /// too many, one more says so; `format` names the expected format.
    pub fn finish(self, format: &str, effect: &str) -> Vec<Diagnostic> {
        let mut list = self.list;
        list.sort_by_key(|problem| problem.labels.first().map(|label| label.span.start));
        if list.len() > MAX_PROBLEMS {
            let next = list[MAX_PROBLEMS].labels.first().map(|label| label.span);
            list.truncate(MAX_PROBLEMS);
            let more = error(format!("this file has more than {MAX_PROBLEMS} syntax errors: the rest is not shown"));
            let more = next.into_iter().fold(more, |more, span| more.label(span, "the next error is here"));
            list.push(more.help(format!("check that this file is {format}")));
        }
        if let Some(first) = list.first_mut() {
            first.note.get_or_insert_with(|| effect.to_owned().into());
        }
        list
    }
}

/// A syntax error without places.
pub(in crate::adopt) fn error(message: impl Into<String>) -> Diagnostic {
    Diagnostic::new("syntax", message)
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
        let list = problems.finish("a JSON file", "Consul does not start");
        assert_eq!(list.len(), MAX_PROBLEMS + 1);
        assert!(list[..MAX_PROBLEMS].is_sorted_by_key(|problem| problem.labels[0].span.start));
        assert_eq!(list[0].note.as_deref(), Some("Consul does not start"));
        assert_eq!(list[1].note, None, "the effect is the same for all errors");
        assert!(list[MAX_PROBLEMS].message.contains("more than 100"));
        assert_eq!(list[MAX_PROBLEMS].help.as_deref(), Some("check that this file is a JSON file"));
    }
}
