//! Ports on which a broker certainly does not listen.

use rustc_hash::{FxHashMap, FxHashSet};

use crate::readers::claims::Builder;
use crate::readers::claims::closed::{Closed, Destination, Ports};
use crate::readers::rabbitmq::adapter::TERMS;
use crate::releases::{AMQP_PORTS, Protocol, SERVICES};
use crate::system::{Id, ListenClaim, Program, System, Unit};

pub(super) fn find(builder: &Builder<'_>, ports: &Ports, destinations: &[Destination]) -> Vec<Option<Closed>> {
    let system = &builder.system;
    // A script can enable plugins, and Erlang terms can open ports that have no key.
    let scripted: FxHashSet<_> = system.plugins.values().filter(|of| of.unit.is_none()).map(|of| of.cluster).collect();
    let members = builder.machines.members.iter().zip(&builder.units);
    let has_terms = |member| builder.files_of(member).any(|file| file.kind == TERMS);
    let terms: FxHashSet<Id<Unit>> = members.filter(|(member, _)| has_terms(member)).map(|(_, id)| *id).collect();
    // The only broker of each machine, and the brokers whose files name every port.
    let (mut brokers, mut whole) = (FxHashMap::default(), FxHashSet::default());
    for claim in system.brokers.values() {
        brokers.entry(system.units[claim.unit].host).and_modify(|only| *only = None).or_insert(Some(claim.unit));
        let known = claim.known.settings && claim.known.plugins;
        if known && !scripted.contains(&claim.cluster) && !terms.contains(&claim.unit) {
            whole.insert(claim.unit);
        }
    }
    let at_broker = |unit, port| {
        if system.program(unit) == Program::Rabbitmq && AMQP_PORTS.contains(&port) {
            return Some((unit, Some(amqp(system, unit)?), false));
        }
        whole.contains(&unit).then_some((unit, None, false))
    };
    // A machine with one broker. Other programs can listen there, but not on the ports of RabbitMQ.
    let at_machine = |to: &Destination| {
        let port = to.port.value;
        let unit = (*brokers.get(&builder.machine_at(&to.host.value, &to.name)?)?)?;
        if ports.unsure.contains(&unit) || ports.published.contains_key(&(unit, port)) {
            return None;
        }
        if system.units[unit].on_host_network {
            let is_usual = AMQP_PORTS.contains(&port) || SERVICES.iter().any(|service| service.port == port);
            return ports.closed(unit, port, at_broker(unit, port)).filter(|_| is_usual);
        }
        // The usual port is published under its own number.
        let meant = amqp(system, unit).filter(|_| AMQP_PORTS.contains(&port))?;
        let own = *system.listens[meant].port.known()?;
        (ports.published.get(&(unit, own)) == Some(&meant)).then_some((unit, Some(meant), false))
    };
    let closed = |to: &Destination| match builder.container_at(to.from, &to.host.value) {
        Some(unit) => at_broker(unit, to.port.value),
        None => at_machine(to),
    };
    destinations.iter().map(closed).collect()
}

/// The first port of a broker for AMQP.
fn amqp(system: &System, unit: Id<Unit>) -> Option<Id<ListenClaim>> {
    system.units[unit].listens.iter().copied().find(|id| system.listens[*id].protocol == Some(Protocol::Amqp))
}
