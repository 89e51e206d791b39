//! What only the files of brokers tell: how brokers find each other, and what they and their clients expect of each other.

use std::net::IpAddr;

use crate::source::{Span, Spanned};

use super::{Component, Fact, Id, Unit};

/// A broker's own list of the members of its cluster: `cluster_formation.classic_config.nodes`, or the old `cluster_nodes`.
#[derive(Clone, Debug)]
pub struct PeersClaim {
    /// The broker.
    pub unit: Id<Unit>,
    /// The listed names, in the order of the file.
    pub peers: Vec<Peer>,
}

/// The name of a node, as another broker uses it.
#[derive(Clone, Debug)]
pub struct Peer {
    /// The name: `rabbit@mq1`.
    pub name: Spanned<String>,
    /// The broker that it leads to.
    pub leads: Leads,
}

/// Where the name of a node leads.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Leads {
    /// To this broker.
    To(Id<Unit>),
    /// To no broker: this one is meant, but has another name.
    Past(Id<Unit>),
    /// To no broker: this one has the name, but other containers cannot resolve its host.
    Unresolvable(Id<Unit>),
    /// To no broker: no container of the project has this host name.
    Nowhere,
    /// Perhaps to a broker whose files are not known.
    Elsewhere,
}

/// A command joins brokers to the cluster of another one.
#[derive(Clone, Debug)]
pub struct JoinClaim {
    /// The cluster of the brokers that join.
    pub cluster: Id<Component>,
    /// The node whose cluster they join.
    pub to: Peer,
    /// The option that makes them RAM nodes.
    pub ram: Option<Span>,
    /// The next command, which starts a broker also if it did not join.
    pub starts_alone: Option<Span>,
    /// Whether a command before it deletes what the broker has.
    pub resets: bool,
    /// The whole command.
    pub span: Span,
}

/// The definitions that a broker loads when it starts, and those that it has.
#[derive(Clone, Debug)]
pub struct LoadClaim {
    /// The broker.
    pub unit: Id<Unit>,
    /// The path that its configuration names.
    pub path: Option<Spanned<String>>,
    /// The file that it has: its path for the broker, at the place of the file.
    pub file: Option<Spanned<String>>,
}

/// A program logs in to brokers.
#[derive(Clone, Debug)]
pub struct LoginClaim {
    /// The cluster.
    pub cluster: Id<Component>,
    /// The program.
    pub by: String,
    /// The user; absent: that of its library.
    pub user: Fact<String>,
    /// The password.
    pub password: Fact<String>,
    /// The virtual host; absent: that of its library.
    pub vhost: Fact<String>,
    /// The place of the user's hash, if it is not one of this password.
    pub wrong_hash: Option<Span>,
    /// Whether the files show all users, virtual hosts and permissions of the cluster.
    pub is_closed: bool,
}

/// The host names that a broker finds without DNS: in `/etc/hosts`, or in `extra_hosts` of its container.
#[derive(Clone, Debug)]
pub struct HostsClaim {
    /// The broker.
    pub unit: Id<Unit>,
    /// Each name, and its address at the place of the line.
    pub names: Vec<(String, Spanned<IpAddr>)>,
}
