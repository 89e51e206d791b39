//! What a change is about, as values: code decides by these, so the words of a change are free.

use std::collections::BTreeSet;

use crate::system::Program;

use super::compare::RawChange;
use super::items::{FactValue, Item, Kind};
use super::labels::{OF_SECRETS, OF_SERVERS, PORT, SERVER_NAME};

/// The kind of thing that a change is about.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Subject {
    /// A component.
    Component(Program),
    /// One member of a component.
    Member(Program),
    /// A port that a proxy forwards, or its statistics page.
    Port {
        /// The name of the proxy.
        proxy: String,
        /// Its number.
        number: i64,
    },
    /// A secret, or a file of TLS.
    Secret,
    /// Anything else.
    Other,
}

/// What changes about a [`Subject`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Aspect {
    /// The thing is added, removed or renamed.
    Whole,
    /// A value that can be the name of a secret.
    Secret,
    /// The servers to which it forwards, or a setting of one.
    Servers,
    /// Only the order of its host names.
    OrderOfNames,
    /// A value that now names these files.
    Files(Vec<String>),
    /// Any other fact.
    Other,
}

impl Subject {
    pub(super) fn of(thing: &Item<'_>) -> Self {
        match (thing.key.kind, thing.get(PORT)) {
            (Kind::Component(program), _) => Self::Component(program),
            (Kind::Listen | Kind::Stream | Kind::Http | Kind::Stats, Some(FactValue::Number(number))) => {
                Self::Port { proxy: thing.key.component.to_owned(), number: *number }
            }
            (Kind::Secret, _) => Self::Secret,
            _ => Self::Other,
        }
    }
}

impl Aspect {
    pub(super) fn of(draft: &RawChange<'_, '_>) -> Self {
        let Some(what) = draft.what else { return Self::Whole };
        match (what.0, draft.old, draft.new) {
            (label, ..) if OF_SECRETS.contains(&label) => Self::Secret,
            (label, ..) if OF_SERVERS.contains(&label) => Self::Servers,
            (SERVER_NAME, Some(FactValue::Text(old)), Some(FactValue::Text(new))) if names(old) == names(new) => {
                Self::OrderOfNames
            }
            (_, _, Some(FactValue::Pages(pages))) => {
                Self::Files(pages.iter().map(|(_, file)| (*file).to_owned()).collect())
            }
            (_, _, Some(FactValue::Text(path))) if path.starts_with('/') => Self::Files(vec![(*path).to_owned()]),
            _ => Self::Other,
        }
    }
}

fn names(text: &str) -> BTreeSet<&str> {
    text.split(' ').collect()
}
