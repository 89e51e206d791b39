//! Nodes that are not valid, and comments: what each value means has to be guessed.

use super::Reader;
use super::node::{Around, Node, bare, runs_on};
use crate::redact::language::{Content, LANGUAGE};
use crate::schema::{Schema, Shape};
use crate::secret_scan::harmless::{doubtful, is_mixed, is_number, is_plain, odd};
use crate::secret_scan::names::{is_swapped, may_be_secret};
use crate::source::Source;
use crate::suggest::closest_within;
use crate::syntax::loose::{Kind, Token};

impl<'t> Reader<'t> {
    /// Its word, arguments and properties, in any order.
    pub(super) fn mistaken(&mut self, source: &'t Source, node: Node<'t, '_>) {
        let Node { text, tokens, first, around, .. } = node;
        let is_key = tokens.get(1).is_some_and(|next| next.kind == Kind::Equals);
        let word = if tokens[0].kind == Kind::Equals || is_key { None } else { self.node_word(first) };
        // Among nodes of any name none is misspelt.
        let word = word.filter(|word| !around.open || *word == first);
        let node = Node { word, ..node };
        if node.is_remark() {
            return;
        }
        if node.is_prose() {
            let (start, end) = (tokens[0].start, tokens[tokens.len() - 1].end);
            let known = |word: &str| self.is_known(word);
            let found = if around.comment { odd(&text[start..end], known) } else { doubtful(&text[start..end], known) };
            for range in found {
                self.hide(source, start + range.start, start + range.end, around.comment);
            }
            return;
        }
        let plain = self.properties(source, &node);
        let Some((head, arguments)) = plain.split_first() else { return };
        if *head > 0 || !self.is_head(&node) {
            self.hide(source, tokens[*head].start, tokens[*head].end, around.comment);
        }
        for index in 0..arguments.len() {
            if !self.shows_argument(&node, arguments, index) {
                let token = &tokens[arguments[index]];
                self.hide(source, token.start, token.end, around.comment);
            }
        }
    }

    /// Hides the values after keys, and invalid keys. Returns the places of the other words: the node's own and its
    /// arguments.
    fn properties(&mut self, source: &'t Source, node: &Node<'t, '_>) -> Vec<usize> {
        let Node { tokens, around, .. } = *node;
        let mut plain = Vec::new();
        let mut n = 0;
        while n < tokens.len() {
            let token = &tokens[n];
            if token.kind != Kind::Equals && !node.is_key(n) {
                plain.push(n);
                n += 1;
                continue;
            }
            // `==` is a spelling mistake as well.
            let value = (n + 1..tokens.len()).find(|at| tokens[*at].kind != Kind::Equals);
            if token.kind == Kind::Equals {
                // Without a key before it.
                if let Some(value) = value.filter(|value| !self.is_known(node.bare(*value))) {
                    self.hide(source, tokens[value].start, tokens[value].end, around.comment);
                }
            } else {
                if !self.is_name_like(node.bare(n), token) {
                    self.hide(source, token.start, token.end, around.comment);
                }
                if let Some(value) = value {
                    self.property(source, node.bare(n), &tokens[value], around);
                }
            }
            n = value.map_or(tokens.len(), |value| value + 1);
        }
        plain
    }

