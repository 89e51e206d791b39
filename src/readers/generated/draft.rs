//! Builds a generated text with its source map.

use std::fmt::Write as _;

use camino::Utf8Path;

use crate::digest::{self, hex};
use crate::readers::compose::PLACEHOLDER;
use crate::secret_scan::names::may_be_secret;
use crate::source::{Binding, FileLine, Generated, LineOrigin, UNKNOWN};

/// Bytes of one file that a script writes. A longer one is not checked.
pub(super) const MAX_TEXT: usize = 1 << 20;

/// What replaces a variable.
pub(super) enum Value {
    /// This text, which is defined there.
    Known(String, Option<FileLine>),
    /// The files do not tell.
    Unknown,
    /// Nothing: it stays as it is written.
    Kept,
}

impl Generated {
    /// Adds text that is written in this line.
    pub(super) fn push(&mut self, text: &str, at: Option<&FileLine>) {
        for line in text.split_inclusive('\n') {
            self.begin(at);
            for (n, part) in line.split(PLACEHOLDER).enumerate() {
                if n > 0 {
                    self.push_unknown("a variable of Compose");
                }
                self.text.push_str(part);
            }
        }
    }

    /// Adds the value of a variable.
    pub(super) fn push_value(&mut self, name: &str, value: Value, at: Option<&FileLine>) {
        let start = self.text.len();
        match value {
            _ if start > MAX_TEXT => {}
            Value::Known(text, from) if !text.contains(PLACEHOLDER) => {
                self.push(&text, at);
                let is_secret = may_be_secret(name, &text);
                self.secrets.extend(is_secret.then_some(start..self.text.len()));
                let value = (!is_secret && text.len() <= 80 && !text.contains('\n')).then_some(text);
                if let Some(line) = self.lines.last_mut() {
                    line.variables.push(Binding { name: name.to_owned(), value, at: from });
                }
            }
            _ => {
                self.begin(at);
                self.push_unknown(name);
            }
        }
    }

    fn begin(&mut self, at: Option<&FileLine>) {
        if self.text.is_empty() || self.text.ends_with('\n') {
            self.lines.push(LineOrigin { at: at.cloned(), variables: Vec::new() });
        }
    }

    fn push_unknown(&mut self, name: &str) {
        let start = self.text.len();
        // Unknown values of two members must not look equal.
        let _ = write!(self.text, "{UNKNOWN}{}", &hex(&digest::of([self.owner.root().as_str(), name]))[..6]);
        self.unknown.push((start..self.text.len(), name.to_owned()));
    }

    /// Adds a template as `envsubst` of GNU gettext prints it: only `$NAME` and `${NAME}` are variables.
    pub(super) fn substitute(&mut self, path: &Utf8Path, text: &str, value_of: &dyn Fn(&str) -> Value) {
        for (line, number) in text.split_inclusive('\n').zip(1..) {
            self.substitute_line(line, Some(&(path.to_owned(), number)), value_of);
        }
    }

    /// The same for one line.
    pub(super) fn substitute_line(&mut self, line: &str, at: Option<&FileLine>, value_of: &dyn Fn(&str) -> Value) {
        let mut done = 0;
        for (start, end, name, is_plain) in expansions(line) {
            let value = value_of(name);
            if !matches!(value, Value::Kept) {
                self.push(&line[done..start], at);
                if is_plain {
                    self.push_value(name, value, at);
                } else {
                    self.unexpanded.push(self.text.len()..self.text.len() + end - start);
                    self.push(&line[start..end], at);
                }
                done = end;
            }
        }
        self.push(&line[done..], at);
    }
}

/// The start, end and name of each variable for `envsubst`.
pub(super) fn variables(text: &str) -> impl Iterator<Item = (usize, usize, &str)> {
    expansions(text).filter_map(|(start, end, name, is_plain)| is_plain.then_some((start, end, name)))
}

/// The same for a shell, and whether it has no operator. One with an operator ends after that.
fn expansions(text: &str) -> impl Iterator<Item = (usize, usize, &str, bool)> {
    text.match_indices('$').filter_map(move |(start, _)| {
        let braces = usize::from(text[start + 1..].starts_with('{'));
        let rest = &text[start + 1 + braces..];
        let (name, after) = rest.split_at(rest.bytes().take_while(|c| c.is_ascii_alphanumeric() || *c == b'_').count());
        let is_plain = braces == 0 || after.starts_with('}');
        let has_operator = after.starts_with([':', '-', '=', '+', '?', '#', '%', '/', '^', ',']);
        let end = start + 1 + name.len() + 2 * braces + usize::from(!is_plain && after.starts_with(":-"));
        let is_valid = name.starts_with(|c: char| !c.is_ascii_digit()) && (is_plain || has_operator);
        is_valid.then_some((start, end, name, is_plain))
    })
}
