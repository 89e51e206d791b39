//! Unexpected effects of lines of nginx.

/// What a line does.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NginxEffect {}
