use std::collections::BTreeMap;
use std::net::{IpAddr, Ipv4Addr};

use ipnet::Ipv4Net;
use rustc_hash::FxHashSet;

use crate::diagnostic::Diagnostic;
use crate::source::Spanned;
use crate::system::{AddressClaim, Fact, Host, Id, Origin, Segment, SegmentKind, Unit, Value};

use super::{Builder, allocate};
use crate::values::is_in;

/// Prefix length of a default network: 2,000 static addresses, and as many for Docker.
const PREFIX: u8 = 20;

impl Builder<'_> {
    /// Attaches every unit without a network: to a default bridge of its host, or to the LAN if its host runs packages.
    pub(super) fn default_networks(&mut self) {
        self.default_lans();
        let mut alone: BTreeMap<Id<Host>, Vec<Id<Unit>>> = BTreeMap::new();
        for (id, unit) in self.system.units.iter() {
            if unit.addresses.is_empty() {
                alone.entry(unit.host).or_default().push(id);
            }
        }
        if alone.is_empty() {
            return;
        }
        let names: FxHashSet<&str> = self.topology.networks.iter().map(|network| network.name.value.as_str()).collect();
        let mut taken = Taken::new(self);
        for (host, units) in alone {
            let declared = self.system.hosts[host].name.clone();
            let mut name = format!("{}-default", declared.value);
            while names.contains(name.as_str()) {
                name.push_str("-default");
            }
            // A subnet that was chosen once stays: a new one would restart every container on it.
            let locked = self.lock.subnets.get(&declared.value).copied().filter(|subnet| taken.is_free(*subnet));
            let Some(subnet) = locked.or_else(|| taken.first_free()) else {
                self.problems.push(
                    Diagnostic::new(
                        "no-subnet-left",
                        format!("no private subnet is free for the default network of host `{}`", declared.value),
                    )
                    .label(declared.span, "nodes here without `attach` need a network")
                    .help("declare a `network` on this host, and attach its nodes to it"),
                );
                continue;
            };
            self.new_lock.subnets.insert(declared.value.clone(), subnet);
            let segment = self.default_segment(host, name, subnet);
            for unit in units {
                // Filled in by `allocate_addresses`.
                let at = self.system.units[unit].name.span;
                let ip = Fact { value: Value::Absent, origin: Origin::Allocated(at) };
                let claim = self.system.addresses.push(AddressClaim { unit, segment, ip });
                self.system.units[unit].addresses.push(claim);
            }
        }
    }

    /// Attaches the units of hosts that run packages to the LAN that has the address of their host.
    fn default_lans(&mut self) {
        let alone = self.system.units.iter().filter(|(_, unit)| unit.addresses.is_empty());
        let alone = alone.filter(|(_, unit)| self.system.hosts[unit.host].packages.is_some());
        let units: Vec<Id<Unit>> = alone.map(|(id, _)| id).collect();
        let lans = self.system.segments.iter().filter(|(_, segment)| segment.kind == SegmentKind::Lan);
        let lans: Vec<Id<Segment>> = lans.map(|(id, _)| id).collect();
        for id in units {
            let host = self.system.units[id].host;
            let address = self.system.hosts[host].address.clone();
            let has =
                |id: &&Id<Segment>| address.known().and_then(|ip| self.system.segments[**id].subnet_of(ip)).is_some();
            let Some(segment) = lans.iter().find(has).copied() else {
                let (unit, host) = (&self.system.units[id].name, &self.system.hosts[host]);
                let example = address.known().map_or_else(String::new, |ip| lan_of(*ip));
                self.problems.push(
                    Diagnostic::new("no-lan", format!("no network has the address of host `{}`", host.name.value))
                        .label(unit.span, "needs a network")
                        .label(address.span(), "its programs listen at this address")
                        .help(format!("declare the network of the hosts: network \"lan\" subnet=\"{example}\"")),
                );
                continue;
            };
            self.system.units[id].on_host_network = true;
            let component = &mut self.system.components[self.system.units[id].component];
            if component.networks.iter().all(|network| network.value != segment) {
                component.networks.push(Spanned::new(segment, component.name.span));
            }
            let ip = match address.known() {
                Some(ip) => Fact::chosen(*ip, address.span()),
                None => Fact::absent(),
            };
            let claim = self.system.addresses.push(AddressClaim { unit: id, segment, ip });
            self.system.units[id].addresses.push(claim);
        }
    }

    fn default_segment(&mut self, host: Id<Host>, name: String, subnet: Ipv4Net) -> Id<Segment> {
        let declared = &self.system.hosts[host].name;
        let at = declared.span;
        self.system.segments.push(Segment {
            name: Spanned::new(name, at),
            kind: SegmentKind::Default(host),
            subnet: Fact::allocated(subnet, at),
            routed: Vec::new(),
            gateway: Fact::chosen(allocate::first_address(subnet).into(), at),
            pool: Fact::chosen(allocate::upper_half(subnet), at),
            reserved: Vec::new(),
        })
    }
}

