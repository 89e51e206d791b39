use crate::source::{Span, Spanned};

use super::{Component, Far, Ref, Shovel, Tls, Upstream};
use crate::values::{BindingTarget, Permission, PolicyValue, QueueKind, Version};

/// `rabbitmq NAME …`: a cluster of brokers.
#[derive(Clone, Debug)]
pub struct Rabbitmq {
    /// What every component has.
    pub component: Component,
    /// The release.
    pub version: Spanned<Version>,
    /// The release that the cluster runs now, while it is upgraded.
    pub upgrade_from: Option<Spanned<Version>>,
    /// The Erlang cookie of every node without its own.
    pub cookie: Ref,
    /// Users of the whole cluster.
    pub users: Vec<User>,
    /// Virtual hosts.
    pub vhosts: Vec<Vhost>,
    /// Plugins to enable in addition to those that hacc needs.
    pub plugins: Vec<Spanned<String>>,
    /// `port NAME NUMBER`: ports for clients with other numbers than usual.
    pub ports: Vec<(Spanned<String>, Spanned<i64>)>,
    /// `set KEY VALUE`: lines of rabbitmq.conf.
    pub settings: Vec<Setting>,
    /// The heartbeat that the broker suggests to clients, in milliseconds.
    pub heartbeat: Option<Spanned<u64>>,
    /// `cluster_partition_handling`.
    pub partition_handling: Option<Spanned<String>>,
    /// Absolute memory watermark in bytes.
    pub memory_watermark: Option<Spanned<u64>>,
    /// Absolute free disk limit in bytes.
    pub disk_free_limit: Option<Spanned<u64>>,
    /// The size of each broker's volume on Kubernetes, in bytes.
    pub storage: Option<Spanned<u64>>,
    /// The storage class of these volumes.
    pub storage_class: Option<Spanned<String>>,
    /// Encryption of connections.
    pub tls: Option<Tls>,
    /// Whether the brokers use TLS between each other, unless `tls` says that.
    pub inter_node_tls: Option<Spanned<bool>>,
}

impl Rabbitmq {
    /// The number that `port` gives the port of this name.
    pub fn port(&self, name: &str) -> Option<Spanned<i64>> {
        self.ports.iter().find(|(own, _)| own.value == name).map(|(_, number)| *number)
    }
}

/// `user NAME password=SECRET tags="…" configure=… write=… read=…`.
#[derive(Clone, Debug)]
pub struct User {
    /// The user's name.
    pub name: Spanned<String>,
    /// The secret that holds the password; one of the nodes of a user needs it.
    pub password: Option<Ref>,
    /// Tags, separated by commas (`administrator`, `monitoring`, …).
    pub tags: Option<Spanned<String>>,
    /// Permissions in the vhost that holds this node.
    pub permission: Option<Permission>,
    /// The whole node.
    pub span: Span,
}

/// `vhost NAME { … }`.
#[derive(Clone, Debug)]
pub struct Vhost {
    /// The name; `/` is the default one.
    pub name: Spanned<String>,
    /// Users with permissions here.
    pub users: Vec<User>,
    /// Policies.
    pub policies: Vec<Policy>,
    /// Queues that exist from the start.
    pub queues: Vec<Queue>,
    /// Exchanges that exist from the start.
    pub exchanges: Vec<Exchange>,
    /// Bindings of exchanges.
    pub bindings: Vec<Binding>,
    /// Shovels that take messages from here.
    pub shovels: Vec<Shovel>,
    /// Clusters from which policies can federate.
    pub upstreams: Vec<Upstream>,
    /// The whole node.
    pub span: Span,
}

impl Vhost {
    /// The other ends of shovels and upstreams.
    pub fn far(&self) -> impl Iterator<Item = &Far> {
        self.shovels.iter().map(|of| &of.far).chain(self.upstreams.iter().map(|of| &of.far))
    }
}

/// `queue NAME type=… durable=… auto-delete=… { ARGUMENT VALUE }`.
#[derive(Clone, Debug)]
pub struct Queue {
    /// Its name.
    pub name: Spanned<String>,
    /// Its type; by default that of the cluster.
    pub kind: Option<Spanned<QueueKind>>,
    /// Whether it survives a restart of its broker; by default yes.
    pub durable: Option<Spanned<bool>>,
    /// Whether it is deleted with its last consumer; by default no.
    pub auto_delete: Option<Spanned<bool>>,
    /// Its arguments.
    pub arguments: Vec<(Spanned<String>, Spanned<PolicyValue>)>,
    /// The whole node.
    pub span: Span,
}

/// `exchange NAME type=… durable=… auto-delete=… internal=… { ARGUMENT VALUE }`.
#[derive(Clone, Debug)]
pub struct Exchange {
    /// Its name.
    pub name: Spanned<String>,
    /// Its type; by default `direct`.
    pub kind: Option<Spanned<String>>,
    /// Whether it survives a restart; by default yes.
    pub durable: Option<Spanned<bool>>,
    /// Whether it is deleted with its last binding; by default no.
    pub auto_delete: Option<Spanned<bool>>,
    /// Whether clients may not publish to it; by default no.
    pub internal: Option<Spanned<bool>>,
    /// Its arguments.
    pub arguments: Vec<(Spanned<String>, Spanned<PolicyValue>)>,
    /// The whole node.
    pub span: Span,
}

/// `bind EXCHANGE queue=… key=…` or `bind EXCHANGE exchange=… key=…`.
#[derive(Clone, Debug)]
pub struct Binding {
    /// The exchange that forwards.
    pub from: Spanned<String>,
    /// The queue or exchange that gets the messages.
    pub to: BindingTarget,
    /// The routing key; by default empty.
    pub key: Option<Spanned<String>>,
    /// The whole node.
    pub span: Span,
}

/// `policy NAME pattern=… apply-to=… priority=… { KEY VALUE }`.
#[derive(Clone, Debug)]
pub struct Policy {
    /// The policy's name.
    pub name: Spanned<String>,
    /// The pattern for names of queues or exchanges.
    pub pattern: Spanned<String>,
    /// `queues`, `exchanges`, `all`, and from 3.12 on `quorum_queues`, `classic_queues`, `streams`.
    pub apply_to: Option<Spanned<String>>,
    /// The highest priority wins; by default 0.
    pub priority: Option<Spanned<i64>>,
    /// Its keys.
    pub definition: Vec<(Spanned<String>, Spanned<PolicyValue>)>,
    /// The whole node.
    pub span: Span,
}

/// `set KEY VALUE`.
#[derive(Clone, Debug)]
pub struct Setting {
    /// A key of rabbitmq.conf.
    pub key: Spanned<String>,
    /// The secret that is its value; `value` is then `secret:NAME`.
    pub secret: Option<super::Ref>,
    /// Its value.
    pub value: Spanned<PolicyValue>,
}
