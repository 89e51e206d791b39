use crate::source::{Span, Spanned};

use super::{Id, Unit};

/// A proxy finds a server by its host name.
#[derive(Clone, Debug)]
pub struct LookupClaim {
    /// The proxy.
    pub unit: Id<Unit>,
    /// The name, where it is written.
    pub name: Spanned<String>,
    /// Whether the proxy looks it up again while it runs. If not, it keeps the address that the name had at its start.
    pub again: bool,
    /// What has this name.
    pub found: Named,
}

/// What a host name stands for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Named {
    /// Not known.
    Unknown,
    /// The container of a service, at the place of its declaration.
    Container {
        /// The service.
        service: Span,
        /// Whether it keeps its address when Docker creates it again, or the proxy restarts with it.
        fixed: bool,
    },
}
