//! Looks at a running cluster, and changes it.

pub mod live;
pub mod preflight;
pub mod status;
mod survey;

pub use survey::{Drift, DriftKind, Survey};
