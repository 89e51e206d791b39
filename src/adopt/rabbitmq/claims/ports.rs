//! The ports of a broker: those that its files set, and the defaults for the others.

use std::net::IpAddr;

use rustc_hash::FxHashSet;

use super::Builder;
use super::broker::Broker;
use super::lines::Line;
use crate::releases::{Protocol, SERVICES, Service};
use crate::source::{Span, Spanned};
use crate::system::{Fact, Id, ListenClaim, Origin, Transport, Unit, Value};
use crate::values::{ANY_ADDRESS, listened};

/// Erlang's port mapper, and the port for other nodes (rabbitmq.com/docs/networking, "Ports Used by RabbitMQ").
const EPMD: i64 = 4_369;
const DISTRIBUTION: i64 = 25_672;
/// The port for other nodes is above the one for clients by this number.
const ABOVE: i64 = 20_000;

/// The plugins that open a port in plain text, and its keys. hacc's own brokers always have the first two.
fn opened(service: &Service) -> (&'static [&'static str], &'static [&'static str]) {
    match service.name {
        "management" => (&["rabbitmq_management"], &["management.tcp.port", "management.listener.port"]),
        "prometheus" => (&["rabbitmq_prometheus"], &["prometheus.tcp.port"]),
        _ => (service.plugins, service.keys),
    }
}

fn is_local(bind: Option<Spanned<IpAddr>>) -> bool {
    bind.is_some_and(|ip| ip.value.is_loopback())
}

fn fits(key: &str, keys: &[&str]) -> bool {
    keys.iter().any(|of| key == *of || of.ends_with('.') && key.starts_with(of))
}

impl<'f> Builder<'f> {
    /// Every port of a broker.
    pub(super) fn broker_ports(&mut self, broker: &Broker<'f>, unit: Id<Unit>) {
        let plugins = broker.plugins();
        let own =
            |name: &str| broker.variable(name).and_then(|text| Some((text.known()?.parse::<i64>().ok()?, text.span)));
        let node_port = own("RABBITMQ_NODE_PORT");
        for service in &SERVICES {
            let (by, keys) = opened(service);
            let is_on = by.is_empty() || plugins.iter().any(|plugin| by.contains(&plugin.value.as_str()));
            if !is_on && broker.known.plugins {
                continue;
            }
            let before = self.system.units[unit].listens.len();
            for (keys, name, tls) in [(keys, service.name, false), (&[service.tls_key][..], service.tls, true)] {
                let mut seen = FxHashSet::default();
                let lines = || broker.lines.iter().filter(|line| fits(&line.key.value, keys));
                // Of several addresses for one port, one that other machines can use counts.
                let outer = lines().map(listener).filter(|(_, bind)| !is_local(*bind));
                let outer: FxHashSet<Option<i64>> = outer.map(|(port, _)| port.known().copied()).collect();
                for line in lines() {
                    let (port, bind) = listener(line);
                    let is_second = is_local(bind) && outer.contains(&port.known().copied());
                    if !is_second && seen.insert(port.known().copied()) {
                        let name = if seen.len() == 1 { name } else { &line.key.value };
                        let key = Some(line.key.value.clone());
                        self.broker_port(unit, name, port, bind, service.protocol, tls, key);
                    }
                }
            }
            // `listeners.tcp = none` closes it.
            let closed = keys.iter().filter_map(|key| key.strip_suffix('.')).any(|all| broker.line(all).is_some());
            let listens = &self.system.units[unit].listens[before..];
            let has_plain = listens.iter().any(|listen| !self.system.listens[*listen].tls);
            if is_on && !has_plain && !closed {
                let port = match node_port.filter(|_| service.name == "amqp") {
                    Some((port, span)) => Fact::written(port, span),
                    None => Fact::usual(service.port),
                };
                self.broker_port(unit, service.name, port, None, service.protocol, false, None);
            }
        }
        self.broker_port(unit, "epmd", Fact::usual(EPMD), None, Protocol::Erlang, false, None);
        let distribution = match (own("RABBITMQ_DIST_PORT"), node_port) {
            (Some((port, span)), _) => Fact::written(port, span),
            (None, Some((port, span))) => Fact::written(port.saturating_add(ABOVE), span),
            (None, None) => Fact::usual(DISTRIBUTION),
        };
        self.broker_port(unit, "dist", distribution, None, Protocol::Erlang, false, None);
    }

    #[allow(clippy::too_many_arguments)] // the parts of a claim
    fn broker_port(
        &mut self,
        unit: Id<Unit>,
        name: &str,
        port: Fact<i64>,
        bind: Option<Spanned<IpAddr>>,
        protocol: Protocol,
        tls: bool,
        key: Option<String>,
    ) {
        let everywhere = Spanned::new(ANY_ADDRESS, Span::NONE);
        self.listen(ListenClaim {
            unit,
            name: name.to_owned(),
            port,
            bind: Some(bind.unwrap_or(everywhere)),
            transport: Transport::Tcp,
            protocol: Some(protocol),
            tls,
            key,
        });
    }
}

/// The port of a line, and its address: `5673`, `192.168.0.1:5673`, `::1:5673`.
fn listener(line: &Line) -> (Fact<i64>, Option<Spanned<IpAddr>>) {
    let (text, span) = (line.value.value.trim(), line.value.span);
    let (ip, port) = text.rsplit_once(':').map_or((None, text), |(ip, port)| (Some(ip), port));
    let value = match port.parse() {
        Ok(port) => Value::Known(port),
        Err(_) if line.is_open => Value::unresolved(text),
        Err(_) => Value::invalid(text),
    };
    let ip = ip.and_then(|ip| ip.parse().ok()).map(|ip| Spanned::new(listened(ip), span));
    (Fact { value, origin: Origin::Written(span) }, ip)
}
