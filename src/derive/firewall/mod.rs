//! Who talks to whom: the ports of each host, each with the sources that have to reach it. The table and the rules of a host,
//! the notes of a change, and the hosts from which entries are probed follow from [`Firewall::of`].

mod sources;

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

use ipnet::IpNet;
use rustc_hash::FxHashMap;

use crate::system::{Component, Fact, Host, Id, ListenClaim, Scraper, SegmentKind, System, Transport, Unit, VrrpClaim};

use super::{Derived, is_asked_at_vip, peer_port};
use sources::Sources;

/// What a host receives at a port.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Traffic {
    /// TCP.
    Tcp,
    /// TCP and UDP.
    TcpAndUdp,
    /// Adverts of VRRP. The router ID is the number of the port.
    Vrrp,
}

/// Who connects to a port.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Source {
    /// Every machine, by IPv4 and IPv6.
    Anyone,
    /// The clients of a private entry on the bridges of its own host.
    Bridges,
    /// The clients of a private entry: a subnet of its LAN.
    Lan(IpNet),
    /// The members of a component.
    Members(Id<Component>),
    /// The address from which a balancer sends its adverts, where it is written.
    Adverts(IpNet),
    /// Prometheus, if it runs on a host or network of the topology.
    Prometheus,
    /// An address or subnet of `admit`.
    Admitted(IpNet),
}

/// A port of a host.
#[derive(Clone, Debug)]
pub struct Port {
    /// The member that answers.
    pub unit: Id<Unit>,
    /// Its port; `None`: one between balancers.
    pub listen: Option<Id<ListenClaim>>,
    /// Its name.
    pub name: String,
    /// What arrives.
    pub traffic: Traffic,
    /// Its number on the host.
    pub number: i64,
    /// The addresses of the host that have it; empty: all. Loopback counts only for a published port, since Docker before
    /// 28.0.0 lets neighbours reach it.
    pub addresses: Vec<IpAddr>,
    /// Whether Docker forwards it to a bridge.
    pub is_published: bool,
    /// Who has to reach it, besides the processes of the host itself.
    pub sources: BTreeSet<Source>,
}

/// Where a source is: hosts, each with the subnets of the bridges from which it connects there.
type Places = BTreeMap<Id<Host>, BTreeSet<IpNet>>;

/// The ports of all hosts.
#[derive(Clone, Debug, Default)]
pub struct Firewall {
    /// By host; those of one host by number.
    ports: Vec<Vec<Port>>,
    /// By host: the addresses from which it and its containers reach other hosts.
    addresses: Vec<BTreeSet<IpAddr>>,
    /// By host.
    public: Vec<Option<IpAddr>>,
    /// By host: the subnets of its bridges.
    bridges: Vec<Vec<IpNet>>,
    /// By component.
    members: Vec<Places>,
    /// The host of Prometheus, or the subnets of its LAN.
    prometheus: (Places, Vec<IpNet>),
}

impl Firewall {
    /// Finds the ports and their sources, in linear time.
    #[must_use]
    pub fn of(system: &System, derived: &Derived) -> Self {
        let mut firewall = Self {
            ports: vec![Vec::new(); system.hosts.len()],
            addresses: system.hosts.values().map(|host| host.address.known().copied().into_iter().collect()).collect(),
            public: system.hosts.values().map(|host| host.public.map(|ip| ip.value)).collect(),
            bridges: vec![Vec::new(); system.hosts.len()],
            members: vec![Places::new(); system.components.len()],
            prometheus: prometheus(system),
        };
        for (host, subnet) in system.segments.values().filter_map(|of| Some((of.host()?, *of.subnet.known()?))) {
            firewall.bridges[host.index()].push(IpNet::V4(subnet));
        }
        for (id, unit) in system.units.iter() {
            firewall.addresses[unit.host.index()].extend(system.lan_addresses(id));
            let segments = unit.addresses.iter().map(|id| &system.segments[system.addresses[*id].segment]);
            let bridges = segments.filter(|of| of.kind != SegmentKind::Lan).filter_map(|of| of.subnet.known());
            let here = firewall.members[unit.component.index()].entry(unit.host).or_default();
            here.extend(bridges.map(|subnet| IpNet::V4(*subnet)));
        }
        for port in ports(system, derived) {
            firewall.ports[system.units[port.unit].host.index()].push(port);
        }
        for ports in &mut firewall.ports {
            ports.sort_by_key(|port| (port.traffic == Traffic::Vrrp, port.number));
        }
        firewall
    }

