//! What this checkout may change: its own cluster, what belongs to that, and no change that it has not seen.

mod checkout;
mod history;
mod identity;
mod resources;

pub(super) use history::Applied;
pub(super) use identity::Identity;
pub(super) use resources::{Foreign, Resource};
