//! Which services replace others, and what happens to their data.

use std::collections::{BTreeMap, BTreeSet};

use crate::diff::renames;
use crate::plan::rule;
use crate::system::{Component, Id, System, Unit};

use super::packages::data_folder;
use super::services::Services;
use super::stack::Hold;
use super::{Cause, Class, Side};

/// A service and its host.
type At<'a> = (&'a str, &'a str);

/// Fills in which services start with an empty disk, and which have to be removed before others start.
pub(super) fn places<'a>(old: &'a Side, new: &'a Side, services: &mut Services<'a>) {
    let renamed: BTreeMap<&str, &str> =
        renames(&old.checked.system, &new.checked.system).into_iter().map(|(old, new)| (new, old)).collect();
    data(old, new, &renamed, services);
    let (was, is) = (&old.checked.system, &new.checked.system);

    // Addresses and ports of removed services.
    let mut held: BTreeMap<(&str, Hold<'_>), At<'_>> = BTreeMap::new();
    // The service that registers each instance.
    let mut registers: BTreeMap<At<'_>, At<'_>> = BTreeMap::new();
    let (mut come, mut gone) = (Vec::new(), BTreeSet::new());
    for (at, service) in &mut services.all {
        if service.class != Class::Stop {
            come.extend((service.class >= Class::Start).then_some(*at));
            continue;
        }
        gone.insert(*at);
        registers.extend(service.registers.map(|of| ((at.0, of), *at)));
        let before = services.stacks[0].get(at.0).and_then(|stack| stack.services.get(at.1));
        held.extend(before.into_iter().flat_map(|of| &of.holds).map(|hold| ((at.0, *hold), *at)));
        if let Some(unit) = service.unit.filter(|unit| place(is, *unit) != at.0) {
            service.because = [Cause::plain("service", format!("it is on {} now", place(is, unit)))].into();
        }
    }
    // The old places of services that only move: no other service replaces these.
    let moving = |at: &At<'_>| {
        let service =
            services.all.get(at).filter(|service| matches!(service.class, Class::Rejoin | Class::DataLost))?;
        service.was.map(|unit| (place(was, unit), was.units[unit].name.value.as_str()))
    };
    let left: BTreeSet<At<'_>> = come.iter().filter_map(moving).collect();
    for at in come {
        let (host, name) = at;
        let Some(service) = services.all.get(&at) else { continue };
        let mut instead = BTreeSet::new();
        let now = services.stacks[1].get(host).and_then(|stack| stack.services.get(name));
        for hold in now.into_iter().flat_map(|of| &of.holds) {
            instead.extend(held.get(&(host, *hold)).copied().filter(|at| !left.contains(at)));
        }
        // Under its old name. Data, and the name of an Erlang node, can be in one place only.
        let keeps = matches!(service.class, Class::Rejoin | Class::DataLost);
        let before = if keeps { service.was.map_or(host, |unit| place(was, unit)) } else { host };
        let former = if let Some(of) = service.registers.and_then(|of| renamed.get(of)) {
            registers.get(&(host, *of)).copied()
        } else {
            let same = service.was.filter(|_| keeps).map(|unit| was.units[unit].name.value.as_str());
            renamed.get(name).copied().or(same).map(|name| (before, name))
        };
        instead.extend(former);
        instead.retain(|at| gone.remove(at));
        for old in &instead {
            if let Some(service) = services.all.get_mut(old).filter(|_| old.0 == host) {
                service.because = [Cause::plain("service", format!("`{name}` replaces it"))].into();
            }
        }
        if let Some(service) = services.all.get_mut(&at) {
            let before: Vec<String> = instead.iter().map(|(_, name)| format!("`{name}`")).collect();
            if service.class == Class::Start && !before.is_empty() {
                let why = format!("it replaces {}", before.join(", "));
                service.because = [Cause::plain("service", why)].into();
            }
            service.instead = instead.into_iter().collect();
        }
    }
}

fn place(system: &System, unit: Id<Unit>) -> &str {
    system.hosts[system.units[unit].host].name.value.as_str()
}

/// What happens to volumes: their names consist of those of topology and unit, and they are on one host.
fn data<'a>(old: &'a Side, new: &'a Side, renamed: &BTreeMap<&str, &str>, services: &mut Services<'a>) {
    let (was, is) = (&old.checked.system, &new.checked.system);
    let same_name = was.name.value == is.name.value;
    let before: BTreeMap<&str, Id<Unit>> = was.units.iter().map(|(id, unit)| (unit.name.value.as_str(), id)).collect();
    // The first volume that the user adds, and whether the members of a service copy their data from each other.
    let own: BTreeMap<Id<Component>, (&str, bool)> = (is.applications.values())
        .filter_map(|claim| {
            let (name, _) = claim.own.volumes.first()?;
            Some((claim.application, (name.value.as_str(), claim.own.needs.is_some_and(|needs| needs.value > 1))))
        })
        .collect();
    for (id, component) in is.components.iter() {
        let (kept, copies) = match own.get(&id) {
            _ if component.program.is_store() => ("data", true),
            Some(own) => *own,
            None => continue,
        };
        let name = |unit: Id<Unit>| is.units[unit].name.value.as_str();
        let former = |unit| before.get(name(unit)).or_else(|| before.get(renamed.get(name(unit))?)).copied();
        // A package has its data in one folder, whatever the name of the topology.
        let stays = |unit| {
            let is_there = |old: &Id<Unit>| place(was, *old) == place(is, unit) && (same_name || was.is_packaged(*old));
            before.get(name(unit)).is_some_and(is_there)
        };
        let anybody = component.units.iter().any(|unit| stays(*unit));
        for unit in component.units.iter().copied().filter(|unit| !stays(*unit)) {
            let Some(former) = former(unit) else { continue };
            let volume = format!("{}-{}-{kept}", was.name.value, was.units[former].name.value);
            let kept =
                data_folder(was, &was.units[former]).map_or_else(|| format!("the volume {volume}"), str::to_owned);
            let left = format!("its data remain in {kept} on {}", place(was, former));
            let what = if was.is_packaged(former) { "data" } else { "volume" };
            let class = if anybody && copies { Class::Rejoin } else { Class::DataLost };
            if services.all.contains_key(&(place(is, unit), name(unit))) {
                let service = services.note(
                    place(is, unit),
                    name(unit),
                    class,
                    Cause { why: left, ..Cause::of(what, rule("docker/volume")) },
                );
                service.was = Some(former);
            }
        }
    }
}
