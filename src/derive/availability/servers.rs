//! The servers that a forward really uses.

use std::net::IpAddr;

use rustc_hash::FxHashMap;

use crate::derive::Way;
use crate::source::{Span, Spanned};
use crate::system::{Avoids, ForwardClaim, Host, Id, ListenClaim, ProxyClaim, Segment, ServerState, System};
use crate::values::Mode;

use super::Availability;

/// A server of which only the address or the name is known.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct External {
    /// The first forward that names it, and its number there after the targets.
    first: (Id<ForwardClaim>, usize),
    /// Its host, if that is a known one.
    pub host: Option<Id<Host>>,
}

impl External {
    /// Its name, and where that is written.
    #[must_use]
    pub fn name(self, system: &System) -> &Spanned<String> {
        let (claim, n) = (&system.forwards[self.first.0], self.first.1);
        claim.elsewhere.get(n).map_or_else(|| &claim.named[n - claim.elsewhere.len()], |server| &server.name)
    }

    /// Those of each forward that has some. Ports of one unknown machine are one server: they fail together.
    pub(super) fn all(system: &System) -> FxHashMap<Id<ForwardClaim>, Vec<Self>> {
        let hosts: FxHashMap<IpAddr, Id<Host>> =
            system.hosts.iter().filter_map(|(id, host)| Some((*host.address.known()?, id))).collect();
        let mut known: FxHashMap<(Option<Id<Host>>, String), Self> = FxHashMap::default();
        let mut all: FxHashMap<_, Vec<Self>> = FxHashMap::default();
        for (id, claim) in system.forwards.iter() {
            let here = system.units[claim.unit].host;
            let by_address = claim.elsewhere.iter().map(|server| {
                let (ip, port) = (server.address.value.ip(), server.address.value.port());
                let host = if ip.is_loopback() { Some(here) } else { hosts.get(&ip).copied() };
                (host, if host.is_some() { port.to_string() } else { ip.to_string() })
            });
            let by_name = claim.named.iter().map(|Spanned { value: name, .. }| match name.rsplit_once(':') {
                _ if name.starts_with('/') => (Some(here), name.clone()),
                Some((host, _)) => (None, host.to_owned()),
                None => (None, name.clone()),
            });
            for (n, key) in by_address.chain(by_name).enumerate() {
                let new = Self { first: (id, n), host: key.0 };
                all.entry(id).or_default().push(*known.entry(key).or_insert(new));
            }
        }
        all
    }
}

/// Where the connections to a server go.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Destination {
    /// To a port of a unit.
    Port(Id<ListenClaim>),
    /// To the holder of a VIP, at the number of this port.
    Vip(IpAddr, Id<Segment>, Id<ListenClaim>),
    /// Out of the system.
    External(External),
    /// To nothing that answers.
    Nowhere,
}

/// A server that can get connections.
#[derive(Clone, Copy, Debug)]
pub struct Server {
    /// What answers there.
    pub to: Destination,
    /// The network that both sides are on; `None`: the connection goes through their hosts.
    pub segment: Option<Id<Segment>>,
    /// Whether it is used only while all others are avoided.
    pub is_backup: bool,
    /// After which failures it is avoided.
    pub avoids: Avoids,
    /// Where it is written.
    pub at: Span,
}

impl<'a> Availability<'a> {
    /// The settings of a forward; `None`: its unit is the client.
    #[must_use]
    pub fn proxy(&self, forward: Id<ForwardClaim>) -> Option<&'a ProxyClaim> {
        self.proxies[forward.index()]
    }

    /// Whether a client that gives up on a server with this symptom and connects again gets another one, and stays there.
    #[must_use]
    pub fn moves_on(&self, forward: Id<ForwardClaim>, symptom: Avoids) -> bool {
        let Some(proxy) = self.proxy(forward) else { return true };
        let spreads = match proxy.balance.known().map(String::as_str) {
            // A server that closes each connection always has the fewest.
            Some("leastconn") => symptom == Avoids::Hung,
            None | Some("roundrobin" | "static-rr") => true,
            Some(other) => other.starts_with("random"),
        };
        spreads && symptom > Avoids::Dead && proxy.mode.known() != Some(&Mode::Http)
    }

    /// The servers of a forward, without those that are disabled or have weight 0.
    pub fn servers(&self, forward: Id<ForwardClaim>) -> impl Iterator<Item = Server> {
        let claim = &self.system.forwards[forward];
        let routes = self.derived.routes.get(self.routes[forward.index()]..).unwrap_or_default();
        let port =
            |listen, vip: Option<_>| vip.map_or(Destination::Port(listen), |(ip, on)| Destination::Vip(ip, on, listen));
        let targets = claim.targets.iter().zip(routes).map(move |(target, route)| match route.way {
            Way::None { .. } => (Destination::Nowhere, None),
            Way::Direct { segment, .. } => (port(target.listen, target.vip), Some(segment)),
            _ => (port(target.listen, target.vip), None),
        });
        let others = self.external.get(&forward).into_iter().flatten().enumerate().map(move |(n, external)| {
            let declared =
                claim.elsewhere.get(n).and_then(|server| Some((server.declared?, server.address.value.ip())));
            let Some((listen, ip)) = declared else { return (Destination::External(*external), None) };
            let addresses = self.system.units[self.system.listens[listen].unit].addresses.iter();
            let vip =
                addresses.map(|id| (ip, self.system.addresses[*id].segment)).find(|at| self.vips.contains_key(at));
            (port(listen, vip), None)
        });
        let settings = self.proxy(forward).map_or(&[][..], |proxy| &proxy.servers);
        targets.chain(others).enumerate().filter_map(move |(n, (to, segment))| {
            // A client tries all addresses that it has.
            let server = Server { to, segment, is_backup: false, avoids: Avoids::Failing, at: claim.to.span };
            let Some(own) = settings.get(n) else { return Some(server) };
            own.is_used().then(|| Server {
                to: if own.state == ServerState::Unreachable { Destination::Nowhere } else { to },
                segment,
                is_backup: own.backup.known() == Some(&true),
                avoids: own.avoids,
                at: if own.span.is_some() { own.span } else { server.at },
            })
        })
    }
}
