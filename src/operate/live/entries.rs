//! Connects to the ports for clients, each from its own host.

use std::net::{IpAddr, Ipv6Addr, SocketAddr};

use crate::check::Checked;
use crate::derive::{hops, may_block};
use crate::remote::quoted;
use crate::system::{Id, ListenClaim, PortProtocol, Program, System, Unit};
use crate::values::{LOOPBACK, Mode};

use super::answers::Answers;
use super::{Live, ProblemKind, State, names};

/// An address at which clients connect to a member.
pub(super) struct Entry {
    pub unit: Id<Unit>,
    listen: Id<ListenClaim>,
    address: SocketAddr,
    is_vip: bool,
    /// Bytes that the server has to answer, for `printf %b`. Without any, the connection only has to stay open.
    request: String,
}

impl Entry {
    fn topic(&self, system: &System) -> String {
        format!("{}@{}", system.listens[self.listen].name, self.address)
    }

    /// The command that probes it.
    pub fn job(&self, system: &System) -> String {
        let [name, topic, request] = [names(system, self.unit).1, &self.topic(system), &self.request].map(quoted);
        let seconds = if self.request.is_empty() { "0.3" } else { "4" };
        format!("answer {name} {topic} connect {} {} {request} {seconds}", self.address.ip(), self.address.port())
    }
}

/// The entries that may be probed, at the addresses for their own hosts.
pub(super) fn of(running: &Checked) -> Vec<Entry> {
    let mut entries = all(running);
    entries.retain(|entry| !may_block(&running.system, entry.listen));
    for Entry { address, .. } in entries.iter_mut().filter(|entry| entry.address.ip().is_unspecified()) {
        address.set_ip(if address.is_ipv4() { LOOPBACK } else { Ipv6Addr::LOCALHOST.into() });
    }
    entries
}

/// The entries at the addresses for other machines.
pub(super) fn public(running: &Checked) -> Vec<(Id<ListenClaim>, SocketAddr)> {
    let (system, entries) = (&running.system, all(running));
    let outside = |entry: &Entry| {
        let host = system.hosts[system.units[entry.unit].host].address.known().copied();
        let ip = Some(entry.address.ip()).filter(|ip| !ip.is_unspecified()).or(host).filter(|ip| !ip.is_loopback())?;
        Some((entry.listen, SocketAddr::new(ip, entry.address.port())))
    };
    entries.iter().filter_map(outside).collect()
}

/// Published ports, and the ports for clients on hosts and VIPs.
fn all(running: &Checked) -> Vec<Entry> {
    let system = &running.system;
    let mut entries = Vec::new();
    let mut add = |listen: Id<ListenClaim>, ip: IpAddr, port: Option<&i64>, is_vip| {
        let Some(port) = port.and_then(|port| u16::try_from(*port).ok()) else { return };
        let address = SocketAddr::new(ip, port);
        let request = request(system, listen).unwrap_or_default();
        entries.push(Entry { unit: system.listens[listen].unit, listen, address, is_vip, request });
    };
    for publish in system.publishes.values() {
        if let Some(ip) = publish.bind.known() {
            add(publish.listen, *ip, publish.port.known(), false);
        }
    }
    for (id, listen) in system.listens.iter() {
        if !(system.program(listen.unit).info().is_client_port)(&listen.name) {
            continue;
        }
        let claims = system.vrrps.values().filter(|claim| claim.unit == listen.unit && system.serves(claim, id));
        let vips: Vec<_> = claims.flat_map(|claim| &claim.vips).filter_map(|ip| ip.known().copied()).collect();
        let binds = running.derived.binds.get(&id).filter(|_| system.units[listen.unit].on_host_network);
        for ip in binds.into_iter().flatten().filter(|ip| !vips.contains(ip)) {
            add(id, *ip, listen.port.known(), false);
        }
        for ip in vips.into_iter().filter(|ip| listen.is_at(*ip)) {
            add(id, ip, listen.port.known(), true);
        }
    }
    entries
}

