//! Servers on a port where their member does not listen.

use rustc_hash::{FxHashMap, FxHashSet};

use super::Builder;
use crate::adopt::folder::Kind;
use crate::releases::{Protocol, SERVICES};
use crate::source::Spanned;
use crate::suggest::is_one_step;
use crate::system::{Component, Effect, Fact, Host, Id, LineClaim, ListenClaim, Program, System, Unit};

/// Ports on which brokers usually offer AMQP, also several on one machine. No plugin listens there.
const AMQP: std::ops::RangeInclusive<i64> = 5_670..=5_699;

/// Ports of one member that are compared at most.
const MOST: usize = 64;

/// A port to which a proxy connects.
pub(super) struct Destination {
    /// The proxy.
    pub from: Id<Unit>,
    /// The name that it has for the server.
    pub name: String,
    /// The address or host name.
    pub host: String,
    /// The port.
    pub port: Spanned<i64>,
    /// Whether only the health check connects there.
    pub is_check: bool,
}

/// The member that is there, the port that was probably meant, and whether only the host has the wanted one.
type Closed = (Id<Unit>, Option<Id<ListenClaim>>, bool);

/// The ports of all members.
#[derive(Default)]
struct Ports {
    /// Ports on which a member listens.
    open: FxHashSet<(Id<Unit>, i64)>,
    /// Members with a port whose number is not known.
    unsure: FxHashSet<Id<Unit>>,
    /// Ports of the host, by the container to which they lead.
    published: FxHashMap<(Id<Unit>, i64), Id<ListenClaim>>,
    /// The broker of a machine; `None`: it has several.
    brokers: FxHashMap<Id<Host>, Option<Id<Unit>>>,
    /// Members whose files name every port.
    whole: FxHashSet<Id<Unit>>,
    /// The ports to which a balancer forwards, each with its own port for that.
    behind: FxHashMap<(Id<Unit>, i64), Id<ListenClaim>>,
}

