use std::net::IpAddr;

use rustc_hash::{FxHashMap, FxHashSet};

use crate::lint::proxies::{component, proxies};
use crate::lint::{Check, Context, Level, Rule, Sink};
use crate::system::{Fact, Form, Id, Segment, System, Unit};
use crate::values::{is_in, is_shared};

/// The address of a server that runs elsewhere must lead to another machine.
pub const RULE: Rule = Rule {
    name: "server-address-unusable",
    level: Level::Error,
    page: include_str!("../../../../docs/rules/server-address-unusable.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let owners = Owners::of(system);
    for proxy in proxies(context) {
        let unit = &system.units[proxy.unit];
        // An image of the user can run other programs beside the proxy, and containers can share a network.
        let image = component(system, proxy.unit).release.image.known();
        let official = image.is_some_and(|image| {
            let name = image.split([':', '@']).next().unwrap_or_default();
            matches!(name, "haproxy" | "nginx" | "library/haproxy" | "library/nginx" | "haproxytech/haproxy-alpine")
        });
        let alone = system.form == Form::Topology || (official && !unit.addresses.is_empty());
        for server in &system.forwards[proxy.forward].elsewhere {
            let ip = server.address.value.ip();
            let (label, help) = if ip.is_loopback() && !unit.on_host_network && alone {
                (
                    format!("inside a container this is the container itself, here `{}`", unit.name.value),
                    "write the address of the host, and let the server listen on it",
                )
            } else if ip.is_unspecified() {
                ("not the address of a machine".to_owned(), "write the address of the machine on which the server runs")
            } else if is_shared(&ip) {
                (
                    "not the address of a single machine".to_owned(),
                    "write the address of the machine on which the server runs",
                )
            } else if let Some(network) = owners.vacant(system, proxy.unit, ip) {
                (format!("no container on `{network}` has this address"), "write the `ipv4_address` of the server")
            } else {
                continue;
            };
            let name = &system.listens[proxy.listen].name;
            sink.finding(format!("`{name}` cannot reach a server at {}", server.address.value))
                .label(server.address.span, label)
                .note("every connection to it is refused")
                .help(help)
                .help_in_files(help)
                .emit();
        }
    }
}

/// The addresses that hand-written files give to containers.
#[derive(Default)]
struct Owners {
    /// Static addresses and VIPs; `None`: one of the VIPs is not known.
    taken: Option<FxHashSet<IpAddr>>,
    /// For each network, how many containers have a static address, and how many have none.
    counts: FxHashMap<Id<Segment>, (usize, usize)>,
}

impl Owners {
    fn of(system: &System) -> Self {
        if system.form != Form::Files {
            return Self::default();
        }
        let mut counts: FxHashMap<Id<Segment>, (usize, usize)> = FxHashMap::default();
        for claim in system.addresses.values() {
            let (fixed, others) = counts.entry(claim.segment).or_default();
            *if claim.ip.known().is_some() { fixed } else { others } += 1;
        }
        let own = system.addresses.values().filter_map(|claim| claim.ip.known().copied()).map(Some);
        let vips = system.vrrps.values().flat_map(|claim| claim.vips.iter().chain(&claim.excluded));
        Self { taken: own.chain(vips.map(|vip| Fact::known(vip).copied())).collect(), counts }
    }

    /// The name of the proxy's bridge with this address, if all other containers there have static ones, and none has this one.
    fn vacant<'s>(&self, system: &'s System, proxy: Id<Unit>, ip: IpAddr) -> Option<&'s str> {
        self.taken.as_ref().filter(|taken| !taken.contains(&ip))?;
        system.units[proxy].addresses.iter().map(|id| &system.addresses[*id]).find_map(|own| {
            let network = &system.segments[own.segment];
            let subnet = network.subnet.known().filter(|subnet| network.host().is_some() && is_in(subnet, &ip))?;
            let gateway = network.gateway.known().copied().or_else(|| subnet.hosts().next().map(IpAddr::from));
            let (fixed, others) = self.counts.get(&own.segment)?;
            let itself = usize::from(own.ip.known().is_none());
            (gateway != Some(ip) && *others == itself && fixed + itself > 1).then_some(network.name.value.as_str())
        })
    }
}
