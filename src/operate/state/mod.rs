//! What hacc keeps on the hosts: lock, journal and generations. `docs/reference/state.md` has the format.

mod files;
mod host;
mod journal;
mod lock;

pub(super) use files::{File, Objects, Snapshot};
pub(super) use host::{HostState, LIMIT, TRANSFER_LIMIT, call, put};
pub use journal::Generation;
pub(super) use journal::{Journal, KEPT, Restore, Run};
pub(super) use lock::{Holder, Lock};
