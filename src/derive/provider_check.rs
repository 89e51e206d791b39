//! The health check with which a provider's balancer finds the members of an entry that serve.

use rustc_hash::FxHashSet;

use super::{AddressKind, ClientEntry, Connections};
use crate::system::{Id, ListenClaim, Program, ProxyClaim};
use crate::values::{CheckKind, Mode, Side};

/// What a balancer in front of the hosts asks each of them.
#[derive(Clone, Debug)]
pub enum ProviderCheck<'a> {
    /// A request that fails while the member has no server.
    Request {
        /// The entry that is asked: this one, or another of the same members.
        entry: &'a ClientEntry,
        /// The path.
        path: &'a str,
    },
    /// A connection to the entry. A proxy without a server accepts it too.
    Connection {
        /// `component/port` and the path for a further port in HTTP mode that would tell, and whether that server has TLS.
        better: Option<(String, &'a str, bool)>,
    },
}

impl<'a> Connections<'a> {
    /// The best check for an entry on one side. `beside` has the entries of its component.
    pub fn provider_check(&self, entry: &'a ClientEntry, side: Side, beside: &'a [ClientEntry]) -> ProviderCheck<'a> {
        let Some(proxy) = self.proxies.get(&entry.listen).copied() else {
            return ProviderCheck::Connection { better: None };
        };
        // A balancer of a provider cannot be expected to send the PROXY protocol with its checks.
        let takes_requests =
            |proxy: &ProxyClaim| proxy.mode.known() == Some(&Mode::Http) && proxy.accept_proxy.known() != Some(&true);
        if takes_requests(proxy) {
            return ProviderCheck::Request { entry, path: path(proxy).or_else(|| proxy.paths().next()).unwrap_or("/") };
        }
        let Some(asked) = self.asked(proxy) else { return ProviderCheck::Connection { better: None } };
        let (system, wanted) = (self.system, path(proxy).unwrap_or("/"));
        let ports: FxHashSet<&str> = asked.iter().map(|listen| listen.name.as_str()).collect();
        let units: FxHashSet<_> = asked.iter().map(|listen| listen.unit).collect();
        let tells = |other: &&ClientEntry| {
            let Some(second) =
                self.proxies.get(&other.listen).filter(|second| takes_requests(second) && !second.is_routed())
            else {
                return false;
            };
            let targets: Vec<&ListenClaim> =
                system.forwards[second.forward].targets.iter().map(|to| &system.listens[to.listen]).collect();
            targets.len() == asked.len()
                && targets.iter().all(|to| units.contains(&to.unit) && ports.contains(to.name.as_str()))
                && path(second) == Some(wanted)
                && other.of_kind(side, AddressKind::Host).next().is_some()
        };
        if let Some(entry) = beside.iter().find(tells) {
            return ProviderCheck::Request { entry, path: wanted };
        }
        let name = |to: &&ListenClaim| {
            format!("{}/{}", system.components[system.units[to.unit].component].name.value, to.name)
        };
        let is_haproxy = system.program(proxy.unit) == Program::Haproxy;
        ProviderCheck::Connection {
            better: asked
                .first()
                .filter(|_| is_haproxy)
                .map(|to| (name(to), wanted, to.tls || super::takes_handshake(system, to))),
        }
    }

    /// The port of each server at which a proxy checks it by HTTP, without a login.
    fn asked(&self, proxy: &'a ProxyClaim) -> Option<Vec<&'a ListenClaim>> {
        let (system, check) = (self.system, proxy.check.as_ref().filter(|check| check.user.known().is_none())?);
        let port = |id: Id<ListenClaim>| match check.kind.known()? {
            CheckKind::Member => system.units[system.listens[id].unit]
                .listens
                .iter()
                .map(|id| &system.listens[*id])
                .find(|of| of.name == "health"),
            CheckKind::Http => system.checked_port(&system.listens[id], check.asks.port.as_ref()),
            CheckKind::Tcp => None,
        };
        system.forwards[proxy.forward].targets.iter().map(|to| port(to.listen)).collect()
    }
}

/// The path of a proxy's own check by HTTP.
fn path(proxy: &ProxyClaim) -> Option<&str> {
    let check = proxy.check.as_ref().filter(|check| check.kind.known() == Some(&CheckKind::Http))?;
    check.path.known().map(String::as_str)
}
