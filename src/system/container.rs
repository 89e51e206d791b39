use crate::source::Span;
use crate::values::Restart;

use super::{Fact, Id, Unit};

/// How Docker runs the container of a unit.
#[derive(Clone, Debug)]
pub struct ContainerClaim {
    /// The unit.
    pub unit: Id<Unit>,
    /// Files and connections that it may have open.
    pub open_files: Fact<i64>,
    /// Whether its ports for clients listen on every address of the host, and not only on its networks.
    pub listens_on_all: Fact<bool>,
    /// Its memory limit in bytes; absent: none.
    pub memory: Fact<u64>,
    /// When Docker restarts it.
    pub restart: Fact<Restart>,
    /// Milliseconds that it gets to stop.
    pub stop_grace: Fact<u64>,
    /// Bytes of one file of its log.
    pub log_size: Fact<u64>,
    /// Files of its log.
    pub log_files: Fact<i64>,
    /// The declaration of the component.
    pub span: Span,
}

/// Files that a container may have open by default. Docker does not start one that asks for more than the
/// daemon's own limit, which a build cannot know.
pub const OPEN_FILES: i64 = 16_384;

/// Files of HAProxy besides those of connections: for itself and its checks. It does not start with fewer than `2 *
/// maxconn` and these.
pub const SPARE_FILES: i64 = 384;
