//! Services and applications that keep data: what their `failover` declares, and what is unknown without it.

use crate::system::{Doubt, Form, Gap, Part, System};

use super::search::{Failed, Search};
use super::{Fault, Loss};

/// Components of several nodes whose replication is not declared.
pub(super) fn gaps(system: &System) -> Vec<Gap> {
    let mut gaps = Vec::new();
    for claim in system.applications.values().filter(|claim| claim.own.failover.is_none()) {
        let (component, own) = (&system.components[claim.application], &claim.own);
        if component.units.len() < 2 || !component.program.is_foreign() {
            continue;
        }
        let (part, name) = (Part::Component(claim.application), &component.name.value);
        let help = if system.form == Form::Topology { "; a `service` can declare it with `failover`" } else { "" };
        let mut add = |at, what: &str, doubt| {
            gaps.push(
                Gap::new(part, at, format!("hacc does not know how the nodes of `{name}` {what}{help}")).about(doubt),
            );
        };
        if let Some((volume, _)) = own.volumes.first() {
            add(volume.span, "replicate their data", Doubt::Data);
        }
        match (own.needs.filter(|needs| needs.value > 1), own.roles.iter().find(|role| role.checked)) {
            (Some(needs), _) => add(needs.span, "elect a writer", Doubt::Downtime),
            (None, Some(role)) => add(role.port.span, "take over this role", Doubt::Survival),
            (None, None) => {}
        }
    }
    gaps
}

/// What these failures can destroy in the volumes behind an entry.
pub(super) fn losses(search: &Search<'_, '_>, set: &[Failed]) -> Vec<Loss> {
    let system = search.system();
    let disks: Vec<Failed> =
        set.iter().copied().filter(|(_, fault)| matches!(fault, Fault::Disk | Fault::Lost)).collect();
    let mut lost = Vec::new();
    for id in &search.ends(set) {
        let Some(own) = search.times.services.get(id) else { continue };
        let (name, size) = (&system.components[*id].name.value, system.components[*id].units.len());
        let mut lose = |what, at| lost.push(Loss { what, after: super::names::failures(system, set), at });
        if let Some((volume, _)) = own.volumes.first().filter(|_| search.lost(*id, &disks) >= size) {
            lose(format!("the data of `{name}`"), volume.span);
        } else if let Some(failover) = own.failover {
            let (failed, copies) =
                if failover.value.is_synchronous { (&disks[..], own.needed().max(2)) } else { (set, 1) };
            if search.lost(*id, failed) >= copies {
                lose(format!("the last writes to `{name}`"), failover.span);
            }
        }
    }
    lost
}
