//! The words for things, and the summary of new and removed ones.

use std::collections::BTreeSet;

use rustc_hash::FxHashSet;

use crate::system::{Program, System, Unit};

use super::items::{Item, Kind};
use super::labels::{PORT, TO};
use super::portrait::HOST;

/// Programs of which a side has several components: only then the component of a port is named.
pub(super) fn several([old, new]: [&System; 2]) -> FxHashSet<Program> {
    let count = |system: &System, program| system.components.values().filter(|of| of.program == program).count();
    let programs: FxHashSet<Program> =
        old.components.values().chain(new.components.values()).map(|of| of.program).collect();
    let has_several = |of: &Program| count(old, *of).max(count(new, *of)) > 1;
    programs.into_iter().filter(has_several).collect()
}

/// A member of a component.
pub(super) fn unit(program: Program, name: &str) -> String {
    format!("{} {name}", program.info().member)
}

/// A thing in words.
pub(super) fn about(thing: &Item<'_>, several: &FxHashSet<Program>) -> String {
    let key = &thing.key;
    let (name, (to, by)) = (key.name, key.to);
    let of = |program| if several.contains(&program) { format!(" of {}", key.component) } else { String::new() };
    let place = || {
        let vhost = if key.vhost == "/" { String::new() } else { format!(" in vhost {}", key.vhost) };
        vhost + &of(Program::Rabbitmq)
    };
    let binding = || format!("binding {name} → {to}{}{by}{}", if by.is_empty() { "" } else { " by " }, place());
    match key.kind {
        Kind::Topology => "topology".to_owned(),
        Kind::Unit => name.to_owned(),
        Kind::Host => format!("host {name}"),
        Kind::Network => format!("network {name}"),
        Kind::Secret => format!("secret {name}"),
        Kind::Component(program) => format!("{} {}", program.word(), key.component),
        Kind::Vip => thing.title.map_or_else(|| format!("VIP {name}"), |address| format!("VIP {address}")),
        Kind::Listen => format!("listen {name}{}", of(Program::Haproxy)),
        Kind::Stats => format!("statistics page{}", of(Program::Haproxy)),
        Kind::Stream => format!("stream {name}{}", of(Program::Nginx)),
        Kind::Http => format!("http {name}{}", of(Program::Nginx)),
        Kind::Vhost => format!("vhost {name}{}", of(Program::Rabbitmq)),
        Kind::User => format!("user {name}{}", of(Program::Rabbitmq)),
        Kind::Permission => format!("permissions of {name} in vhost {}{}", key.vhost, of(Program::Rabbitmq)),
        Kind::Policy => format!("policy {name}{}", place()),
        Kind::Queue => format!("queue {name}{}", place()),
        Kind::Exchange => format!("exchange {name}{}", place()),
        Kind::ToQueue | Kind::ToExchange => binding(),
        Kind::Shovel => format!("shovel {name}{}", place()),
        Kind::Upstream => format!("upstream {name}{}", place()),
        Kind::Plugin => format!("plugin {name}{}", of(Program::Rabbitmq)),
        Kind::Register => format!("registration of {}", key.component),
        Kind::Init => format!("init of {}", key.component),
    }
}

/// The main facts of a new or removed thing, in a few words.
pub(super) fn summary(thing: &Item<'_>) -> Option<String> {
    let get = |what| thing.get(what).map(ToString::to_string);
    match thing.key.kind {
        Kind::Host => get("address"),
        Kind::Network => Some(format!("{} on {}", thing.get("subnet")?, thing.get("host")?)),
        Kind::Component(program) => {
            let members = thing.facts.iter().filter(|fact| fact.what.0 == HOST).map(|fact| fact.member);
            let members = some(members.collect::<Vec<_>>());
            let hosts = thing.facts.iter().filter(|fact| fact.what.0 == HOST).map(|fact| fact.value.to_string());
            let hosts: BTreeSet<String> = hosts.collect();
            let hosts: Vec<&str> = hosts.iter().map(String::as_str).collect();
            let release = if program == Program::Application { get("image") } else { get("version") };
            Some(format!("{}: {members} on {}", release?, some(hosts)))
        }
        Kind::Vip => {
            let members = thing.facts.iter().filter(|fact| fact.what.0 == "priority").map(|fact| fact.member);
            Some(format!("on {}", some(members.collect())))
        }
        Kind::Listen | Kind::Stream | Kind::Http => Some(format!("port {} to {}", thing.get(PORT)?, thing.get(TO)?)),
        Kind::Stats => Some(format!("port {}", thing.get(PORT)?)),
        Kind::User => get("tags"),
        Kind::Permission => {
            let part = |what| Some(format!("{what} {}", thing.get(what)?));
            Some([part("configure")?, part("write")?, part("read")?].join(", "))
        }
        Kind::Policy => {
            let keys = thing.facts.iter().filter(|fact| fact.what.0.is_empty());
            let keys: Vec<String> = keys.map(|fact| format!("{} {}", fact.what.1, fact.value)).collect();
            Some(format!("{}: {}", thing.get("pattern")?, keys.join(", ")))
        }
        Kind::Queue | Kind::Exchange => get("type"),
        Kind::Shovel => {
            let end = |word| Some(format!("{} {word} {}", thing.get("queue")?, thing.get(word)?));
            end(TO).or_else(|| end("from"))
        }
        Kind::Upstream => get("from"),
        Kind::Register => Some(format!("{} in {}", thing.get("key")?, thing.get("registry")?)),
        Kind::Init => get("env"),
        Kind::Secret => get("source"),
        Kind::Topology | Kind::Unit | Kind::Vhost | Kind::ToQueue | Kind::ToExchange | Kind::Plugin => None,
    }
}

/// Where a member is: `172.30.7.5 on vm`.
pub(super) fn place(system: &System, unit: &Unit) -> String {
    let host = &system.hosts[unit.host].name.value;
    let address = unit.addresses.first().and_then(|claim| system.addresses[*claim].ip.known());
    address.map_or_else(|| format!("on {host}"), |address| format!("{address} on {host}"))
}

/// The first names of a list, and how many follow.
fn some(names: Vec<&str>) -> String {
    const SHOWN: usize = 4;
    let rest = names.len().saturating_sub(SHOWN);
    let shown = names.into_iter().take(SHOWN).collect::<Vec<_>>().join(", ");
    if rest == 0 { shown } else { format!("{shown} and {rest} more") }
}
