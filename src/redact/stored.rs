//! Passwords within the commands of a topology, which an output folder does not store.

use std::collections::BTreeMap;
use std::ops::Range;

use crate::secret_scan::commands::{merged, passwords_in, passwords_in_request, passwords_in_words};
use crate::source::Span;
use crate::syntax::{Document, Node, Value};

use super::declared::{between_placeholders, distinctive};
use super::{NOT_SHOWN, dockerfile_passwords, form_has_password, names_secret};

/// Stands for a password in a stored command. No grammar quotes it, so the rest of the command means the same.
pub const WITHHELD: &str = "_not_shown_";

/// Whether a stored text lacks a value.
#[must_use]
pub fn is_withheld(text: &str) -> bool {
    text.contains(NOT_SHOWN) || text.contains(WITHHELD)
}

/// Whether a stored text lacks a value, and can have been `other`.
#[must_use]
pub fn may_stand_for(stored: &str, other: &str) -> bool {
    let mut parts = stored.split(WITHHELD).collect::<Vec<_>>().into_iter();
    let ends = parts.next().zip(parts.next_back());
    let inner = ends.and_then(|(first, last)| other.strip_prefix(first)?.strip_suffix(last));
    let rest = inner.and_then(|inner| parts.try_fold(inner, |rest, part| Some(rest.split_once(part)?.1)));
    rest.is_some() || stored.contains(NOT_SHOWN)
}

/// Whether a stored text lacks the lines of a private key.
#[must_use]
pub fn had_private_key(text: &str) -> bool {
    is_withheld(text) && text.contains("PRIVATE KEY")
}

/// Whether a command has a password, or had one before it was stored.
#[must_use]
pub fn has_or_had_password(command: &str) -> bool {
    is_withheld(command) || !passwords_in(command).is_empty()
}

/// The values with passwords, by their places, each with [`WITHHELD`] instead.
#[must_use]
pub fn redacted_commands(documents: &[Document]) -> BTreeMap<Span, String> {
    let nodes = || documents.iter().flat_map(Document::all_nodes);
    let of_variables = distinctive(nodes().filter(is_secret_variable).filter_map(|node| node.arg(1)?.as_str()));
    let mut found = BTreeMap::new();
    let mut redact = |values: &[Value<'_>], more: fn(&str) -> Vec<Range<usize>>| {
        let words: Vec<&str> = values.iter().map(|value| value.as_str().unwrap_or_default()).collect();
        let mut places: Vec<Vec<Range<usize>>> = vec![Vec::new(); words.len()];
        for (n, place) in passwords_in_words(&words) {
            places[n].push(place);
        }
        for ((value, word), mut places) in values.iter().zip(words).zip(places) {
            places.extend(of_variables.found(word).map(|(place, _)| place));
            places.extend(more(word));
            for place in merged(places).into_iter().rev() {
                found.entry(value.span()).or_insert_with(|| word.to_owned()).replace_range(place, WITHHELD);
            }
        }
    };
    for node in nodes() {
        if matches!(
            node.name(),
            "command" | "health" | "before-release" | "before-change" | "after-change" | "configure" | "leave" | "send"
        ) {
            let is_request = node.is("send") && node.prop("secret").is_none();
            redact(&node.args().collect::<Vec<_>>(), if is_request { passwords_in_request } else { nowhere });
        }
        for prop in node.props() {
            if prop.key() == "dockerfile" {
                redact(&[prop.value()], dockerfile_passwords);
            } else if matches!(prop.key(), "start" | "script" | "notify" | "own" | "as" | "separator" | "drop" | "path")
                || node.is("notify") && prop.key() == "command"
            {
                redact(&[prop.value()], if is_secret_form(node, prop.value()) { all_text } else { nowhere });
            }
        }
    }
    for (section, value) in nodes().filter(|node| node.is("native")).filter_map(|node| node.arg(0).zip(node.arg(1))) {
        let text = value.as_str().unwrap_or_default();
        let stored = super::without_native_passwords(section.as_str().unwrap_or_default(), text);
        if stored != text {
            found.insert(value.span(), stored);
        }
    }
    found
}

const fn nowhere(_: &str) -> Vec<Range<usize>> {
    Vec::new()
}

fn all_text(form: &str) -> Vec<Range<usize>> {
    between_placeholders(form).collect()
}

/// Whether all text of an `own=` or `as=` counts as its password, because no part of it can be told from the rest.
fn is_secret_form(node: Node<'_>, form: Value<'_>) -> bool {
    let (name, form) = (node.arg(0).and_then(Value::as_str).unwrap_or_default(), form.as_str().unwrap_or_default());
    node.is("env")
        && form_has_password(name, form)
        && (names_secret(name) || (passwords_in(form).is_empty() && !form.contains("${")))
}

fn is_secret_variable(node: &Node<'_>) -> bool {
    node.name() == "env" && node.arg(0).and_then(Value::as_str).is_some_and(names_secret)
}
