//! Consul: its agents, and the keys that other programs write. Its configuration is [`hcl`](super::hcl).

mod adapter;
mod claims;
pub mod keys;
mod statements;

pub(super) use adapter::ADAPTER;
