//! Names as the language allows them, taken from those that people gave.

use std::collections::BTreeSet;

use crate::system::{Component, Host, Id, ListenClaim, Program, Segment, System, Unit};

/// The longest name.
const LONGEST: usize = 63;

/// The names of ports that a broker has by default, for those that only a Compose file names.
const BROKER_PORTS: [(i64, &str); 5] =
    [(4369, "epmd"), (5672, "amqp"), (15672, "management"), (15692, "prometheus"), (25672, "dist")];

/// The names of everything that a topology declares, by number.
pub(super) struct Names {
    hosts: Vec<String>,
    segments: Vec<String>,
    components: Vec<String>,
    units: Vec<String>,
    listens: Vec<String>,
}

impl Names {
    pub(super) fn of(system: &System) -> Self {
        let unique = |names: Vec<&str>, usual: &str, reserved: &[&str]| -> Vec<String> {
            let mut taken =
                Taken { names: reserved.iter().map(|name| (*name).to_owned()).collect(), ..Taken::default() };
            names.into_iter().map(|name| taken.free(&valid(name, usual))).collect()
        };
        let mut first_ports = rustc_hash::FxHashMap::default();
        let listens = system.listens.values().map(|listen| {
            let brokers = system.program(listen.unit) == Program::Rabbitmq;
            let known = BROKER_PORTS.iter().find(|(port, _)| brokers && listen.port.known() == Some(port));
            known
                .filter(|_| listen.name.bytes().all(|byte| byte.is_ascii_digit()))
                .map_or_else(|| valid(&listen.name, "port"), |(_, name)| (*name).to_owned())
        });
        // One section of HAProxy can listen on several ports, and each on several addresses.
        let listens = system.listens.values().zip(listens).map(|(listen, name)| {
            let balances = system.program(listen.unit) == Program::Haproxy;
            match listen.port.known().filter(|_| balances) {
                Some(port) if *first_ports.entry((listen.unit, name.clone())).or_insert(port) != port => {
                    format!("{name}-{port}")
                }
                _ => name,
            }
        });
        Self {
            hosts: unique(system.hosts.values().map(|of| of.name.value.as_str()).collect(), "host", &["images"]),
            segments: unique(system.segments.values().map(|of| of.name.value.as_str()).collect(), "network", &[]),
            components: components(system),
            units: unique(
                system.units.values().map(|of| of.name.value.as_str()).collect(),
                "node",
                &["images", "localhost"],
            ),
            listens: listens.collect(),
        }
    }

    pub(super) fn host(&self, id: Id<Host>) -> &str {
        &self.hosts[id.index()]
    }

    pub(super) fn segment(&self, id: Id<Segment>) -> &str {
        &self.segments[id.index()]
    }

    pub(super) fn component(&self, id: Id<Component>) -> &str {
        &self.components[id.index()]
    }

    pub(super) fn unit(&self, id: Id<Unit>) -> &str {
        &self.units[id.index()]
    }

    /// The names of all units, by number.
    pub(super) fn units(&self) -> &[String] {
        &self.units
    }

    pub(super) fn listen(&self, id: Id<ListenClaim>) -> &str {
        &self.listens[id.index()]
    }
}

/// The names of components. If two programs have one name, it does not depend on the order of the files which of them keeps it.
fn components(system: &System) -> Vec<String> {
    let mut order: Vec<(usize, &Component)> = system.components.values().enumerate().collect();
    order.sort_by_key(|(_, component)| (component.units.is_empty(), component.program.min(Program::Application)));
    let (mut names, mut taken) = (vec![String::new(); order.len()], Taken::default());
    for (n, component) in order {
        names[n] = taken.free(&valid(&component.name.value, "service"));
    }
    names
}

/// Gives out names like [`free`], in constant time also if many are equal.
#[derive(Default)]
pub(super) struct Taken {
    names: BTreeSet<String>,
    counts: rustc_hash::FxHashMap<String, usize>,
}

impl Taken {
    pub(super) fn free(&mut self, name: &str) -> String {
        let count = self.counts.entry(name.to_owned()).or_default();
        *count += 1;
        free_from(name, (*count).max(2), &mut self.names)
    }
}

/// A name that is not taken yet: with a number behind it, if it has to.
pub(super) fn free(name: &str, taken: &mut BTreeSet<String>) -> String {
    free_from(name, 2, taken)
}

fn free_from(name: &str, first: usize, taken: &mut BTreeSet<String>) -> String {
    let numbered = (first..).map(|n| {
        let ending = format!("-{n}");
        let start = name.get(..LONGEST - ending.len()).unwrap_or(name).trim_end_matches('-');
        format!("{start}{ending}")
    });
    let found = std::iter::once(name.to_owned()).chain(numbered).find(|name| !taken.contains(name));
    let found = found.unwrap_or_default();
    taken.insert(found.clone());
    found
}

/// The name as the language allows it: lower-case letters, digits and `-`.
pub(super) fn valid(name: &str, usual: &str) -> String {
    let mut found = String::with_capacity(name.len());
    for c in name.chars().flat_map(char::to_lowercase) {
        if c.is_ascii_alphanumeric() {
            found.push(c);
        } else if !found.is_empty() && !found.ends_with('-') {
            found.push('-');
        }
        if found.len() == LONGEST {
            break;
        }
    }
    let found = found.trim_end_matches('-');
    if found.is_empty() { usual.to_owned() } else { found.to_owned() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_stay_as_near_as_the_language_allows() {
        for (name, expected) in [
            ("haproxy_server_173_3", "haproxy-server-173-3"),
            ("Web Server (old)", "web-server-old"),
            ("mq1", "mq1"),
            ("-_-", "x"),
            ("主机", "x"),
        ] {
            assert_eq!(valid(name, "x"), expected, "{name}");
        }
        assert_eq!(valid(&"a".repeat(99), "x").len(), LONGEST);
    }

    #[test]
    fn equal_names_are_numbered() {
        let mut taken = BTreeSet::from(["images".to_owned()]);
        assert_eq!([free("a", &mut taken), free("a", &mut taken), free("a", &mut taken)], ["a", "a-2", "a-3"]);
        assert_eq!(free("images", &mut taken), "images-2");
        let long = "b".repeat(LONGEST);
        assert_eq!([free(&long, &mut taken).len(), free(&long, &mut taken).len()], [LONGEST, LONGEST]);
    }
}
