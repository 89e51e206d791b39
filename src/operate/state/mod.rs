//! What hacc keeps on the hosts: lock, journal and generations. `docs/reference/state.md` has the format.

mod files;
mod host;
mod journal;
mod lock;

pub(super) use files::{File, Objects, Snapshot};
pub(super) use host::{HostState, LIMIT, TRANSFER_LIMIT, call, put, store};
pub use journal::{Generation, Journal, Maintenance, Outdated, PatchStage, Patching, Run};
pub(super) use journal::{KEPT, Restore};
pub(super) use lock::{Holder, Lock};
