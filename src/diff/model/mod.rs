//! What changed in the topology: the claims of two systems, compared thing by thing and fact by fact.
//!
//! Each side gives a [portrait]: things, and facts about them. Things are matched by their keys, so a new order,
//! formatting, or a move to another file is not a difference. Consequences of a reported change are not reported again.

mod chosen;
mod compare;
mod items;
mod labels;
mod means;
mod names;
mod portrait;
mod subject;
mod tell;
mod words;

pub use chosen::{Chosen, chosen};
pub use subject::{Aspect, Subject};

use crate::source::Span;

use super::Side;

/// One change of the model.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Change {
    /// What kind of change it is.
    pub sort: Sort,
    /// The kind of the thing.
    pub subject: Subject,
    /// The kind of the fact.
    pub aspect: Aspect,
    /// The thing, in words: `VIP 172.30.8.100`, `broker mq3`, `policy ha`.
    pub about: String,
    /// The members of the thing that it concerns (`lb2`), in the order of declaration; empty: all of it.
    pub members: Vec<String>,
    /// The changed fact: `priority`; `None` if the whole thing is new or removed.
    pub fact: Option<String>,
    /// The old value, as it would be written; `None`: there was none. Never a secret: those are shown by their names.
    pub old: Option<String>,
    /// The new value; `None`: there is none now.
    pub new: Option<String>,
    /// The consequence for the running cluster, in one sentence, if it is not obvious.
    pub means: Option<String>,
    /// Its places on the old side; first the one to show.
    pub before: Vec<Span>,
    /// Its places on the new side.
    pub after: Vec<Span>,
}

/// Kinds of changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Sort {
    /// A new thing.
    Added,
    /// A removed thing.
    Removed,
    /// The same thing under another name (`was=`; a host by its address).
    Renamed,
    /// The same thing on another host.
    Moved,
    /// Another fact of the thing changed.
    Changed,
}

impl Sort {
    /// The word for it.
    #[must_use]
    pub const fn word(self) -> &'static str {
        match self {
            Self::Added => "added",
            Self::Removed => "removed",
            Self::Renamed => "renamed",
            Self::Moved => "moved",
            Self::Changed => "changed",
        }
    }
}

/// Every change of the model, the most important first: the topology, hosts, networks, components in the order of
/// their declaration, their members, then what belongs to them, and secrets.
#[must_use]
pub fn changes(old: &Side, new: &Side) -> Vec<Change> {
    let (before, after) = (&old.checked.system, &new.checked.system);
    let common = names::common(before, after);
    let before = portrait::of(before, &common.old, &common);
    let after = portrait::of(after, &names::Names::default(), &common);
    let drafts = compare::compare(&before, &after, &common);
    tell::tell((old, new), &common, drafts)
}
