//! Unexpected effects of lines of Consul.

/// What a line does.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ConsulEffect {}
