//! The effect of a change on each service, and the steps in an order in which the cluster stays up.
//!
//! [`classify`] finds what each service needs, [`write`](mod@write) has the commands for it, and [`order`] puts them in turn. Each
//! [`Step`] is data, of which reports and the playbook are views. `tests/dependencies/impact.rs` has the order of all layers.

mod classify;
mod effect;
mod kubernetes;
mod order;
mod outcome;
mod replay;
mod step;
mod words;
mod write;

use std::collections::BTreeSet;

pub(crate) use classify::data::have_storage;
pub use classify::data::{DataChange, last_copy};
pub use classify::firewall::FirewallChange;
pub use classify::floor::BELOW_FLOOR;
pub use classify::logins::{locked_out, logged_out, need_second_logins};
pub(crate) use classify::reach::ranks;
pub(crate) use classify::startup::startup_seconds;
pub use classify::verdicts::{Verdict, of_rotation};
pub use effect::{Cause, Class, Effect};
pub(crate) use order::stages::stages;
pub use outcome::Impact;
pub use replay::Unserved;
pub use step::{Destructive, HEALTH_LIMIT_SECONDS, Purpose, Step, Wait};
pub(super) use write::upgrades::retyped;

pub use crate::commands::{
    Action, Container, Kind, Kubectl, Manual, Platform, Precondition, Proxy, Request, Resource, Storage,
};
use crate::inputs::Target;

use super::Side;
use classify::{floor, verdicts};
use order::emitted;

/// The effects of the change from one side to the other.
#[must_use]
pub fn impact<'a>(old: &'a Side, new: &'a Side) -> Impact<'a> {
    let mut impact = if new.target == Target::Kubernetes {
        Impact { storage: have_storage([old, new]), ..kubernetes::impact(old, new) }
    } else {
        on_hosts(old, new)
    };
    step::assign_ids([&old.checked.system, &new.checked.system], &mut impact.steps);
    if new.target == Target::Docker {
        impact.unserved = replay::unserved([old, new], &impact.effects, &impact.steps);
    }
    for Destructive { id, step, .. } in &mut impact.destructive {
        step.id.clone_from(id);
    }
    impact
}

fn on_hosts<'a>(old: &'a Side, new: &'a Side) -> Impact<'a> {
    let services = classify::classify(old, new);
    let verdicts = if old.is_left_over { BTreeSet::new() } else { verdicts::verdicts(&services) };
    let crosses_floor = floor::is_crossed(&services);
    let storage = services.data.storage.clone();
    let mut impact = Impact { crosses_floor, storage, ..order::order(old, new, services) };
    impact.heed(verdicts);
    if crosses_floor {
        impact.outages.insert(0, BELOW_FLOOR.to_owned());
    }
    emitted::build_once(new, &mut impact.steps);
    impact.outages.extend(emitted::narrowed(old, new));
    if !impact.refused {
        impact.firewall = FirewallChange::between(&old.checked, &new.checked);
    }
    impact
}
