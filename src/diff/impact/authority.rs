//! Another secret for hacc's authority: members with the old and the new one refuse each other's certificates.

use crate::system::{Id, Program, System, Unit};
use crate::values::AUTHORITY_SECRET;

use super::services::{Services, Shared};
use super::{Cause, Class};

/// Notes that the members of each cluster that depends on the authority stop together.
pub(super) fn note_replaced(services: &mut Services<'_>) {
    let [old, new] = services.sides.map(|side| &side.checked.system);
    if !services.sides[1].secrets.changed.contains(AUTHORITY_SECRET) {
        return;
    }
    for (id, unit) in new.units.iter().filter(|(id, _)| depends(new, *id)) {
        let (host, name) = (new.hosts[unit.host].name.value.as_str(), unit.name.value.as_str());
        if services.units[0].get(name).is_some_and(|was| depends(old, *was)) {
            let cause = Cause::plain(AUTHORITY_SECRET, "the members trust another authority");
            let shared = if new.program(id) == Program::Service { Shared::Variable } else { Shared::InterNodeTls };
            services.note(host, name, Class::Recreate, cause).shared = Some(shared);
        }
    }
}

fn depends(system: &System, unit: Id<Unit>) -> bool {
    let component = system.units[unit].component;
    let tls = system.operations.get(&component).and_then(|of| of.tls.as_ref());
    system.member_tls.contains_key(&component)
        || tls.is_some_and(|tls| tls.inter_node.known() == Some(&true) && tls.files.issued_name().is_some())
}
