//! Proxies on the network of their host that connect to a container, although Docker does not publish its port there.
//!
//! Any program of the host can have the port, so a container has to show that it is meant.

use rustc_hash::{FxHashMap, FxHashSet};

use super::is_loopback;
use super::ports::Listeners;
use crate::readers::claims::Builder;
use crate::system::{Effect, LineClaim, Program};

pub(super) fn missing(builder: &Builder<'_>, listeners: &Listeners<'_, '_>) -> Vec<LineClaim> {
    let system = &builder.system;
    let lost = system.server_addresses.values().filter_map(|server| {
        let (from, port) = (system.forwards[server.forward].unit, *server.port.known()?);
        let is_local = system.units[from].on_host_network && is_loopback(&server.host.value);
        (is_local && builder.reached(from, &server.host.value, port).is_none()).then_some((server, from, port))
    });
    let lost: Vec<_> = lost.collect();
    if lost.is_empty() {
        return Vec::new();
    }
    // Hosts with a port whose number is not known.
    let published =
        system.publishes.values().filter(|claim| claim.port.stated().is_some() && claim.port.known().is_none());
    let applications = builder.units.iter().filter(|unit| system.program(**unit) == Program::Application);
    let on_host = applications.map(|unit| &system.units[*unit]).filter(|unit| unit.on_host_network);
    let unsure: FxHashSet<_> = published.map(|claim| claim.host).chain(on_host.map(|unit| unit.host)).collect();
    let targets = system.forwards.values().flat_map(|forward| &forward.targets);
    let reached: FxHashSet<_> = targets.map(|target| system.listens[target.listen].unit).collect();
    let (mut by_port, mut by_component) = (FxHashMap::default(), FxHashMap::default());
    for (&unit, container) in listeners.containers.iter().filter(|(unit, _)| !reached.contains(*unit)) {
        let of = &system.units[unit];
        by_component.entry((of.host, of.component)).or_insert(unit);
        for port in container.open.keys().chain(container.declared.keys()) {
            by_port.entry((of.host, *port)).or_insert(unit);
        }
    }
    let lines = lost.into_iter().filter_map(|(server, unit, port)| {
        let host = Some(system.units[unit].host).filter(|host| !unsure.contains(host))?;
        let beside = system.forwards[server.forward].targets.first();
        let twin =
            beside.and_then(|of| by_component.get(&(host, system.units[system.listens[of.listen].unit].component)));
        let container = *twin.or_else(|| by_port.get(&(host, port)))?;
        // An overlay can publish the port.
        builder.runtime(builder.member_of(container)?).filter(|runtime| runtime.is_closed)?;
        let at = if server.port.span().is_some() { server.port.span() } else { server.host.span };
        Some(LineClaim { unit, effect: Effect::ServerNotPublished { container, port }, at, others: Vec::new() })
    });
    lines.collect()
}
