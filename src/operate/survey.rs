//! What the hosts have installed, compared with the topology.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::check::Checked;
use crate::remote::Fleet;
use crate::secrecy::KnownValues;

/// A cluster before its programs are asked.
pub struct Survey {
    /// Its hosts, also those that did not answer.
    pub fleet: Fleet,
    /// The topology of the installed generation; without one, that of the file.
    pub running: Arc<Checked>,
    /// The number of the installed generation; `None`: hacc has completed none.
    pub generation: Option<u32>,
    /// Hosts whose members an operator has stopped.
    pub drained: BTreeSet<String>,
    /// How the hosts differ from the topology.
    pub drift: Vec<Drift>,
    /// The secrets to redact in what hosts print.
    pub secrets: Arc<KnownValues>,
}

/// One difference between the hosts and the topology.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Drift {
    /// Its kind.
    pub kind: DriftKind,
    /// Its host; `None`: the whole cluster.
    pub host: Option<String>,
    /// One line for people, without secrets.
    pub message: String,
}

/// The kinds of drift in files and generations.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum DriftKind {
    /// The topology has a change that the hosts lack.
    NotApplied,
    /// A file on a host was edited or deleted.
    EditedFile,
    /// A change has begun, and is not complete.
    Unfinished,
    /// An operator holds the lock.
    Locked,
}
