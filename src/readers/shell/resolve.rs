//! The text of words with variables.

use std::borrow::Cow;

use super::script::{Part, PartKind};
use super::variables::Definition;
use super::word::{Variable, Word};
use crate::source::Span;

/// How many variables are replaced for one word, those in their values included.
const MAX_REPLACED: usize = 64;

/// How long the text in place of a variable may be, in bytes.
const MAX_LENGTH: usize = 4096;

/// How many values of the variable of a `for` are tried.
const MAX_VALUES: usize = 1000;

/// The text of a word after variables were replaced.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Resolved<'a> {
    /// The text.
    pub value: Cow<'a, str>,
    /// Where the variables in it get their values.
    pub from: Vec<Span>,
    /// Whether the environment of the script may contain another value: a default such as `5672` in `${port:-5672}` was used.
    pub assumed: bool,
}

/// Replaces the variables of a word, and those in their values.
struct Replacing<'a, 'b> {
    out: Resolved<'a>,
    /// How many variables may still be replaced.
    left: usize,
    /// The variable of a `for`, and one of its values.
    each: Option<(&'b str, &'b Resolved<'a>)>,
}

impl<'a> Word<'a> {
    /// Its text, with each variable replaced by the value that an earlier line gives it. `None` if any part depends on what the running
    /// script does.
    #[must_use]
    pub fn resolve(self) -> Option<Resolved<'a>> {
        match self.value() {
            Some(value) => Some(Resolved { value, ..Resolved::default() }),
            None => self.replace(None),
        }
    }

    /// All texts that it has in turn, if it contains the variable of a `for` whose words are known. Otherwise the one that [`Word::resolve`]
    /// finds, or none.
    #[must_use]
    pub fn values(self) -> Vec<Resolved<'a>> {
        if let Some(resolved) = self.resolve() {
            return vec![resolved];
        }
        let each = self.variables().find_map(|variable| match self.definition(variable.name) {
            Definition::Each(words) if words.len() <= MAX_VALUES => Some((variable.name, words)),
            _ => None,
        });
        let Some((name, words)) = each else { return Vec::new() };
        let values: Option<Vec<_>> = words.map(Word::expanded).collect();
        let texts = values.into_iter().flatten().flatten().map(|value| self.replace(Some((name, &value))));
        texts.collect::<Option<_>>().unwrap_or_default()
    }

    /// The words that the shell makes of this one in the list of a `for`: of `"${array[@]}"`, or of `$list` without quotes.
    fn expanded(self) -> Option<Vec<Resolved<'a>>> {
        if let Some(variable) = self.variables().next()
            && matches!(variable.operator, "[@]" | "[*]")
            && let Definition::Array(words) = self.definition(variable.name)
        {
            return words.take(MAX_VALUES).map(Word::resolve).collect();
        }
        let resolved = self.resolve()?;
        if self.is_quoted() || self.value().is_some() {
            return Some(vec![resolved]);
        }
        let split = resolved.value.split_ascii_whitespace();
        Some(split.map(|value| Resolved { value: Cow::Owned(value.to_owned()), ..resolved.clone() }).collect())
    }

    /// The value that a variable has where this word is.
    #[must_use]
    pub fn value_of(self, variable: Variable<'a>) -> Option<Resolved<'a>> {
        let mut replacing = Replacing { out: Resolved::default(), left: MAX_REPLACED, each: None };
        replacing.variable(self, variable).then_some(replacing.out)
    }

    fn replace(self, each: Option<(&str, &Resolved<'a>)>) -> Option<Resolved<'a>> {
        let mut replacing = Replacing { out: Resolved::default(), left: MAX_REPLACED, each };
        replacing.word(self).then_some(replacing.out)
    }
}

impl<'a> Replacing<'a, '_> {
    /// Adds the text of a word. Returns whether all of it is known.
    fn word(&mut self, word: Word<'a>) -> bool {
        let whole = Part { kind: PartKind::Exact, start: word.item.start, end: word.item.end };
        let parts = if word.parts().is_empty() { std::slice::from_ref(&whole) } else { word.parts() };
        parts.iter().all(|part| match part.kind {
            PartKind::Running => false,
            PartKind::Variable => self.variable(word, Variable::new(word.script, part)),
            _ => {
                word.literal(part, &mut |text, _| self.push(text));
                true
            }
        })
    }

    fn push(&mut self, text: &str) {
        self.out.value.to_mut().push_str(text);
    }

    fn variable(&mut self, word: Word<'a>, variable: Variable<'a>) -> bool {
        let Some(left) = self.left.checked_sub(1) else { return false };
        self.left = left;
        // `:-default`, `-default`, `:=default`, `=default`, `:?message`, `?message`
        let operator = variable.operator.strip_prefix(':').unwrap_or(variable.operator);
        let default = operator.strip_prefix(['-', '=']);
        if !operator.is_empty() && default.is_none() && !operator.starts_with('?') {
            return false;
        }
        if let Some((name, value)) = self.each
            && name == variable.name
        {
            self.push(&value.value);
            self.out.from.extend(&value.from);
            return operator.is_empty();
        }
        let before = self.out.value.len();
        match word.definition(variable.name) {
            Definition::Value(value) => {
                self.out.from.push(value.span());
                // The variable of a `for` may have had another value there.
                let each = self.each.take();
                let known = self.word(value);
                self.each = each;
                if !known {
                    return false;
                }
            }
            Definition::Given { value, span, assumed } => {
                self.out.from.push(span);
                self.out.assumed |= assumed;
                self.push(value);
            }
            Definition::Unset => {
                self.out.assumed = true;
                let plain = default.filter(|default| !default.contains(['$', '`', '\\', '"', '\'']));
                self.push(plain.unwrap_or_default());
                return plain.is_some();
            }
            Definition::Each(_) | Definition::Array(_) | Definition::Unknown => return false,
        }
        // An empty value may be replaced by the default.
        let length = self.out.value.len() - before;
        length <= MAX_LENGTH && (operator.is_empty() || length > 0)
    }
}
