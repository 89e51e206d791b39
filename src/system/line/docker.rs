//! Unexpected effects of lines of Compose, a Dockerfile or a start script.

/// What a line does.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DockerEffect {}