/// A request in the protocol of a port, which may be that of the servers behind it.
fn request(system: &System, id: Id<ListenClaim>) -> Option<String> {
    // A ClientHello of one byte, to which a server replies with an alert. Erlang does not reply to an empty one.
    const TLS: &str = r"\x16\x03\x01\x00\x05\x01\x00\x00\x01\x00";
    let head = |host: &str, path: &str| format!(r"HEAD {path} HTTP/1.0\r\nHost: {host}\r\nUser-Agent: hacc\r\n\r\n");
    for (hop, (listen, proxy)) in hops(system, id).enumerate() {
        let Some(proxy) = proxy else {
            let cluster = system.units[listen.unit].component;
            let needs_header =
                system.settings.values().any(|of| of.cluster == cluster && of.key.value.ends_with("proxy_protocol"));
            return match system.program(listen.unit) {
                _ if hop == 0 && needs_header => None,
                Program::Rabbitmq if listen.tls => Some(TLS.to_owned()),
                // Not every program answers an invalid handshake before it closes the connection.
                _ if listen.tls => None,
                Program::Rabbitmq if listen.name == "amqp" => Some(r"AMQP\x00\x00\x09\x01".to_owned()),
                _ => match system.declared_protocol(listen)?.value {
                    protocol if protocol.is_http() => Some(head("localhost", "/")),
                    // Twice, because the probe waits for 12 bytes.
                    PortProtocol::Redis | PortProtocol::Sentinel => Some(r"PING\r\nPING\r\n".to_owned()),
                    _ => None,
                },
            };
        };
        if hop == 0 && proxy.accept_proxy.known() == Some(&true) {
            return None;
        } else if proxy.tls.is_some() {
            return Some(TLS.to_owned());
        } else if proxy.mode.known() == Some(&Mode::Http) {
            let host = proxy.names().next().unwrap_or("localhost").replace('*', "www");
            return Some(head(&host, proxy.paths().next().unwrap_or("/")));
        } else if proxy.send_tls.is_some() || proxy.names().next().is_some() {
            return None;
        }
    }
    None
}

pub(super) fn read(system: &System, entries: &[Entry], answers: &Answers, live: &mut Live) {
    for entry in entries {
        let (host, name) = names(system, entry.unit);
        let Some(member) = live.members.get(name).filter(|member| member.state == State::Healthy) else { continue };
        if entry.is_vip && !member.vips.contains(&entry.address.ip()) {
            continue;
        }
        let place = format!("`{}` of `{name}` at {} on `{host}`", system.listens[entry.listen].name, entry.address);
        let output = answers.of(system, entry.unit, &entry.topic(system)).map(str::to_owned);
        let output = output.unwrap_or_else(|why| why);
        // A database itself can answer 503, for a role that it does not have.
        let mut hops = hops(system, entry.listen)
            .take_while(|(_, proxy)| proxy.is_none_or(|of| of.mode.known() != Some(&Mode::Http)));
        let is_own_status = hops.any(|(listen, _)| system.declared_protocol(listen).is_some());
        let fault = match output.split_whitespace().collect::<Vec<_>>()[..] {
            ["reply", _, status @ ("502" | "503" | "504")] if !is_own_status => format!("answers with status {status}"),
            ["reply", ..] => continue,
            ["silent"] if entry.request.is_empty() => continue,
            // The bridges of rootless Docker are not on the host.
            ["elsewhere"] if entry.is_vip => continue,
            ["elsewhere"] => "accepts no connection: the host does not have this address".to_owned(),
            ["silent"] => "accepts a connection, but does not answer".to_owned(),
            ["closed"] => "closes a connection without an answer".to_owned(),
            ["refused"] => "accepts no connection".to_owned(),
            _ => {
                let why = output.lines().next().unwrap_or_default();
                live.report_member(ProblemKind::Unknown, name, format!("cannot probe {place}: {why}"));
                continue;
            }
        };
        live.report_member(ProblemKind::Unavailable, name, format!("{place} {fault}"));
    }
}
