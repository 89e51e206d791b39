//! Looks at a running cluster, and changes it.

pub mod live;
pub mod preflight;
mod survey;

pub use survey::{Drift, DriftKind, Survey};
