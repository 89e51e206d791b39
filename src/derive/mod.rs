//! What follows from the claims: groups with the evidence for each, which units can reach which, and the used ports of
//! each host.

mod advertised;
/// What still works after a failure.
pub mod availability;
mod binds;
mod broker_conf;
mod connections;
mod delicate;
mod entries;
pub mod firewall;
mod groups;
pub mod monitoring;
mod names;
mod peer_port;
mod ports;
mod provider_check;
mod reach;
mod speech;
mod wide_ports;
mod witnesses;

use std::collections::BTreeMap;
use std::net::IpAddr;

use rustc_hash::{FxHashMap, FxHashSet};

use crate::source::Span;
use crate::system::{
    CookieClaim, Coverage, ForwardClaim, Host, Id, ListenClaim, PublishClaim, Segment, System, Unit, VrrpClaim,
};

pub use broker_conf::{BrokerConf, QUEUE_TYPE};
pub use connections::{Connection, Connections};
pub(crate) use delicate::{hops, may_block};
pub use entries::{AddressKind, ClientAddress, ClientEntry};
pub use names::Names;
pub(crate) use peer_port::{has_port, is_asked_at_vip, peer_port};
pub use ports::PortUse;
pub use provider_check::ProviderCheck;
pub use speech::{Speakers, Speech, takes_handshake};
pub(crate) use witnesses::witness_ports;

/// Everything that rules read besides the claims.
#[derive(Clone, Debug, Default)]
pub struct Derived {
    /// Members with the same virtual addresses.
    pub vrrp_groups: Vec<Group<VrrpClaim>>,
    /// Brokers that have to share a cookie.
    pub cookie_groups: Vec<Group<CookieClaim>>,
    /// For each target of each forward, the route to it.
    pub routes: Vec<Route>,
    /// For each port of a unit with host networking, the addresses of the host on which it listens; `0.0.0.0` is all of
    /// them. Also, for a port of a container that `tls` closes, its own loopback address.
    pub binds: FxHashMap<Id<ListenClaim>, Vec<IpAddr>>,
    /// The used ports of each host, with their users.
    pub host_ports: BTreeMap<(Id<Host>, i64), Vec<PortUse>>,
    /// The numbers of the ports on which each unit listens.
    unit_ports: FxHashSet<(Id<Unit>, i64)>,
    peer_ports: peer_port::WrittenPorts,
    /// Where clients connect, in the order of the components. Only topologies have them.
    pub entries: Vec<ClientEntry>,
    /// For each registered unit, the address and port that are registered.
    pub advertised: FxHashMap<Id<Unit>, (IpAddr, i64)>,
    /// With `monitoring`: what Prometheus sees.
    pub monitored: Option<Box<monitoring::Monitored>>,
}

impl Derived {
    /// Derives everything from the claims, in linear time.
    #[must_use]
    pub fn of(system: &System) -> Self {
        let published = reach::published(system);
        let binds = wide_ports::widened(system, binds::binds(system));
        Self {
            vrrp_groups: groups::vrrp(system),
            cookie_groups: groups::cookies(system),
            routes: reach::routes(system, &published),
            host_ports: ports::space(system, &binds),
            unit_ports: system.listens.values().filter_map(|of| Some((of.unit, *of.port.known()?))).collect(),
            peer_ports: peer_port::written(system),
            entries: entries::entries(system, &binds),
            binds,
            advertised: advertised::advertised(system, &published),
            monitored: system.monitoring.as_ref().map(|of| Box::new(monitoring::Monitored::of(system, of, &published))),
        }
    }
}

/// Claims that belong together.
#[derive(Clone, Debug)]
pub struct Group<C> {
    /// The claims, in the order of declaration.
    pub members: Vec<Id<C>>,
    /// Why they belong together.
    pub because: Vec<Evidence>,
    /// Whether there can be undeclared members.
    pub coverage: Coverage,
}

/// Why claims belong together.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Evidence {
    /// They are declared together here.
    Declared(Span),
    /// They have this virtual address on this segment.
    SameVip(IpAddr, Id<Segment>),
}

/// The route from a forward to one of its targets.
#[derive(Clone, Debug)]
pub struct Route {
    /// The forward.
    pub forward: Id<ForwardClaim>,
    /// The number of the target.
    pub target: usize,
    /// The route.
    pub way: Way,
}

/// A route to a listener: the only definition of what can be reached.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Way {
    /// A shared segment: the target's own address and port (or the VIP there).
    Direct {
        /// The segment.
        segment: Id<Segment>,
        /// The address on it.
        ip: IpAddr,
        /// The port.
        port: i64,
    },
    /// Over the LAN between the hosts: the target uses host networking.
    Routed {
        /// The host's address, or the VIP there.
        ip: IpAddr,
        /// The port.
        port: i64,
    },
    /// By a name, or an address that the files do not have: only between hand-written files.
    Near {
        /// The port.
        port: i64,
    },
    /// Through a published port of the target's host.
    Published {
        /// The publish.
        publish: Id<PublishClaim>,
        /// The host's address.
        ip: IpAddr,
        /// The port on the host.
        port: i64,
    },
    /// No route. The address is the one that `--force` writes.
    None {
        /// The target's first address, if it has any.
        ip: Option<IpAddr>,
        /// The target's port.
        port: i64,
    },
}
