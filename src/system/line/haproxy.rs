//! Unexpected effects of lines of HAProxy.

/// What a line does.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum HaproxyEffect {}