/// The network that a machine with this address probably has.
fn lan_of(ip: IpAddr) -> String {
    match ip {
        IpAddr::V4(ip) => Ipv4Net::new(ip, 24).map_or_else(|_| String::new(), |net| net.trunc().to_string()),
        IpAddr::V6(_) => String::new(),
    }
}

/// What a default network must not overlap: declared networks and the hosts; a new one also avoids the /16 around each
/// host. Default networks of two hosts can have the same subnet: nothing connects them.
struct Taken {
    subnets: Vec<Ipv4Net>,
    hosts: Vec<IpAddr>,
    /// Servers that run elsewhere: a new network around one would hide it. In a locked network, such an address may be
    /// that of a node.
    elsewhere: Vec<IpAddr>,
    /// The result of the last search: nothing is added in between.
    first: Option<Ipv4Net>,
}

impl Taken {
    fn new(builder: &Builder<'_>) -> Self {
        let subnets = builder.system.segments.values().flat_map(Segment::subnets).map(|subnet| subnet.value).collect();
        let hosts = builder.topology.hosts.iter().map(|host| host.address.value).collect();
        Self { subnets, hosts, elsewhere: builder.topology.addresses_elsewhere().collect(), first: None }
    }

    fn is_free(&self, subnet: Ipv4Net) -> bool {
        let meets = |other: &Ipv4Net| other.contains(&subnet) || subnet.contains(other);
        !self.subnets.iter().any(meets) && !self.hosts.iter().any(|host| is_in(&subnet, host))
    }

    /// Whether a machine is in this /16. Its own network, which the topology does not know, may be that large, and a
    /// bridge's route would disconnect the machine from its resolver and its neighbours.
    fn is_near(&self, first: u8, second: u8) -> bool {
        self.hosts.iter().any(|host| matches!(host, IpAddr::V4(ip) if ip.octets()[..2] == [first, second]))
    }

    /// The first free one of 172.30.0.0/20 downwards to 172.16.0.0/20, then 10.255.0.0/20 downwards. This avoids the
    /// subnets that Docker uses first, and 172.31.0.0/16, the default network on AWS (AWS, "Default VPC components").
    fn first_free(&mut self) -> Option<Ipv4Net> {
        if self.first.is_none() {
            let private = (16..=30).rev().map(|second| (172, second));
            let mut all = private.chain((0..=255).rev().map(|second| (10, second)));
            self.first = all.find_map(|(first, second)| {
                if self.is_near(first, second) {
                    return None;
                }
                let subnet = Ipv4Net::new(Ipv4Addr::new(first, second, 0, 0), PREFIX).ok()?;
                let hides = self.elsewhere.iter().any(|ip| is_in(&subnet, ip));
                (self.is_free(subnet) && !hides).then_some(subnet)
            });
        }
        self.first
    }
}
