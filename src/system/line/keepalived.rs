//! Unexpected effects of lines of keepalived.

/// What a line does.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum KeepalivedEffect {}