impl Builder<'_> {
    /// Claims that no program listens at a destination, where that is certain.
    pub(super) fn closed(&mut self) {
        let mut destinations = std::mem::take(&mut self.destinations);
        destinations.retain(|to| self.reached(to.from, &to.host, to.port.value).is_none());
        if destinations.is_empty() {
            return;
        }
        let ports = self.ports();
        for to in destinations {
            let found = match self.container_at(to.from, &to.host) {
                Some(unit) => ports.of_container(&self.system, unit, to.port.value),
                None => self.at_vip(&ports, &to).or_else(|| self.at_machine(&ports, &to)),
            };
            let Some((by, listen, published)) = found else { continue };
            let meant = listen.map(|listen| &self.system.listens[listen].port);
            let instead = meant.and_then(|port| port.known().copied());
            let effect = Effect::PortClosed { by, port: to.port.value, instead, published, check: to.is_check };
            let others = meant.map(Fact::span).into_iter().filter(|span| span.is_some()).collect();
            self.system.lines.push(LineClaim { unit: to.from, effect, at: to.port.span, others });
        }
    }

    fn ports(&self) -> Ports {
        let system = &self.system;
        let mut ports = Ports::default();
        for listen in system.listens.values() {
            match listen.port.known() {
                Some(port) => ports.open.insert((listen.unit, *port)),
                None => ports.unsure.insert(listen.unit),
            };
        }
        for claim in system.publishes.values() {
            ports.published.extend(claim.port.known().map(|port| ((claim.unit, *port), claim.listen)));
        }
        // A script can enable plugins, and Erlang terms can open ports that have no key.
        let scripted: FxHashSet<Id<Component>> =
            system.plugins.values().filter(|claim| claim.unit.is_none()).map(|claim| claim.cluster).collect();
        let members = self.machines.members.iter().zip(&self.units);
        let has_terms = |member| self.files_of(member).any(|file| file.kind == Kind::RabbitmqTerms);
        let terms: FxHashSet<Id<Unit>> = members.filter(|(member, _)| has_terms(member)).map(|(_, id)| *id).collect();
        for claim in system.brokers.values() {
            let host = system.units[claim.unit].host;
            ports.brokers.entry(host).and_modify(|only| *only = None).or_insert(Some(claim.unit));
            let known = claim.known.settings && claim.known.plugins;
            if known && !scripted.contains(&claim.cluster) && !terms.contains(&claim.unit) {
                ports.whole.insert(claim.unit);
            }
        }
        let proxies = system.processes.values().map(|claim| claim.unit);
        ports.whole.extend(proxies.filter(|unit| program(system, *unit) == Program::Haproxy));
        for server in system.server_addresses.values() {
            let forward = &system.forwards[server.forward];
            if let (Some(port), Some(listen)) = (server.port.known(), forward.listen) {
                ports.behind.entry((forward.unit, *port)).or_insert(listen);
            }
        }
        ports
    }

    /// A VIP of balancers. Their machines can have other programs, so the port has to resemble one of theirs.
    fn at_vip(&self, ports: &Ports, to: &Destination) -> Option<Closed> {
        let (system, port) = (&self.system, to.port.value);
        let unit =
            self.holder_of(&to.host).filter(|unit| ports.whole.contains(unit) && !ports.unsure.contains(unit))?;
        let resembles = |listen: &Id<ListenClaim>| {
            let own = system.listens[*listen].port.known();
            // 443 and 8443, or 8080 and 8081, are often two programs.
            own.is_some_and(|own| AMQP.contains(own) && is_one_step(&own.to_string(), &port.to_string()))
        };
        let similar = || system.units[unit].listens.iter().copied().take(MOST).find(resembles);
        let meant = ports.behind.get(&(unit, port)).copied().filter(|_| AMQP.contains(&port)).or_else(similar);
        let is_balancer = program(system, unit) == Program::Haproxy && !to.is_check;
        (is_balancer && (meant.is_some() || !system.units[unit].on_host_network)).then_some((unit, meant, false))
    }

    /// A machine with one broker. Other programs can listen there, but not on the ports of RabbitMQ.
    fn at_machine(&self, ports: &Ports, to: &Destination) -> Option<Closed> {
        let (system, port) = (&self.system, to.port.value);
        let unit = (*ports.brokers.get(&self.machine_at(&to.host, &to.name)?)?)?;
        if ports.unsure.contains(&unit) || ports.published.contains_key(&(unit, port)) {
            return None;
        }
        if system.units[unit].on_host_network {
            let is_usual = AMQP.contains(&port) || SERVICES.iter().any(|service| service.port == port);
            return ports.of_container(system, unit, port).filter(|_| is_usual);
        }
        // The usual port is published under its own number.
        let meant = amqp(system, unit).filter(|_| AMQP.contains(&port))?;
        let own = *system.listens[meant].port.known()?;
        (ports.published.get(&(unit, own)) == Some(&meant)).then_some((unit, Some(meant), false))
    }
}

impl Ports {
    fn of_container(&self, system: &System, unit: Id<Unit>, port: i64) -> Option<Closed> {
        if self.open.contains(&(unit, port)) {
            return None;
        }
        if let Some(listen) = self.published.get(&(unit, port)) {
            return Some((unit, Some(*listen), true));
        }
        let meant = match program(system, unit) {
            _ if self.unsure.contains(&unit) => return None,
            Program::Rabbitmq if AMQP.contains(&port) => Some(amqp(system, unit)?),
            Program::Rabbitmq if self.whole.contains(&unit) => None,
            Program::Haproxy if self.whole.contains(&unit) => Some(*system.units[unit].listens.first()?),
            _ => return None,
        };
        Some((unit, meant, false))
    }
}

/// The first port of a broker for AMQP.
fn amqp(system: &System, unit: Id<Unit>) -> Option<Id<ListenClaim>> {
    system.units[unit].listens.iter().copied().find(|id| system.listens[*id].protocol == Some(Protocol::Amqp))
}

fn program(system: &System, unit: Id<Unit>) -> Program {
    system.components[system.units[unit].component].program
}