    /// The ports of a host, by number; VRRP last.
    pub fn ports(&self, host: Id<Host>) -> &[Port] {
        &self.ports[host.index()]
    }

    /// Whether other machines could reach a port of a host that is not for all of them.
    pub fn closes(&self, host: Id<Host>) -> bool {
        let is_closed = |port: &Port| !port.sources.contains(&Source::Anyone);
        self.ports(host).iter().any(|port| is_closed(port) && !port.addresses.iter().any(IpAddr::is_loopback))
    }

    /// The addresses and subnets from which any member connects.
    pub fn members(&self) -> impl Iterator<Item = IpNet> {
        let hosts = self.members.iter().flat_map(Places::keys).map(|host| host.index()).collect::<BTreeSet<_>>();
        hosts.into_iter().flat_map(|host| {
            let own = self.addresses[host].iter().chain(&self.public[host]).map(|ip| IpNet::from(*ip));
            own.chain(self.bridges[host].iter().copied())
        })
    }

    /// The addresses and subnets from which a source reaches a port of a host. The host's own processes need none.
    pub fn networks(&self, host: Id<Host>, port: &Port, source: Source) -> Vec<IpNet> {
        let (places, subnets) = match source {
            Source::Anyone => return vec![IpNet::V4(ipnet::Ipv4Net::default()), IpNet::V6(ipnet::Ipv6Net::default())],
            Source::Lan(network) | Source::Adverts(network) | Source::Admitted(network) => return vec![network],
            Source::Bridges => return outermost(self.bridges[host.index()].clone()),
            Source::Members(component) => (&self.members[component.index()], [].as_slice()),
            Source::Prometheus => (&self.prometheus.0, self.prometheus.1.as_slice()),
        };
        let is_public = self.public[host.index()].is_some_and(|ip| port.addresses.contains(&ip));
        let mut all = subnets.to_vec();
        for (place, bridges) in places {
            // A host receives its own adverts by multicast too.
            if *place == host && port.traffic != Traffic::Vrrp {
                all.extend(bridges);
            } else {
                let public = self.public[place.index()].filter(|_| is_public);
                all.extend(self.addresses[place.index()].iter().copied().chain(public).map(IpNet::from));
            }
        }
        outermost(all)
    }

    /// The same for all sources of the port.
    pub fn admitted(&self, host: Id<Host>, port: &Port) -> Vec<IpNet> {
        outermost(port.sources.iter().flat_map(|source| self.networks(host, port, *source)).collect())
    }

    /// The addresses of the hosts of a component, but those of one host.
    pub fn hosts_of(&self, component: Id<Component>, without: Option<Id<Host>>) -> impl Iterator<Item = IpNet> {
        let hosts = self.members[component.index()].keys().filter(move |host| Some(**host) != without);
        hosts.flat_map(|host| &self.addresses[host.index()]).map(|ip| IpNet::from(*ip))
    }

    /// Whether a host is among these addresses and subnets.
    pub fn is_among(&self, host: Id<Host>, networks: &[IpNet]) -> bool {
        self.addresses[host.index()].iter().any(|ip| covers(networks, &IpNet::from(*ip)))
    }
}

/// Whether a result of [`Firewall::admitted`] contains an address or a subnet.
#[must_use]
pub fn covers(networks: &[IpNet], part: &IpNet) -> bool {
    networks[..networks.partition_point(|network| network <= part)].last().is_some_and(|network| network.contains(part))
}

