//! Balancers that replace each other, as hand-written files describe them.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

use rustc_hash::{FxHashMap, FxHashSet};

use crate::source::Span;
use crate::system::{Fact, ForwardClaim, Host, Id, Program, ProxyClaim, ServerAddressClaim, Unit};

use super::Context;
use super::members::{VipWords, place, vip_words};
use super::proxies::program;

/// The balancers of one VIP.
pub(super) struct Team<'a> {
    /// The VIP in words.
    pub(super) vip: VipWords<'a>,
    /// The place of the VIP.
    pub(super) at: Span,
    /// Two or more.
    pub(super) balancers: Vec<Balancer<'a>>,
}

/// A balancer.
pub(super) struct Balancer<'a> {
    /// Its name.
    pub(super) name: &'a str,
    /// The place of its first port.
    pub(super) at: Span,
    /// The single addresses that it binds, without those of the machine itself.
    pub(super) binds: BTreeMap<IpAddr, Span>,
    /// Every port on which it listens.
    pub(super) listens: BTreeSet<i64>,
    /// The ports that it forwards for other machines.
    pub(super) forwards: BTreeMap<i64, Forwarded>,
    /// Whether these are all: the number of each port is known.
    pub(super) is_complete: bool,
}

/// What a balancer does with a port.
pub(super) struct Forwarded {
    /// The place of the port.
    pub(super) place: Span,
    /// The addresses to which it is bound, with their places; `None` is all addresses.
    pub(super) binds: BTreeMap<Option<IpAddr>, Span>,
    /// Its servers with their places. `None`: they cannot be compared with those of another machine.
    pub(super) servers: Option<BTreeMap<String, Span>>,
    /// How it talks to them, in words and with places; nothing if the port leads to several groups of servers.
    pub(super) settings: Vec<(&'static str, Span)>,
}

/// The balancers of each VIP whose configurations are known.
pub(super) fn teams<'a>(context: &Context<'a>) -> Vec<Team<'a>> {
    let system = context.system;
    let processes = system.processes.values().map(|claim| claim.unit);
    let running: FxHashSet<Id<Unit>> = processes.collect();
    // keepalived can run in a container of its own.
    let mut on: FxHashMap<Id<Host>, Vec<Id<Unit>>> = FxHashMap::default();
    for unit in running.iter().filter(|unit| program(system, **unit) == Program::Haproxy) {
        on.entry(system.units[*unit].host).or_default().push(*unit);
    }
    let balancer = |unit: Id<Unit>| match on.get(&system.units[unit].host).map(Vec::as_slice) {
        _ if running.contains(&unit) => Some(unit),
        Some([only]) => Some(*only),
        _ => None,
    };
    let mut proxies: FxHashMap<Id<Unit>, Vec<&ProxyClaim>> = FxHashMap::default();
    for proxy in system.proxies.values() {
        proxies.entry(proxy.unit).or_default().push(proxy);
    }
    let mut addresses: FxHashMap<Id<ForwardClaim>, Vec<&ServerAddressClaim>> = FxHashMap::default();
    for server in system.server_addresses.values() {
        addresses.entry(server.forward).or_default().push(server);
    }
    let on_bridges: FxHashSet<(Id<Host>, IpAddr)> = (system.addresses.values())
        .filter_map(|address| Some((system.segments[address.segment].host()?, *address.ip.known()?)))
        .collect();
    let mut teams = Vec::new();
    for group in context.groups() {
        let units: BTreeSet<Id<Unit>> =
            group.members.iter().filter_map(|id| balancer(system.vrrps[*id].unit)).collect();
        if units.len() < 2 {
            continue;
        }
        let on_one_host = units.iter().map(|unit| system.units[*unit].host).collect::<BTreeSet<_>>().len() == 1;
        let describe = |unit: Id<Unit>| {
            describe(context, unit, proxies.get(&unit).map_or(&[], Vec::as_slice), &addresses, &on_bridges, on_one_host)
        };
        let balancers: Vec<Balancer<'a>> = units.into_iter().filter_map(describe).collect();
        if balancers.len() > 1 {
            let vips = group.members.iter().flat_map(|id| &system.vrrps[*id].vips);
            let at = vips.map(Fact::span).find(|span| span.is_some()).unwrap_or(Span::NONE);
            teams.push(Team { vip: vip_words(context, group), at, balancers });
        }
    }
    teams
}

