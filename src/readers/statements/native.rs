//! Statements as texts for `native` of a topology.

use crate::source::Span;

/// The node of a topology that gets a text.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Owner {
    /// The member itself.
    Member,
    /// What forwards the requests for this port, and these host names with their path; `None`: the first one of the port.
    Port(i64, Option<String>),
    /// The VIP with this address.
    Vip(String),
}

impl Owner {
    /// That of a port with these host names and this prefix of paths.
    pub fn port<'n>(port: i64, names: impl Iterator<Item = &'n str>, path: &str) -> Self {
        Self::Port(port, Some(super::host_names(names) + path))
    }
}

/// A line or a block in the language of its program. It can have secrets.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Native {
    /// Who gets it.
    pub owner: Owner,
    /// The first argument of `native`.
    pub section: &'static str,
    /// Its place, which decides the order.
    pub at: Span,
    /// The text, without comments.
    pub text: String,
}

impl Native {
    pub(in crate::readers) const fn of_member(section: &'static str, at: Span, text: String) -> Self {
        Self { owner: Owner::Member, section, at, text }
    }
}

/// A block of nginx or keepalived.
pub(in crate::readers) fn block(head: &str, inside: impl Iterator<Item = String>) -> String {
    let mut text = format!("{head} {{\n");
    for part in inside {
        // Indentation would change a string of several lines.
        let is_open = part.lines().any(|line| line.matches(['"', '\'']).count() % 2 == 1);
        text.extend(["    ", &if is_open { part } else { part.replace('\n', "\n    ") }, "\n"]);
    }
    text + "}"
}
