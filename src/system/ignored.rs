use std::net::IpAddr;

use crate::source::{Span, Spanned};
use crate::values::Version;

use super::{Id, Unit};

/// A part of a hand-written file that its program ignores, although it was written to have an effect. A topology has none.
#[derive(Clone, Debug)]
pub struct IgnoredClaim {
    /// The unit whose program reads the file.
    pub unit: Id<Unit>,
    /// The word for which the program ignores it.
    pub word: Spanned<String>,
    /// The reason.
    pub why: Ignored,
}

/// Why a program ignores a part of its file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Ignored {
    /// The program does not know this keyword at this place.
    Keyword {
        /// What is known about the word.
        hint: KeywordHint,
        /// Whether a block belongs to it.
        block: bool,
        /// Whether a VIP or a check fails without it.
        is_fatal: bool,
    },
    /// keepalived knows no script with this name at this place. The definition that was probably meant, if there is one: after this
    /// place, or with another name.
    Script(Option<Spanned<String>>),
    /// The sync group with this name contains a VRRP instance that does not exist.
    Instance(Spanned<String>),
    /// The script has no user, although script security is enabled at this place.
    User(Span),
}

/// What is known about an unknown keyword.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum KeywordHint {
    /// It resembles this one.
    Meant(&'static str),
    /// It is a keyword at these other places.
    Belongs(Vec<String>),
    /// This is the first release that has it.
    Since(Version),
    /// This is the last one.
    Until(Version),
    /// Nothing.
    None,
}

/// An address that a script adds to an interface.
#[derive(Clone, Debug)]
pub struct AddedClaim {
    /// The address, and its place in the script.
    pub ip: Spanned<IpAddr>,
}
