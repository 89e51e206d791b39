//! The host names that containers of a project can find.

use rustc_hash::FxHashSet;

use crate::adopt::compose::{self, Service, Text};

/// The port for other nodes.
const DISTRIBUTION: u16 = 25_672;

/// A project, as one of its containers sees it.
pub(super) struct Project<'f> {
    names: FxHashSet<&'f str>,
    /// Whether there can be more names.
    pub is_open: bool,
}

impl<'f> Project<'f> {
    pub fn of(model: &'f compose::Project) -> Self {
        let bridge = |driver: &Text| driver.known() == Some("bridge");
        let own = |network: &compose::Network| network.external.is_none() && network.driver.as_ref().is_none_or(bridge);
        let mut project =
            Self { names: FxHashSet::default(), is_open: !model.is_complete || !model.networks.iter().all(own) };
        for service in &model.services {
            let aliases = service.networks.iter().flat_map(|network| &network.aliases);
            let names = [Some(&service.name), service.container_name.as_ref(), service.hostname.as_ref()];
            for name in names.into_iter().flatten().chain(aliases) {
                match name.known() {
                    Some(name) => drop(project.names.insert(name)),
                    None => project.is_open = true,
                }
            }
        }
        project
    }

    /// Whether a container certainly cannot find this host.
    pub fn lacks(&self, service: &Service, host: &str) -> bool {
        !self.is_open && !host.contains('.') && !self.names.contains(host) && !looks_outward(service)
    }
}

/// Whether a container is prepared for brokers of other machines: it knows their names, or they can connect to it.
pub(super) fn looks_outward(service: &Service) -> bool {
    let is_public =
        |port: &compose::Port| port.target.value.is_none_or(|range| (range.first..=range.last).contains(&DISTRIBUTION));
    service.network_mode.is_some()
        || !service.extra_hosts.is_empty()
        || service.ports.iter().any(is_public)
        || service.volumes.iter().any(|mount| mount.target.known() == Some("/etc/hosts"))
}
