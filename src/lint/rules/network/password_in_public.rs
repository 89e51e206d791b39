use std::cell::LazyCell;
use std::collections::BTreeMap;
use std::net::IpAddr;

use crate::derive::{AddressKind, ClientEntry, Connections, Way};
use crate::lint::members::place;
use crate::lint::{Category, Check, Context, Level, Proof, Rule, Sink};
use crate::system::{Id, ListenClaim, Program, System};
use crate::values::Side;

use super::public_subnet::is_public;

/// A login without TLS at a public address.
pub const RULE: Rule = Rule {
    name: "password-in-public",
    level: Level::Error,
    category: Category::Hygiene,
    proof: Proof::Harmless,
    from_absence: false,
    page: include_str!("../../../../docs/rules/password-in-public.md"),
    check: Check::Claims(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let connections = LazyCell::new(|| Connections::of(system));
    let is_plain = |listen: Id<ListenClaim>| {
        let connection = connections.at(listen, None);
        let has_login = match connection.protocol {
            None | Some("http") => connection.server.is_some_and(|server| takes_login(system, server)),
            Some(_) => true,
        };
        has_login && !connection.tls && !connection.negotiates_tls
    };
    let is_global = |ip: IpAddr| matches!(ip, IpAddr::V4(ip) if !ip.is_loopback() && is_public(ip.into()));
    let mut found = BTreeMap::new();
    for ClientEntry { listen, addresses, .. } in &context.derived.entries {
        let mut outer = addresses.iter().filter(|of| matches!(of.kind, AddressKind::Vip | AddressKind::Host));
        let public = outer.find(|of| of.side == Side::Public || is_global(of.socket.ip()));
        if let Some(address) = public.filter(|_| is_plain(*listen)) {
            let claim = &system.listens[*listen];
            found.entry(place(&claim.port, system.units[claim.unit].name.span)).or_insert(address.socket.ip());
        }
    }
    for route in &context.derived.routes {
        let (Way::Direct { ip, .. } | Way::Routed { ip, .. } | Way::Published { ip, .. }) = route.way else { continue };
        let forward = &system.forwards[route.forward];
        let Some(target) = forward.targets.get(route.target).filter(|_| is_global(ip)) else { continue };
        let leaves_host = system.units[system.listens[target.listen].unit].host != system.units[forward.unit].host;
        if leaves_host && is_plain(target.listen) {
            found.entry(forward.to.span).or_insert(ip);
        }
    }
    for (at, ip) in found {
        sink.finding(format!("passwords would reach the public address {ip} in plain text"))
            .label(at, "without TLS")
            .note("everyone on the way can read them, and all data")
            .help("write `tls` at the servers, and connect to their port with TLS. If the network is your own, `allow` this finding")
            .emit();
    }
}

/// Whether a port for HTTP is known to take a password or a token.
fn takes_login(system: &System, listen: &ListenClaim) -> bool {
    match (system.program(listen.unit), listen.name.as_str()) {
        (Program::Rabbitmq, "management") => true,
        (Program::Consul, "http") => {
            system.consuls.values().any(|of| of.unit == listen.unit && of.acl.secret().is_some())
        }
        (Program::Haproxy, "stats") => {
            system.stats.values().any(|of| of.unit == listen.unit && of.password.secret().is_some())
        }
        _ => false,
    }
}
