use crate::source::{Span, Spanned};

use super::{Ref, ServerSettings, Via};

/// `shovel NAME queue=… to=…` or `… from=…`: moves the messages of a queue to another cluster, or from there.
#[derive(Clone, Debug)]
pub struct Shovel {
    /// Its name, unique in the cluster.
    pub name: Spanned<String>,
    /// The queue here.
    pub queue: Spanned<String>,
    /// The queue there; by default one of the same name.
    pub other_queue: Option<Spanned<String>>,
    /// Whether messages come from the other cluster.
    pub inward: bool,
    /// The other cluster.
    pub far: Far,
    /// The whole node.
    pub span: Span,
}

/// `upstream NAME from=…`: a cluster from which federated exchanges and queues get messages.
#[derive(Clone, Debug)]
pub struct Upstream {
    /// Its name, unique in the cluster.
    pub name: Spanned<String>,
    /// How many clusters a message may pass.
    pub max_hops: Option<Spanned<i64>>,
    /// The other cluster.
    pub far: Far,
    /// The whole node.
    pub span: Span,
}

/// The other end of a shovel or an upstream, and how the brokers connect to it.
#[derive(Clone, Debug)]
pub struct Far {
    /// `component/port`; `None`: the cluster runs elsewhere.
    pub to: Option<Ref>,
    /// The way to it.
    pub via: Option<Spanned<Via>>,
    /// The address of a cluster that runs elsewhere.
    pub servers: Vec<ServerSettings>,
    /// The virtual host there; by default the one of the same name.
    pub vhost: Option<Spanned<String>>,
    /// The user there; by default one that hacc creates.
    pub user: Option<Spanned<String>>,
    /// The secret that is that user's password.
    pub password: Option<Ref>,
    /// Whether the connection is encrypted; by default as the port is. Only for a cluster that runs elsewhere.
    pub tls: Option<Spanned<bool>>,
    /// The name that the certificate there must have; by default its address.
    pub server_name: Option<Spanned<String>>,
    /// Messages that may be under way.
    pub prefetch: Option<Spanned<i64>>,
    /// Milliseconds between two attempts to connect.
    pub reconnect: Option<Spanned<u64>>,
}
