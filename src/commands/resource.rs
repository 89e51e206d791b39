//! The things in a cluster of brokers that a command can delete.

use crate::values::encoded;

/// The kinds of things to delete in a broker, in the order of their deletion.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[allow(missing_docs, reason = "RabbitMQ's own terms")]
pub enum Kind {
    Shovel,
    Upstream,
    User,
    Permissions,
    /// The open connections of a user.
    Connections,
    /// The open connections of a user to one vhost.
    VhostConnections,
    Policy,
    QueueBinding,
    ExchangeBinding,
    Exchange,
    Queue,
    Vhost,
}

/// One thing in a cluster of brokers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Resource<'a> {
    /// What it is.
    pub kind: Kind,
    /// `None`: it belongs to the whole cluster.
    pub vhost: Option<&'a str>,
    /// Of permissions and connections the user, of a binding its source.
    pub name: &'a str,
    /// Destination and routing key of a binding.
    pub route: Option<[&'a str; 2]>,
}

impl<'a> Resource<'a> {
    pub(crate) const fn new(kind: Kind, vhost: Option<&'a str>, name: &'a str) -> Self {
        Self { kind, vhost, name, route: None }
    }

    /// Whether it stands for open connections.
    pub(crate) const fn is_connections(&self) -> bool {
        matches!(self.kind, Kind::Connections | Kind::VhostConnections)
    }

    /// The id of the deletion of something that holds messages, and what is lost with it.
    pub(crate) fn loss(&self, cluster: &str) -> (String, &'static str) {
        const WAITING: &str = "the messages that wait at the upstream for its federation links";
        let (word, lost) = match self.kind {
            Kind::Vhost => ("vhost", "all its queues and their messages"),
            Kind::Exchange => ("exchange", "the bindings that clients declared, and messages that it has not routed"),
            Kind::Upstream => ("upstream", WAITING),
            Kind::Policy => ("policy", WAITING),
            _ => ("queue", "its messages, and the bindings that clients declared"),
        };
        let parts = [word, cluster].into_iter().chain(self.vhost).chain([self.name]);
        (parts.map(encoded).collect::<Vec<_>>().join("/"), lost)
    }
}
