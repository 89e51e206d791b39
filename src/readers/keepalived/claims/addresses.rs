//! The virtual addresses of an instance.

use std::net::IpAddr;

use ipnet::IpNet;

use super::config::{Config, Entry};
use super::machine::{Instance, Machine};
use crate::readers::keepalived::Directive;
use crate::system::{Fact, VrrpSettings};

/// The prefix that keepalived adds to an IPv4 address without one (`parse_ipaddress` in `vrrp_ipaddress.c`).
const ALONE: i64 = 32;

/// The same for IPv6.
const ALONE_IPV6: i64 = 128;

/// The prefix of most networks: assumed for a network of which only a single address is known.
const USUAL: u8 = 24;

/// The same for IPv6.
const USUAL_IPV6: u8 = 64;

/// The addresses of an instance.
pub(super) struct Addresses {
    /// `virtual_ipaddress`.
    pub vips: Vec<Fact<IpAddr>>,
    /// `virtual_ipaddress_excluded`.
    pub excluded: Vec<Fact<IpAddr>>,
    /// Whether they are of IPv6.
    pub are_ipv6: bool,
    /// The prefix length of the first address; absent without addresses.
    pub prefix: Fact<i64>,
    /// The first address on the interface of the adverts, with the prefix that is written.
    first: Option<(IpAddr, Option<u8>)>,
}

impl Addresses {
    pub(super) fn of(machine: &Machine<'_, '_>, instance: &Instance<'_>) -> Self {
        let config = machine.config;
        let list = config.inside(instance.block.all("virtual_ipaddress"));
        let is_ipv6 = |entry: &Entry<'_>| entry.directive.name().contains(':');
        // The first address decides on the family; one of the other family is ignored.
        let are_ipv6 = list.entries.first().is_some_and(is_ipv6);
        let interface = instance.block.word(&["interface"]).map(|word| config.value(word).0);
        let speaks = |directive: Directive<'_>| {
            let dev = directive.value_of("dev").map(|dev| config.value(dev).0);
            dev.is_none() || dev == interface
        };
        let entries = || list.entries.iter().filter(|entry| is_ipv6(entry) == are_ipv6).map(|entry| entry.directive);
        let mut own = entries().filter(|entry| speaks(*entry)).filter_map(|entry| network(config, entry));
        let first = own.find(|(ip, _)| !is_link_local(ip));
        let excluded = config.inside(instance.block.all("virtual_ipaddress_excluded"));
        let excluded = excluded.entries.iter().filter(|entry| is_ipv6(entry) == are_ipv6);
        let mut vips: Vec<Fact<IpAddr>> = entries().filter_map(|entry| address(config, entry)).collect();
        if !list.is_complete {
            vips.push(list.unwritten(None));
        }
        Self {
            are_ipv6,
            vips,
            excluded: excluded.filter_map(|entry| address(config, entry.directive)).collect(),
            prefix: entries().next().map_or_else(Fact::absent, |entry| prefix(config, entry)),
            first,
        }
    }

    /// The network on which the instance sends its adverts, if the files tell: that of its source, else that of its first address.
    pub(super) fn network(&self, settings: &VrrpSettings) -> Option<IpNet> {
        let written = |ip: IpAddr, prefix: Option<u8>| {
            let (networks, usual) = if ip.is_ipv4() { (8..=30, USUAL) } else { (32..=126, USUAL_IPV6) };
            let prefix = prefix.filter(|prefix| networks.contains(prefix)).unwrap_or(usual);
            IpNet::new(ip, prefix).ok().map(|net| net.trunc())
        };
        let own = self.first.and_then(|(ip, prefix)| written(ip, prefix));
        match settings.source.known().filter(|source| !is_link_local(source)) {
            Some(source) if !own.is_some_and(|own| own.contains(source)) => written(*source, None),
            _ => own,
        }
    }
}

/// Whether every network can have this address, such as `fe80::1`.
pub(super) const fn is_link_local(ip: &IpAddr) -> bool {
    matches!(ip, IpAddr::V6(ip) if ip.is_unicast_link_local())
}

/// An entry of `virtual_ipaddress`, without its prefix.
fn address(config: &Config<'_>, entry: Directive<'_>) -> Option<Fact<IpAddr>> {
    Some(config.fact(entry.words().next()?, |text| text.split('/').next()?.parse().ok()))
}

fn prefix(config: &Config<'_>, entry: Directive<'_>) -> Fact<i64> {
    let ipv6 = entry.name().contains(':');
    let alone = if ipv6 { ALONE_IPV6 } else { ALONE };
    let usual = || Fact::usual(alone);
    let Some(word) = entry.words().next() else { return usual() };
    let (text, certain) = config.value(word);
    if certain && !text.contains('/') {
        usual()
    } else {
        config.fact(word, |text| text.split_once('/')?.1.parse().ok())
    }
}

fn network(config: &Config<'_>, entry: Directive<'_>) -> Option<(IpAddr, Option<u8>)> {
    let (text, certain) = config.value(entry.words().next()?);
    let (ip, prefix) = text.split_once('/').map_or((&*text, None), |(ip, prefix)| (ip, Some(prefix)));
    Some((ip.parse().ok().filter(|_| certain)?, prefix.and_then(|prefix| prefix.parse().ok())))
}
