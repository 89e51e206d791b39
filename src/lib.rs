//! A compiler and linter for high-availability clusters.
//!
//! ```text
//!  topo.kdl ──► syntax ──► schema ──► topology ─┐
//!                                               ├─► system ─► derive ─┬─► lint ───► report
//!  hand-written files ──► adopt ────────────────┘  (claims)  (groups, ├─► prove ──► report
//!                                                             graph)  ├─► plan ───► store ─► out/
//!                                                                     └─► diff ───► report
//! ```
//!
//! Phases are pure functions; lower ones never import higher ones. [`world`] is the only door to the outside, [`store`]
//! the only writer.

pub mod diagnostic;
mod digest;
mod huge_pages;
pub mod source;
mod suggest;
mod threads;
pub mod values;

mod releases;

pub mod syntax;

pub mod adopt;

pub mod schema;

pub mod system;

pub mod topology;

pub mod secrecy;

pub mod secrets;

pub mod derive;

pub mod prove;

pub mod lint;

pub mod plan;

pub mod store;

pub mod report;

pub mod check;

pub mod ready;

pub mod diff;
/// The topology for a cluster that exists: the way back from claims to KDL.
pub mod import;

pub mod mend;

pub mod lsp;

pub mod cli;

pub mod world;