fn describe<'a>(
    context: &Context<'a>,
    unit: Id<Unit>,
    proxies: &[&'a ProxyClaim],
    addresses: &FxHashMap<Id<ForwardClaim>, Vec<&'a ServerAddressClaim>>,
    on_bridges: &FxHashSet<(Id<Host>, IpAddr)>,
    on_one_host: bool,
) -> Option<Balancer<'a>> {
    let system = context.system;
    let listens = || system.units[unit].listens.iter().map(|id| &system.listens[*id]);
    let mut forwards: BTreeMap<i64, Forwarded> = BTreeMap::new();
    for proxy in proxies {
        let listen = &system.listens[proxy.listen];
        let Some(port) = listen.port.known().filter(|_| !listen.bind.is_some_and(|ip| ip.value.is_loopback())) else {
            continue;
        };
        let entry = forwards.entry(*port).and_modify(|known| known.settings.clear()).or_insert_with(|| Forwarded {
            place: listen.port.span(),
            binds: BTreeMap::new(),
            servers: Some(BTreeMap::new()),
            settings: settings(proxy),
        });
        let bind = listen.bind.filter(|ip| !ip.value.is_unspecified());
        entry.binds.insert(bind.map(|ip| ip.value), bind.map_or(Span::NONE, |ip| ip.span));
        let servers = addresses.get(&proxy.forward).map_or(&[][..], Vec::as_slice);
        // Another machine reaches such a server at another address.
        let is_local =
            |ip: IpAddr| ip.is_loopback() || !on_one_host && on_bridges.contains(&(system.units[unit].host, ip));
        let by_address =
            |server: &&ServerAddressClaim| server.host.value.parse::<IpAddr>().is_ok_and(|ip| !is_local(ip));
        // In a container, a name is that of another container of its host.
        let by_name = |server: &&ServerAddressClaim| {
            let host = &server.host.value;
            let plain = host.starts_with(|c: char| c.is_ascii_lowercase()) && !host.contains([':', '$']);
            plain
                && host != "localhost"
                && (system.units[unit].on_host_network || on_one_host && server.container.is_some())
        };
        let comparable = servers.iter().all(|server| server.port.known().is_some())
            && (servers.iter().all(by_address) || servers.iter().all(by_name));
        if servers.len() != proxy.servers.len() || !comparable {
            entry.servers = None;
        }
        if let Some(known) = &mut entry.servers {
            for server in servers {
                let port = server.port.known().copied().unwrap_or_default();
                let host = server
                    .container
                    .filter(|_| on_one_host)
                    .map_or(&server.host.value, |unit| &system.units[unit].name.value);
                known.insert(format!("{host}:{port}"), server.host.span);
            }
        }
    }
    Some(Balancer {
        name: &system.units[unit].name.value,
        at: proxies.first().map(|proxy| system.listens[proxy.listen].port.span())?,
        binds: listens()
            .filter_map(|listen| listen.bind)
            .filter(|ip| !ip.value.is_loopback() && !ip.value.is_unspecified())
            .map(|ip| (ip.value, ip.span))
            .collect(),
        listens: listens().filter_map(|listen| listen.port.known().copied()).collect(),
        forwards,
        is_complete: listens().all(|listen| listen.port.known().is_some()),
    })
}

/// The settings for servers of which a server accepts only one value. Weights and backups can differ on purpose.
fn settings(proxy: &ProxyClaim) -> Vec<(&'static str, Span)> {
    let header = match proxy.send_proxy.known() {
        Some(true) => "sends a PROXY protocol header",
        Some(false) => "sends no PROXY protocol header",
        None if proxy.send_proxy.is_written() => "sends a PROXY protocol header to some of them",
        None => return Vec::new(),
    };
    let tls =
        proxy.send_tls.as_ref().map_or(("connects without TLS", proxy.span), |tls| ("connects with TLS", tls.span));
    vec![(header, place(&proxy.send_proxy, proxy.span)), tls]
}
