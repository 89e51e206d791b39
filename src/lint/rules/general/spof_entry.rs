use std::collections::{BTreeMap, BTreeSet};

use rustc_hash::FxHashSet;

use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::{Component, Id, Program, Unit};

/// A single proxy, or a single Consul server, on which several nodes depend. Not reported for a topology with one host,
/// as with `spof-host`.
pub const RULE: Rule = Rule {
    name: "spof-entry",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/spof-entry.md"),
    check: Check::Claims(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    if system.hosts.len() < 2 || !context.is_complete() {
        return;
    }
    let component = |unit: Id<Unit>| system.units[unit].component;
    // single-member-vip reports balancers that have a VIP.
    let holders: FxHashSet<Id<Unit>> = system.vrrps.values().map(|claim| claim.unit).collect();
    // The proxies in front of each component, and the registry that others use.
    let mut before: BTreeMap<Id<Component>, BTreeSet<Id<Unit>>> = BTreeMap::new();
    for forward in system.forwards.values().filter(|forward| forward.listen.is_some()) {
        for to in forward.targets.iter().map(|target| component(system.listens[target.listen].unit)) {
            before.entry(to).or_default().insert(forward.unit);
        }
    }
    let mut alone: BTreeMap<Id<Component>, BTreeSet<Id<Component>>> = BTreeMap::new();
    for (behind, proxies) in &before {
        if let (Some(proxy), 1) = (proxies.first(), proxies.len())
            && system.components[*behind].units.len() > 1
            && !holders.contains(proxy)
        {
            alone.entry(component(*proxy)).or_default().insert(*behind);
        }
    }
    for claim in system.registers.values() {
        if let [_] = system.components[claim.registry].units.as_slice() {
            alone.entry(claim.registry).or_default().insert(component(claim.unit));
        }
    }
    for (entry, behind) in alone {
        let entry = &system.components[entry];
        let Some(unit) = entry.units.first().map(|unit| &system.units[*unit].name.value) else { continue };
        let consul = entry.program == Program::Consul;
        let (message, note, help) = if consul {
            (
                format!("`{}` is the only Consul server", entry.name.value),
                "if it or its host fails, no instance can register, and proxies keep the last instances that they know",
                "declare three servers, on hosts that do not fail together; or allow the finding here, with the reason",
            )
        } else {
            (
                format!("`{unit}` is the only way to several other nodes"),
                "if it or its host fails, clients cannot reach any node behind it",
                "add a second node on another host, or let clients connect to the VIP directly; or allow the finding \
                 here, with the reason",
            )
        };
        let labels = behind.into_iter().take(4).map(|id| {
            let behind = &system.components[id];
            let what =
                if consul { "registers there".to_owned() } else { format!("{} nodes behind it", behind.units.len()) };
            (behind.name.span, format!("`{}`: {what}", behind.name.value))
        });
        sink.finding(message).label(entry.name.span, "one node").labels(labels).note(note).help(help).emit();
    }
}
