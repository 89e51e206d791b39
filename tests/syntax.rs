//! The KDL reader: what it accepts, what it says, and that nothing brings it down.

mod accepts;
mod api;
mod errors;
mod hostile;
mod layout;
mod oracle;
mod print;
mod rejects;
mod removal;
mod support;
