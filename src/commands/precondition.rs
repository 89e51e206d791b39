//! What has to hold before an action, with its time limit.

use super::{Container, Storage};

/// Seconds after which the `await_online_…` commands of `rabbitmq-upgrade` fail by default.
const REPLICAS_LIMIT_SECONDS: u64 = 120;

/// Minutes in which the cluster operator has to pass a new image on to the pods.
pub(crate) const OPERATOR_LIMIT_MINUTES: u64 = 5;

/// What has to hold before a change continues.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Precondition<'a> {
    /// Every quorum queue keeps its majority without this broker.
    QuorumWithout(Container<'a>),
    /// Every mirrored queue has a synchronised mirror on another broker.
    MirrorsWithout(Container<'a>),
    /// This broker does not have the only copy of messages in a durable queue.
    NoSoleCopies(Container<'a>),
    /// Every queue of this broker's cluster is durable or exclusive.
    NoTransientQueues(Container<'a>),
    /// The data of this MongoDB server have the feature compatibility version of the release that it runs.
    FeatureVersion(Container<'a>),
    /// The storage is absent or in use.
    NoStaleData(Storage<'a>),
    /// The user has copied these files into the folders of services: service, file.
    FilesExist(Vec<(&'a str, String)>),
    /// The operator has changed the image in the `StatefulSet` of a cluster.
    ImageUpdated {
        /// The cluster's name.
        cluster: &'a str,
        /// The new image.
        image: &'a str,
    },
    /// All pods of a cluster are up to date and ready.
    RolledOut {
        /// The cluster's name.
        cluster: &'a str,
        /// Seconds for all of its brokers.
        limit_seconds: u64,
    },
    /// The operator has applied all manifests. No command checks this: a person confirms it.
    Reconciled,
    /// No client needs the objects that the step deletes. No command checks this: a person confirms it.
    ObjectsUnused,
}

impl<'a> Precondition<'a> {
    /// Its name in JSON.
    pub const fn word(&self) -> &'static str {
        match self {
            Self::QuorumWithout(_) => "quorum-without-broker",
            Self::MirrorsWithout(_) => "mirrors-without-broker",
            Self::NoSoleCopies(_) => "no-sole-copies",
            Self::NoTransientQueues(_) => "no-transient-queues",
            Self::FeatureVersion(_) => "feature-version",
            Self::NoStaleData(_) => "no-stale-data",
            Self::FilesExist(_) => "files-exist",
            Self::ImageUpdated { .. } => "image-updated",
            Self::RolledOut { .. } => "rolled-out",
            Self::Reconciled => "reconciled",
            Self::ObjectsUnused => "objects-unused",
        }
    }

    /// Seconds for which its command may wait. `None`: it is checked once, and a person has to act if it fails.
    pub const fn limit_seconds(&self) -> Option<u64> {
        match self {
            Self::QuorumWithout(_) | Self::MirrorsWithout(_) => Some(REPLICAS_LIMIT_SECONDS),
            Self::ImageUpdated { .. } => Some(OPERATOR_LIMIT_MINUTES * 60),
            Self::RolledOut { limit_seconds, .. } => Some(*limit_seconds),
            _ => None,
        }
    }

    /// The running broker that its command needs.
    pub const fn broker(&self) -> Option<Container<'a>> {
        match self {
            Self::QuorumWithout(broker)
            | Self::MirrorsWithout(broker)
            | Self::NoSoleCopies(broker)
            | Self::NoTransientQueues(broker) => Some(*broker),
            _ => None,
        }
    }
}
