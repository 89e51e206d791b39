//! Texts and secrets, checked against the grammar of the file that gets them.

use crate::diagnostic::Diagnostic;
use crate::source::{Span, Spanned};
use crate::system::Fact;

use super::Emitter;
use super::grammar::Grammar;

impl Emitter<'_> {
    /// `text`, if a file of `grammar` can hold it; otherwise an error at the place of `text`.
    pub(super) fn fits(&mut self, grammar: Grammar, text: &Spanned<String>, what: &str) -> String {
        if let Err(refusal) = grammar.check(&text.value) {
            self.problems.push(
                Diagnostic::new("cannot-be-written", format!("{} cannot hold {what} with {refusal}", grammar.name()))
                    .label(text.span, "not possible in this file")
                    .help(format!("choose another value: {} has no way to quote it", grammar.name())),
            );
        }
        text.value.clone()
    }

    /// The text of a fact, if a file of `grammar` can hold it; empty if it is not known.
    pub(super) fn text(&mut self, grammar: Grammar, fact: &Fact<String>, what: &str) -> String {
        let text = fact.known().cloned().unwrap_or_default();
        self.fits(grammar, &Spanned::new(text, fact.span()), what)
    }

    /// The value of the secret that `reference` names, if a file of `grammar` can hold it.
    pub(super) fn secret(&mut self, grammar: Grammar, reference: &Spanned<String>, what: &str) -> String {
        let value = self.secrets.get(&reference.value).map_or_else(String::new, |value| value.text.clone());
        if let Err(refusal) = grammar.check(&value) {
            let declared = self.system.secrets.values().find(|secret| secret.name.value == reference.value);
            let span = declared.map_or(Span::NONE, |secret| secret.span);
            self.problems.push(
                Diagnostic::new("cannot-be-written", format!("{} cannot hold {what} with {refusal}", grammar.name()))
                    .label(reference.span, "the value of this secret is not possible in this file")
                    .label(span, "declared here")
                    .help(format!("choose another value: {} has no way to quote it", grammar.name())),
            );
        }
        value
    }

    /// The value of the secret of `fact`; empty if it is not a secret.
    pub(super) fn secret_of(&mut self, grammar: Grammar, fact: &Fact<String>, what: &str) -> String {
        let Some(id) = fact.secret() else { return String::new() };
        let reference = Spanned::new(self.system.secrets[id].name.value.clone(), fact.span());
        self.secret(grammar, &reference, what)
    }
}