    /// Whether an argument may be shown, by its place in the language.
    fn shows_argument(&self, node: &Node<'t, '_>, arguments: &[usize], index: usize) -> bool {
        let at = arguments[index];
        let token = &node.tokens[at];
        let text = node.bare(at);
        if self.is_known(text) {
            return true;
        }
        // Such as `value "…"` after a secret without a source, or in its braces.
        let Around { parent, unfinished, .. } = node.around;
        let is_stray = |parent: &Shape| Schema::builtin().child(parent, node.first).is_none();
        if parent.is_some_and(|parent| {
            (unfinished || parent.word == "secret" || node.word == Some("values")) && is_stray(parent)
        }) {
            return false;
        }
        // If the end of a text is missing, the rest of the line belongs to it.
        let next_is_glued = node.tokens.get(at + 1).is_some_and(|next| next.glued);
        let broken = next_is_glued || runs_on(&node.text[token.start..token.end]);
        if token.glued || (broken && (token.kind == Kind::Word || self.holds_value(text))) {
            return false;
        }
        let value = |n: usize| arguments.get(n).map(|at| node.bare(*at));
        // The word that was probably meant may be another one: `en` is as near to `on` as to `env`.
        let follows_name = index.checked_sub(1).and_then(value).is_some_and(|name| may_be_secret(name, text));
        if node.word != Some(node.first) && (follows_name || is_mixed(text)) {
            return false;
        }
        let place = match node.word {
            None if node.around.open => return !may_be_secret(node.first, text),
            // A component that hacc does not support, by its properties.
            None => (index == 0 && node.has_open_key()).then_some(Content::Words),
            Some(word) => LANGUAGE.argument(word, index),
        };
        // The name of a variable or a setting, unless it may be the value: the other one is missing, or they are swapped.
        let swapped = index == 0
            && matches!(node.word, Some("env" | "set"))
            && text.contains(char::is_lowercase)
            && value(1).map_or(!node.has_properties(), |other| is_swapped(text, other));
        !swapped
            && match place {
                Some(Content::Open) => true,
                Some(Content::Number) => is_number(text),
                Some(Content::Words) => token.kind == Kind::Quoted || is_plain(text),
                Some(Content::Named) => arguments.len() == 2 && !may_be_secret(value(0).unwrap_or_default(), text),
                Some(Content::SecretName) => self.secrets.contains(text),
                Some(Content::Secret) | None => false,
            }
    }

    /// Whether a text that was joined with others may contain a secret, and not only words and keys.
    fn holds_value(&self, text: &str) -> bool {
        let mut keys = text.match_indices('=').map(|(at, _)| text.split_at(at));
        let behind_key = keys.any(|(before, behind)| {
            let key = before.rsplit(|c: char| c.is_whitespace() || c == '"').next().unwrap_or_default();
            behind.len() > 1 && LANGUAGE.key(key).is_none_or(|place| place >= Content::Named)
        });
        behind_key || !doubtful(text, |word| self.is_known(word)).is_empty()
    }

    /// The value after a key.
    fn property(&mut self, source: &'t Source, key: &str, token: &Token, around: Around) {
        let text = source.text();
        let value = bare(&text[token.start..token.end]);
        let shown = match LANGUAGE.key(key) {
            Some(Content::Open | Content::Number) => true,
            Some(Content::Words) => {
                // Within the quotes.
                let start = token.start + text[token.start..token.end].find(value).unwrap_or_default();
                for range in doubtful(value, |word| self.is_known(word)) {
                    self.hide(source, start + range.start, start + range.end, around.comment);
                }
                true
            }
            Some(Content::SecretName) => self.secrets.contains(value),
            Some(Content::Named | Content::Secret) => false,
            None => !may_be_secret(key, value) && self.is_known(value),
        };
        if !shown {
            self.hide(source, token.start, token.end, around.comment);
        }
    }

    /// Whether the word of a node is really one, and not the rest of a value.
    fn is_head(&self, node: &Node<'_, '_>) -> bool {
        let glued = node.tokens.get(1).is_some_and(|next| next.glued);
        let is_word = node.tokens[0].kind == Kind::Word && !glued && !node.around.unfinished;
        self.is_known(node.first) || ((node.around.open || is_word) && is_plain(node.first))
    }

    /// Whether a key may be repeated: it is a key, or looks like one.
    fn is_name_like(&mut self, key: &'t str, token: &Token) -> bool {
        self.is_known(key) || (token.kind == Kind::Word && !token.glued && (is_plain(key) || self.meant(key).is_some()))
    }

    /// The word of the node that this one is, or was probably meant to be.
    fn node_word(&mut self, word: &'t str) -> Option<&'static str> {
        self.meant(word).filter(|word| LANGUAGE.is_node(word))
    }

    fn meant(&mut self, word: &'t str) -> Option<&'static str> {
        *self.meant.entry(word).or_insert_with(|| {
            let nodes = closest_within(word, LANGUAGE.node_words(), 1);
            nodes.or_else(|| closest_within(word, LANGUAGE.words(), if word.len() > 5 { 2 } else { 1 }))
        })
    }
}
