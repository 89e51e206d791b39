//! What a word may be that HAProxy does not know at its place.

use super::table::{keyword, names, set_of};
use super::{Parser, is_placeholder};
use crate::readers::among;
use crate::readers::haproxy::faults::Fault;
use crate::readers::haproxy::{Line, Word};
use crate::readers::problems::clip;
use crate::source::Span;
use crate::suggest::closest_within;

/// The most characters in which a misspelt keyword differs.
const TYPO: usize = 2;

/// Sets, and where their keywords belong.
const HOMES: [(&str, &str); 11] = [
    ("proxy", "in a line of its own, in a `frontend`, `backend` or `listen`"),
    ("global", "in the `global` section"),
    ("option", "after `option`"),
    ("server", "in a `server` line, after the address"),
    ("bind", "in a `bind` line, after the address"),
    ("resolvers", "in a `resolvers` section"),
    ("peers", "in a `peers` section"),
    ("mailers", "in a `mailers` section"),
    ("cache", "in a `cache` section"),
    ("section", "at the start of a line"),
    ("timeout", "after `timeout`"),
];

impl Parser<'_, '_> {
    /// `None` if an extension may know the word.
    pub(super) fn unknown(&self, set: &str, name: &str, at: Span) -> Option<Fault> {
        if name.starts_with("lua.") || self.has_modules || (!self.is_verbatim && is_placeholder(name)) {
            return None;
        }
        let is_first = self.after.is_empty();
        let place = match set {
            _ if is_first => format!("in a `{}` section", self.section.keyword()),
            "fetch" => "as a sample fetch".to_owned(),
            "converter" => "as a converter".to_owned(),
            "log-alias" => "after `%`".to_owned(),
            _ => format!("after `{}`", self.after),
        };
        let near = closest_within(name, names(set).chain(names("section").filter(|_| is_first)), TYPO);
        let home = HOMES.iter().find(|(set, _)| keyword(set, name).is_some());
        let help = match (home, near) {
            (Some((_, home)), _) if is_first || near.is_none() => format!("write it {home}"),
            (_, Some(near)) => format!("did you mean `{near}`?"),
            // Such a word may be a password, so the message leaves it out.
            _ => {
                let may_be_new = self.faults.oldest != self.faults.newest
                    && name.starts_with(|c: char| c.is_ascii_lowercase())
                    && !name.contains([':', '/', '=']);
                let fault =
                    Fault::new(at, format!("HAProxy does not know this word {place}"), "correct it, or remove it");
                return Some(fault.unless(may_be_new.then_some("a newer release or an extension has this keyword")));
            }
        };
        Some(Fault::new(at, format!("HAProxy does not know `{}` {place}", clip(name)), help))
    }

    /// Whether the lines after this unknown one may be meant for another section.
    pub(super) fn may_begin_section(&self, line: Line<'_>) -> bool {
        let name = line.keyword().split(|c: char| !c.is_ascii()).find(|part| !part.is_empty()).unwrap_or_default();
        let lost_header = set_of(self.section.keyword()) != Some("proxy") && among("bind mode server", name);
        self.has_modules
            || lost_header
            || is_placeholder(name)
            || closest_within(name, names("section"), TYPO).is_some()
    }
}

/// The first character that web pages and word processors put in the place of an ASCII one: its name, and what to do.
pub(in crate::readers::haproxy) fn pasted(text: &str) -> Option<(String, &'static str)> {
    text.chars().filter(|c| !c.is_ascii()).find_map(|c| {
        let (name, help) = match c {
            '\u{A0}' | '\u{2007}' | '\u{202F}' => ("a no-break space", "replace each with an ordinary space"),
            _ if c.is_whitespace() => ("a typographic space", "replace each with an ordinary space"),
            '\u{AD}' | '\u{200B}'..='\u{200F}' | '\u{2060}' | '\u{FEFF}' => ("an invisible character", "remove it"),
            '\u{2010}'..='\u{2015}' | '\u{2212}' => ("a typographic dash", "write `-`"),
            '\u{2018}'..='\u{201F}' => ("a typographic quote", "write `\"`"),
            '\u{FF01}'..='\u{FF5E}' => ("a full-width character", "write its ASCII form"),
            _ => return None,
        };
        Some((format!("HAProxy reads {name} (U+{:04X}) as a part of a word", u32::from(c)), help))
    })
}

pub(super) fn pasted_in(word: Word<'_>) -> Option<Fault> {
    let (message, help) = pasted(word.raw()).filter(|_| !word.is_quoted())?;
    Some(Fault::new(word.span(), message, help))
}
