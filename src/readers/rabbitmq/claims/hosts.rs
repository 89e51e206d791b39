//! The host names that a broker finds without DNS.

use std::net::IpAddr;

use super::broker::Broker;
use crate::readers::folder::Tree;
use crate::source::Spanned;

/// Each name with its address, in the order in which the resolver reads them. Empty if one of them is not known.
pub(super) fn of(broker: &Broker<'_>) -> Vec<(String, Spanned<IpAddr>)> {
    let mut names = Vec::new();
    for (file, at) in &broker.files {
        // In a container, a script may copy it there, or not.
        let is_read = broker.service.is_none() || at.is_some_and(|at| at == "/etc/hosts");
        let (Tree::Hosts(hosts), true) = (&file.tree, is_read) else { continue };
        for entry in hosts.entries() {
            let Some(ip) = entry.ip() else { return Vec::new() };
            names.extend(entry.names().map(|name| (name.value.to_owned(), Spanned::new(ip, entry.address().span))));
        }
    }
    for host in broker.service.iter().flat_map(|(_, service)| &service.extra_hosts) {
        let ip = host.value.as_ref().and_then(|text| Some(Spanned::new(text.known()?.parse().ok()?, text.span)));
        let (Some(name), Some(ip)) = (host.name.known(), ip) else { return Vec::new() };
        names.push((name.to_owned(), ip));
    }
    names
}
