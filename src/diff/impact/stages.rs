//! The rolling changes that spare a cluster the stop of all its members.

use crate::system::{Component, Id, System};

use super::rollout::Rollout;

/// The `stage=` of each change before the last one. None if the members stop together anyway.
pub fn stages<'a>(old: &'a System, new: &'a System, id: Id<Component>) -> Vec<&'a str> {
    let name = &new.components[id].name.value;
    // Consul servers with and without ACLs, or a gossip key, cannot work together.
    let closed = |system: &System| {
        let claim = system.consuls.values().find(|claim| system.components[claim.cluster].name.value == *name);
        claim.map(|claim| [&claim.acl, &claim.gossip].map(|secret| secret.secret().is_some()))
    };
    let way = new.stages_from(old, id);
    if way.is_empty() || closed(old) == closed(new) { way } else { Vec::new() }
}

/// A sentence after the one that announces the stop, if stages avoid it.
pub(super) fn way_around(rollout: &Rollout<'_, '_>, id: Id<Component>) -> String {
    let way = stages(&rollout.old.checked.system, &rollout.new.checked.system, id);
    if way.is_empty() {
        return String::new();
    }
    format!(
        ". To keep it up, pass through each stage in a change of its own: {}. In a `use` or `consul` of the topology, that \
         is stage=, and `hacc apply` does it for you",
        way.join(", ")
    )
}
