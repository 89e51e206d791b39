//! Host names that proxies look up: the containers that have them.

use rustc_hash::{FxHashMap, FxHashSet};

use super::Builder;
use crate::adopt::compose::{Project, Service, Text};
use crate::system::{Id, Named, Unit};

/// The names of all services.
#[derive(Default)]
struct Names<'f> {
    /// By project and name: the service. Docker knows a container by its service, its own name and its aliases.
    of: FxHashMap<(usize, &'f str), usize>,
    /// Those that several services of a project have.
    shared: FxHashSet<(usize, &'f str)>,
    /// The same names and host names, in any project.
    anywhere: FxHashSet<&'f str>,
}

impl Builder<'_> {
    /// Finds the containers that are meant.
    pub(super) fn lookups(&mut self) {
        let folder = self.folder;
        let mut names = Names::default();
        for (p, project) in folder.projects.iter().enumerate() {
            for (s, service) in project.model.services.iter().enumerate() {
                let aliases = service.networks.iter().flat_map(|attachment| &attachment.aliases);
                let own = service.container_name.iter().chain(aliases).filter_map(Text::known);
                for name in own.chain([service.name.written()]) {
                    if *names.of.entry((p, name)).or_insert(s) != s {
                        names.shared.insert((p, name));
                    }
                    names.anywhere.insert(name);
                }
                names.anywhere.extend(service.hostname.as_ref().and_then(Text::known));
            }
        }
        let services: FxHashMap<Id<Unit>, (usize, usize)> = self
            .units
            .iter()
            .zip(&self.machines.members)
            .filter_map(|(unit, member)| Some((*unit, member.service?)))
            .collect();
        let ids: Vec<_> = self.system.lookups.iter().map(|(id, _)| id).collect();
        for id in ids {
            let claim = &self.system.lookups[id];
            let Some((project, service)) = services.get(&claim.unit).copied() else { continue };
            let found = names.find(project, &folder.projects[project].model, service, &claim.name.value);
            self.system.lookups[id].found = found;
        }
    }
}

impl Names<'_> {
    /// What `host` stands for in the container of a service.
    fn find(&self, number: usize, project: &Project, from: usize, host: &str) -> Named {
        let own = &project.services[from];
        let is_unclear = own.networks.iter().any(|attachment| attachment.network.known().is_none());
        if own.network_mode.is_some() || is_unclear || in_swarm(own) {
            return Named::Unknown;
        }
        let Some(found) = self.of.get(&(number, host)).copied() else {
            let elsewhere = host.contains(['.', ':']) || host == "localhost" || self.anywhere.contains(host);
            let certain = !elsewhere && !self.is_replica(number, host) && is_closed(project, own);
            return if certain { Named::Missing(own.name.span) } else { Named::Unknown };
        };
        let service = &project.services[found];
        let is_shared = |key: &str| on(own, key);
        let shared: Vec<_> =
            service.networks.iter().filter(|there| there.network.known().is_some_and(is_shared)).collect();
        let together = if service.networks.is_empty() { on(own, "default") } else { !shared.is_empty() };
        if found == from || service.network_mode.is_some() || in_swarm(service) {
            return Named::Unknown;
        }
        if !together {
            let known = service.networks.iter().all(|there| there.network.known().is_some());
            let certain = known && !self.shared.contains(&(number, host)) && is_closed(project, own);
            return if certain { Named::Apart(service.name.span) } else { Named::Unknown };
        }
        let restarts = own.depends_on.iter().any(|dependency| {
            dependency.service.written() == service.name.written()
                && dependency.restart.as_ref().and_then(|restart| restart.value) == Some(true)
        });
        let fixed = restarts || shared.iter().any(|there| there.ipv4_address.is_some());
        Named::Container { service: service.name.span, fixed }
    }

    /// Whether this is the name that Compose gives to one of the containers of a service: `shop-app-1`.
    fn is_replica(&self, project: usize, host: &str) -> bool {
        let Some((name, number)) = host.rsplit_once(['-', '_']) else { return false };
        let after = name.match_indices(['-', '_']).map(|(at, _)| &name[at + 1..]);
        number.bytes().all(|byte| byte.is_ascii_digit())
            && after.into_iter().any(|name| self.of.contains_key(&(project, name)))
    }
}

/// Whether a service is on a network of its project.
fn on(service: &Service, network: &str) -> bool {
    if service.networks.is_empty() {
        return network == "default";
    }
    service.networks.iter().any(|attachment| attachment.network.known() == Some(network))
}

/// Whether a service is made for Swarm, where a name keeps its address.
pub(super) fn in_swarm(service: &Service) -> bool {
    service.deploy.as_ref().is_some_and(|deploy| deploy.mode.is_some() || !deploy.constraints.is_empty())
}

/// Whether all containers that a service can find by name are those of its project.
fn is_closed(project: &Project, service: &Service) -> bool {
    let external = project.networks.iter().filter(|network| network.external.is_some());
    let linked = project.unread.iter().any(|unread| matches!(unread.key.written(), "links" | "external_links"));
    project.is_complete
        && !linked
        && service.extra_hosts.is_empty()
        && !external.into_iter().any(|network| on(service, network.key.written()))
}
