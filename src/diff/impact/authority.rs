//! Another secret for hacc's authority: members with the old and the new one refuse each other's certificates.

use crate::system::{Component, Id, System};
use crate::values::AUTHORITY_SECRET;

use super::services::{Services, Shared};
use super::{Cause, Class};

pub(super) fn is_replaced(services: &Services<'_>) -> bool {
    services.sides[1].secrets.changed.contains(AUTHORITY_SECRET)
}

/// Whether the members of a component know each other by certificates of the authority.
pub(super) fn depends(system: &System, component: Id<Component>) -> bool {
    let tls = system.operations.get(&component).and_then(|of| of.tls.as_ref());
    system.member_tls.contains_key(&component)
        || tls.is_some_and(|tls| tls.inter_node.known() == Some(&true) && tls.files.issued_name().is_some())
}

/// Notes that such brokers and Consul servers stop together. For services, it counts as a [variable](super::variables).
pub(super) fn note_replaced(services: &mut Services<'_>) {
    let [old, new] = services.sides.map(|side| &side.checked.system);
    if !is_replaced(services) {
        return;
    }
    for unit in new.units.values().filter(|unit| new.member_tls.contains_key(&unit.component)) {
        let (host, name) = (new.hosts[unit.host].name.value.as_str(), unit.name.value.as_str());
        if services.units[0].get(name).is_some_and(|was| depends(old, old.units[*was].component)) {
            let cause = Cause::plain(AUTHORITY_SECRET, "the members trust another authority");
            services.note(host, name, Class::Recreate, cause).shared = Some(Shared::InterNodeTls);
        }
    }
}
