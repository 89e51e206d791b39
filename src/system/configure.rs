//! What a `service` changes without a restart, what it cannot change node by node, and its logins.

use std::collections::BTreeSet;

use crate::source::{Span, Spanned};

use super::{Fact, OwnClaim, Second};

/// `configure`: a command that brings the running nodes into the declared state.
#[derive(Clone, Debug)]
pub struct Configure {
    /// A line for the shell in the image.
    pub command: Spanned<String>,
    /// The names of the service's variables that are in the file [`Self::FILE`], and not in the environment.
    pub variables: BTreeSet<String>,
    /// The data that it creates, and never drops.
    pub data: Vec<DeclaredData>,
}

impl Configure {
    /// The file with its variables, in the folder of each node.
    pub const FILE: &'static str = "configuration";
}

/// `on-change`: what a change of the variables does.
#[derive(Clone, Debug)]
pub struct ChangeRule {
    /// An expression about `old` and `new`.
    pub condition: Spanned<String>,
    /// What follows if it holds.
    pub effect: ChangeEffect,
    /// The sentence after the name of the service.
    pub says: String,
}

/// What follows from a [`ChangeRule`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ChangeEffect {
    /// There are no steps.
    Refusal,
    /// The change cannot be undone.
    Loss,
    /// Clients notice it.
    Outage,
    /// It concerns the data.
    Notice,
}

impl ChangeEffect {
    /// Each with its word in a topology.
    pub const WORDS: [(&'static str, Self); 4] =
        [("refusal", Self::Refusal), ("loss", Self::Loss), ("outage", Self::Outage), ("notice", Self::Notice)];

    /// Its word in a topology.
    #[must_use]
    pub const fn word(self) -> &'static str {
        Self::WORDS[self as usize].0
    }
}

/// `data NAME drop=…`.
#[derive(Clone, Debug)]
pub struct DeclaredData {
    /// Unique in its service.
    pub name: Spanned<String>,
    /// The line for the shell that deletes it.
    pub drop: Spanned<String>,
}

/// `change=` of a variable for which nodes do not restart one after the other.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum VariableChange {
    /// All nodes stop, and then start with the new value.
    Together,
    /// The stored data depend on it.
    Never,
    /// Running nodes get the new value of the secret before `configure`.
    Live,
}

impl VariableChange {
    /// Each with its word in a topology.
    pub const WORDS: [(&'static str, Self); 3] =
        [("together", Self::Together), ("never", Self::Never), ("live", Self::Live)];

    /// Its word in a topology.
    #[must_use]
    pub const fn word(self) -> &'static str {
        Self::WORDS[self as usize].0
    }
}

/// `access=` of a login. Each includes those before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Access {
    /// It reads data.
    ReadOnly,
    /// It changes them too.
    ReadWrite,
    /// It also changes their structure.
    Owner,
}

impl Access {
    /// Each with its word in a topology.
    pub const WORDS: [(&'static str, Self); 3] =
        [("read-only", Self::ReadOnly), ("read-write", Self::ReadWrite), ("owner", Self::Owner)];

    /// Its word in a topology.
    #[must_use]
    pub const fn word(self) -> &'static str {
        Self::WORDS[self as usize].0
    }
}

/// `login USER secret=…`: an account for clients. `S` refers to a secret.
#[derive(Clone, Debug)]
pub struct ServiceLogin<S = Fact<String>> {
    /// The name of the user. It has one login for each of its databases.
    pub user: Spanned<String>,
    /// Its password.
    pub password: S,
    /// The database that it opens.
    pub database: Option<Spanned<String>>,
    /// What it may do there, if the service says it.
    pub access: Option<Spanned<Access>>,
    /// The place that says that it has all rights.
    pub administrator: Option<Span>,
    /// Whether the old and the new password both work during a change.
    pub overlaps: bool,
    /// How `configure` lets it have a second password.
    pub second: Option<Second>,
}

impl OwnClaim {
    /// The names of its variables with `change="live"`.
    pub fn live_variables(&self) -> impl Iterator<Item = &str> {
        self.changes.iter().filter(|(_, change)| change.value == VariableChange::Live).map(|(name, _)| name.as_str())
    }

    /// Whether a variable belongs to `configure`, so that the container's environment lacks it.
    #[must_use]
    pub fn is_configured(&self, variable: &str) -> bool {
        self.hooks.configure.as_ref().is_some_and(|configure| configure.variables.contains(variable))
    }
}
