use std::collections::{BTreeMap, BTreeSet};

use crate::derive::{Derived, Way};
use crate::system::{Fact, ForwardClaim, Id, System, Unit};

use super::rows::{Key, port};
use super::{Arrow, Card, Kind, Line, Tone, capped};

/// How many names or ports a label shows; the rest are counted.
const NAMED: usize = 3;

/// The connections of one port of a component, or those that its members make themselves: one line of a label.
#[derive(Default)]
struct Step {
    from: BTreeSet<Id<Unit>>,
    to: BTreeSet<Id<Unit>>,
    ports: BTreeSet<i64>,
}

/// One arrow for each pair of rows, and a second one for what is unreachable. Members of one cluster get none.
pub(super) fn arrows(system: &System, derived: &Derived, index: &BTreeMap<Key, usize>) -> Vec<Arrow> {
    let row = |key: Key| index.get(&key).copied();
    let row_of = |unit: Id<Unit>| row(Key::Component(system.units[unit].component));
    let mut steps: BTreeMap<(usize, usize, Kind), BTreeMap<Option<String>, Step>> = BTreeMap::new();
    let mut add = |forward: &ForwardClaim, to: Option<usize>, kind: Kind, unit: Option<Id<Unit>>, number: i64| {
        if let Some((from, to)) = row_of(forward.unit).zip(to).filter(|(from, to)| from != to) {
            let listen = forward.listen.map(|listen| port(&system.listens[listen]));
            let step = steps.entry((from, to, kind)).or_default().entry(listen).or_default();
            step.from.insert(forward.unit);
            step.to.extend(unit);
            step.ports.insert(number);
        }
    };
    for route in &derived.routes {
        let forward = &system.forwards[route.forward];
        let Some(target) = forward.targets.get(route.target) else { continue };
        let unit = system.listens[target.listen].unit;
        let vip = target.vip.and_then(|(ip, segment)| row(Key::Vip(ip, segment)));
        let (vip, kind, number) = match route.way {
            Way::Direct { port, .. } | Way::Routed { port, .. } | Way::Near { port } => (vip, Kind::Forward, port),
            // A published port leads to one member, not to the VIP.
            Way::Published { port, .. } => (None, Kind::Forward, port),
            Way::None { port, .. } => (vip, Kind::NoWay, port),
        };
        add(forward, vip.or_else(|| row_of(unit)), kind, vip.is_none().then_some(unit), number);
    }
    for forward in system.forwards.values() {
        let outside = row(Key::elsewhere(&forward.elsewhere));
        for server in &forward.elsewhere {
            let unit = server.declared.map(|listen| system.listens[listen].unit);
            add(forward, unit.map_or(outside, row_of), Kind::Forward, unit, i64::from(server.address.value.port()));
        }
    }
    for claim in system.vrrps.values() {
        for ip in claim.vips.iter().filter_map(Fact::known) {
            if let Some((from, to)) = row(Key::Vip(*ip, claim.segment)).zip(row_of(claim.unit)) {
                steps.entry((from, to, Kind::Held)).or_default();
            }
        }
    }
    let arrows = steps.into_iter().map(|((from, to, kind), steps)| {
        let lines = steps.iter().map(|(listen, step)| Line::new(Tone::Quiet, line(system, listen.as_deref(), step)));
        let mut label: Card = capped(lines.collect());
        match kind {
            Kind::Forward => {}
            Kind::NoWay => label.push(Line::new(Tone::Alarm, "unreachable")),
            Kind::Held => label.push(Line::new(Tone::Quiet, "held by")),
        }
        Arrow { from, to, kind, label }
    });
    arrows.collect()
}

/// "amqp :5600 → :5672" for a port that forwards, "to :5672" for a client.
fn line(system: &System, listen: Option<&str>, step: &Step) -> String {
    let mut words: Vec<String> = part(system, &step.from).into_iter().collect();
    words.push(listen.map_or_else(|| "to".to_owned(), |listen| format!("{listen} →")));
    words.extend(part(system, &step.to));
    words.push(listed(step.ports.iter().map(|port| format!(":{port}"))));
    words.join(" ")
}

/// The names of these members, unless they are their whole component.
fn part(system: &System, units: &BTreeSet<Id<Unit>>) -> Option<String> {
    let all = &system.components[system.units[*units.first()?].component].units;
    (units.len() < all.len()).then(|| listed(units.iter().map(|unit| system.units[*unit].name.value.clone())))
}

fn listed(words: impl ExactSizeIterator<Item = String>) -> String {
    let more = words.len().saturating_sub(NAMED);
    let named = words.take(NAMED).collect::<Vec<_>>().join(", ");
    if more == 0 { named } else { format!("{named} and {more} more") }
}
