use std::cell::Cell;

use rustc_hash::FxHashMap;

use crate::diagnostic::Diagnostic;
use crate::source::{Span, Spanned};
use crate::suggest::closest;

/// Declared names of one kind, with what each names.
pub(super) struct Names<'a, T> {
    kind: &'static str,
    code: &'static str,
    by_name: FxHashMap<&'a str, (T, Span)>,
    order: Vec<&'a str>,
    /// Comparisons that may still be made to guess what was meant.
    guesses: Cell<usize>,
}

/// The code for a secret that is not declared.
pub(super) const UNKNOWN_SECRET: &str = "unknown-secret";

/// Comparisons for all guesses, so that thousands of unknown names among thousands of known ones do not take minutes.
const GUESSES: usize = 200_000;

impl<'a, T: Copy> Names<'a, T> {
    /// Names of a `kind` ("host", "network"); an unknown one is reported under `code`.
    pub(super) fn new(kind: &'static str, code: &'static str) -> Self {
        Self { kind, code, by_name: FxHashMap::default(), order: Vec::new(), guesses: Cell::new(GUESSES) }
    }

    /// The same, with room for this many names.
    pub(super) fn with_room(mut self, count: usize) -> Self {
        self.by_name.reserve(count);
        self.order.reserve(count);
        self
    }

    pub(super) fn add(&mut self, name: &'a Spanned<String>, item: T) {
        if self.by_name.insert(&name.value, (item, name.span)).is_none() {
            self.order.push(&name.value);
        }
    }

    pub(super) fn get(&self, name: &str) -> Option<T> {
        self.by_name.get(name).map(|(item, _)| *item)
    }

    /// What `reference` names; an unknown name is reported, with the place of the name that was probably meant.
    pub(super) fn resolve(&self, reference: &Spanned<String>, problems: &mut Vec<Diagnostic>) -> Option<T> {
        let found = self.get(&reference.value);
        if found.is_none() {
            problems.push(self.unknown(&reference.value, reference.span));
        }
        found
    }

    /// The report on a name that is not declared.
    pub(super) fn unknown(&self, name: &str, span: Span) -> Diagnostic {
        let kind = self.kind;
        // Some users write a password instead of the name of its secret. The two cannot be distinguished with
        // certainty, not even if the text resembles a declared name: so it is compared, but never printed.
        let is_secret = self.code == UNKNOWN_SECRET;
        let message = if is_secret {
            "there is no secret with this name".to_owned()
        } else {
            format!("there is no {kind} `{name}`")
        };
        let report = Diagnostic::new(self.code, message).label(span, "not declared");
        let left = self.guesses.get().checked_sub(self.order.len());
        self.guesses.set(left.unwrap_or(0));
        if let Some(near) = left.and_then(|_| closest(name, self.order.iter().copied())) {
            let declared = self.by_name[near].1;
            // The names of two users' passwords are alike, and sharing one is no repair.
            let new = if is_secret { " For a new one, declare it: secret \"NAME\" generate=24" } else { "" };
            return report
                .label(declared, format!("`{near}` is declared here"))
                .help(format!("did you mean `{near}`?{new}"));
        }
        let report = if is_secret { report.note("write the name of a secret here, never its value") } else { report };
        report.help(match self.order.as_slice() {
            [] if is_secret => {
                "declare one, and write its name: secret \"NAME\" generate=24 (or env=, file=)".to_owned()
            }
            [] => format!("declare it; there is no {kind} yet"),
            names if is_secret => {
                format!(
                    "declare one with secret \"NAME\" generate=24, or write one of the declared names: {}",
                    list(names)
                )
            }
            names => format!("write one of the declared names: {}", list(names)),
        })
    }
}

/// The first names, in words.
pub(super) fn list(names: &[&str]) -> String {
    const SHOWN: usize = 12;
    let mut text = names.iter().take(SHOWN).map(|name| format!("`{name}`")).collect::<Vec<_>>().join(", ");
    if names.len() > SHOWN {
        text = format!("{text} and {} more", names.len() - SHOWN);
    }
    text
}
