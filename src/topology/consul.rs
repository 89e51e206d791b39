use crate::source::Spanned;

use super::{Component, Ref};
use crate::system::ConsulStage;
use crate::values::Version;

/// `consul NAME …`: servers of one cluster.
#[derive(Clone, Debug)]
pub struct Consul {
    /// What every component has.
    pub component: Component,
    /// The release.
    pub version: Spanned<Version>,
    /// The secret from which the tokens are derived; `None`: there are no ACLs.
    pub acl: Option<Ref>,
    /// Whether hacc generates the gossip key and the secret of the ACLs, unless they are named.
    pub generate_secrets: Option<Spanned<bool>>,
    /// Whether the servers use TLS between each other.
    pub inter_node_tls: Option<Spanned<bool>>,
    /// How far they are on the way to that, or back.
    pub stage: Option<Spanned<ConsulStage>>,
    /// The settings of all servers that do not have their own.
    pub settings: ConsulSettings,
}

/// The settings of a single server.
#[derive(Clone, Debug, Default)]
pub struct ConsulServer {
    /// `bootstrap_expect`; by default the number of servers.
    pub bootstrap_expect: Option<Spanned<i64>>,
    /// The rest.
    pub settings: ConsulSettings,
}

/// Settings for all servers or for one.
#[derive(Clone, Debug, Default)]
pub struct ConsulSettings {
    /// The secret that is the gossip key: 16, 24 or 32 bytes in base64.
    pub encrypt: Option<Ref>,
    /// The datacenter; by default `dc1`.
    pub datacenter: Option<Spanned<String>>,
}
