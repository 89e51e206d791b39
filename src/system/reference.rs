//! Names and values that have to fit others. Each program declares its kinds as statics, beside the code that reads them.

use crate::source::Spanned;

use super::{Fact, Id, Segment, Unit};

/// What follows from a mistake of one kind.
#[derive(Debug)]
pub struct Consequence {
    /// Whether it fails as written (an error), or only later or in part (a warning).
    pub is_fatal: bool,
    /// The effect in production.
    pub effect: &'static str,
    /// What to write.
    pub help: &'static str,
}

/// A kind of name that one place defines and others use.
#[derive(Debug)]
pub struct NameKind {
    /// What has such a name: "vhost".
    pub noun: &'static str,
    /// Where it has to be defined: "these definitions".
    pub scope: &'static str,
    /// What follows from a name without a definition.
    pub consequence: Consequence,
}

/// A closed scope: all definitions of one kind of name were read. With an unread include or an unknown name, there is no claim.
#[derive(Clone, Debug)]
pub struct ScopeClaim {
    /// The kind of its names.
    pub kind: &'static NameKind,
    /// The names that exist. Built-in ones have no place.
    pub defined: Vec<Spanned<String>>,
    /// The references to them.
    pub used: Vec<Spanned<String>>,
}

/// How the values of the members of a cluster have to compare.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Agreement {
    /// No two members have the same.
    Unique,
    /// All members have the same.
    Equal,
}

/// A kind of value that each member of a cluster has.
#[derive(Debug)]
pub struct ValueKind {
    /// What it is: "data folder".
    pub noun: &'static str,
    /// What has to hold.
    pub agreement: Agreement,
    /// What follows if it does not hold.
    pub consequence: Consequence,
}

/// One value of each member of a cluster. Secrets are compared, but never shown; unknown and absent values do not count.
#[derive(Clone, Debug)]
pub struct MemberValuesClaim {
    /// The kind of the values.
    pub kind: &'static ValueKind,
    /// The members with their values.
    pub values: Vec<(Id<Unit>, Fact<String>)>,
}

/// A host, and maybe a port, to which a program connects: a join target, a registry, the URL of a check.
#[derive(Clone, Debug)]
pub struct Endpoint {
    /// The unit that connects.
    pub from: Id<Unit>,
    /// The host name or address.
    pub host: Spanned<String>,
    /// The TCP port. A default port has no place.
    pub port: Option<Spanned<i64>>,
    /// What follows if nothing answers there.
    pub consequence: &'static Consequence,
}

/// An endpoint at which nothing answers.
#[derive(Clone, Debug)]
pub struct UnreachableClaim {
    /// The endpoint.
    pub endpoint: Endpoint,
    /// The cause.
    pub cause: Unreachable,
}

/// Why nothing answers at an endpoint.
#[derive(Clone, Debug)]
pub enum Unreachable {
    /// No container has the name; a similar one that exists.
    NoName(Option<String>),
    /// This container has the name, but only on other networks.
    Apart(Id<Unit>),
    /// The machine's hosts file lacks the name, but another hosts file has it.
    NotInHostsFile,
    /// Only Docker Desktop has the name.
    DesktopOnly,
    /// No container on this network has the address.
    NoAddress(Id<Segment>),
    /// The address is on none of the container's networks, and this container has nearly the same.
    OtherSubnet(Id<Unit>),
    /// A loopback address is the container itself, which does not have the port; the container that has it.
    Loopback(Option<Id<Unit>>),
    /// A proxy forwards a port to itself.
    Loop,
    /// The unit that is there does not listen on the port.
    PortClosed {
        /// The unit.
        by: Id<Unit>,
        /// The port that was probably meant.
        instead: Option<Spanned<i64>>,
        /// How that is known.
        evidence: PortEvidence,
    },
}

/// How it is known that a port is closed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PortEvidence {
    /// All ports of the program are known.
    Configuration,
    /// It is the port of the host, which leads to another one.
    Published,
    /// The files name only other ports for an application, whose code hacc does not read.
    Declaration,
}