/// In order, and without those that another one contains.
fn outermost(mut networks: Vec<IpNet>) -> Vec<IpNet> {
    networks.sort_unstable();
    networks.dedup_by(|later, earlier| earlier.contains(&*later));
    networks
}

fn prometheus(system: &System) -> (Places, Vec<IpNet>) {
    match system.monitoring.as_ref().map(|claim| claim.scraper) {
        None | Some(Scraper::Remote) => Default::default(),
        Some(Scraper::Host(host)) => ([(host, BTreeSet::new())].into(), Vec::new()),
        Some(Scraper::Network(id)) => {
            let subnets = system.segments[id].subnets().map(|subnet| IpNet::V4(subnet.value));
            match system.segments[id].host() {
                Some(host) => ([(host, subnets.collect())].into(), Vec::new()),
                None => (Places::new(), subnets.collect()),
            }
        }
    }
}

/// The ports of members with host networking, the published ones, and those between balancers.
fn ports(system: &System, derived: &Derived) -> Vec<Port> {
    let sources = Sources::of(system, derived);
    let mut vrrps: FxHashMap<Id<Unit>, Vec<&VrrpClaim>> = FxHashMap::default();
    let mut senders: FxHashMap<_, BTreeSet<Source>> = FxHashMap::default();
    let on_hosts = || system.vrrps.values().filter(|claim| system.units[claim.unit].on_host_network);
    for claim in on_hosts() {
        vrrps.entry(claim.unit).or_default().push(claim);
        let written = claim.source.known().filter(|ip| !system.lan_addresses(claim.unit).contains(ip));
        senders.entry(claim.declared).or_default().extend(written.map(|ip| Source::Adverts((*ip).into())));
    }
    let port = |id: Id<ListenClaim>, number: &Fact<i64>, addresses: Vec<IpAddr>, is_published: bool| {
        let listen = &system.listens[id];
        Some(Port {
            unit: listen.unit,
            listen: Some(id),
            name: listen.name.clone(),
            traffic: if listen.transport == Transport::TcpAndUdp { Traffic::TcpAndUdp } else { Traffic::Tcp },
            number: *number.known()?,
            sources: sources.of_port(id, &addresses, is_published),
            addresses,
            is_published,
        })
    };
    let mut all = Vec::new();
    for (id, listen) in system.listens.iter().filter(|(_, listen)| system.units[listen.unit].on_host_network) {
        let mut addresses =
            derived.listen_addresses(system, id, vrrps.get(&listen.unit).into_iter().flatten().copied());
        let is_wide = addresses.is_empty();
        addresses.retain(|ip| !ip.is_loopback());
        if is_wide || !addresses.is_empty() {
            all.extend(port(id, &listen.port, addresses, false));
        }
    }
    for claim in system.publishes.values().filter(|claim| !system.units[claim.unit].on_host_network) {
        let Some(bind) = claim.bind.known() else { continue };
        all.extend(port(
            claim.listen,
            &claim.port,
            Vec::from_iter(Some(*bind).filter(|ip| !ip.is_unspecified())),
            true,
        ));
    }
    for claim in on_hosts() {
        let Some(own) = system.private_address(claim) else { continue };
        let between = |name: &str, traffic, number, addresses| Port {
            unit: claim.unit,
            listen: None,
            name: name.to_owned(),
            traffic,
            number,
            addresses,
            is_published: false,
            sources: [Source::Members(system.units[claim.unit].component)].into(),
        };
        let vip = claim.vips.first().and_then(Fact::known).filter(|_| is_asked_at_vip(system, claim));
        let addresses = vip.copied().into_iter().chain([own]).collect();
        all.extend(
            peer_port(system, derived, claim).map(|port| between("other balancers", Traffic::Tcp, port, addresses)),
        );
        if let Some(vrid) = claim.vrid.known() {
            let mut adverts =
                between("adverts", Traffic::Vrrp, *vrid, vec![claim.source.known().copied().unwrap_or(own)]);
            adverts.sources.extend(senders.get(&claim.declared).into_iter().flatten());
            all.push(adverts);
        }
    }
    all
}
