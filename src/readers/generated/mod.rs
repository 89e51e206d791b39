//! [Generated](crate::source::Generated) files: those that scripts write, and what the unknown values in any of them leave open.

mod containers;
mod draft;
pub(super) mod unexpanded;
mod unknown;
mod writes;

pub(super) use containers::{writes_files, written};
pub use unknown::Unknowns;
