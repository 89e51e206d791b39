use std::collections::{BTreeMap, BTreeSet};

use rustc_hash::{FxHashMap, FxHashSet};

use crate::lint::members::{Places, names, place};
use crate::lint::proxies::program;
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::{Form, Id, ListenClaim, Program, ProxyClaim, Unit};
use crate::values::Mode;

/// A program can listen on a port only once. The web services of one nginx, and listens of one HAProxy, can
/// share a port by their host names.
pub const RULE: Rule = Rule {
    name: "port-listened-twice",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/port-listened-twice.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let is_web =
        |proxy: &&ProxyClaim| program(system, proxy.unit) == Program::Nginx && proxy.mode.known() == Some(&Mode::Http);
    let web: FxHashSet<Id<ListenClaim>> = system.proxies.values().filter(is_web).map(|proxy| proxy.listen).collect();
    // In HAProxy, one of them can be for all other names: hacc makes one section of them.
    let shares = system.form == Form::Topology;
    let balancers = system.proxies.values().filter(|proxy| !is_web(proxy));
    let named: FxHashMap<Id<ListenClaim>, bool> =
        balancers.map(|proxy| (proxy.listen, shares && proxy.is_routed())).collect();
    // Members declared together listen on the same ports.
    let mut seen = BTreeSet::new();
    // Of other programs, several lines of hand-written files can be one listener: for IPv4 and IPv6, or for each server name.
    let is_sure =
        |unit: &Unit| system.form == Form::Topology || system.components[unit.component].program == Program::Haproxy;
    let mut ports = FxHashSet::default();
    let mut has_twice = |unit: &Unit| {
        ports.clear();
        ports.shrink_to(unit.listens.len().max(16));
        !unit.listens.iter().filter_map(|id| system.listens[*id].port.known()).all(|port| ports.insert(*port))
    };
    for unit in system.units.values().filter(|unit| is_sure(unit) && has_twice(unit)) {
        let component = system.components[unit.component].name.value.as_str();
        // A port of IPv6 is another one than that of IPv4.
        let mut by_port: BTreeMap<(i64, bool), Vec<Id<ListenClaim>>> = BTreeMap::new();
        for id in &unit.listens {
            if let Some(port) = system.listens[*id].port.known() {
                let is_ipv6 = system.listens[*id].bind.is_some_and(|ip| ip.value.is_ipv6());
                by_port.entry((*port, is_ipv6)).or_default().push(*id);
            }
        }
        for ((port, _), ids) in by_port.into_iter().filter(|(_, ids)| ids.len() > 1) {
            let listens = || ids.iter().map(|id| &system.listens[*id]);
            let shared = ids.iter().all(|id| web.contains(id))
                || ids.iter().all(|id| named.contains_key(id)) && ids.iter().any(|id| named[id]);
            let mut binds = FxHashSet::default();
            let apart = listens()
                .all(|listen| listen.bind.is_some_and(|ip| !ip.value.is_unspecified() && binds.insert(ip.value)));
            if shared || apart || !seen.insert((unit.component, port)) {
                continue;
            }
            let mut places = Places::new();
            for listen in listens() {
                places.add(place(&listen.port, unit.name.span), &listen.name);
            }
            // The later ones are first: they are the mistake.
            let mut labels = places.labels(|who| format!("{} listens here", names(who)));
            labels.sort_by_key(|(span, _)| std::cmp::Reverse(*span));
            sink.finding(format!("`{component}` has {} listeners on port {port}", ids.len()))
                .labels(labels)
                .note("the program does not start, or each listener gets only some of the connections, or none")
                .help("give each listener its own port; listens and web services can share one if each has its own server-name=")
                .help_in_files("write another port in one of these `bind` lines")
                .emit();
        }
    }
}
