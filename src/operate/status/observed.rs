//! Gives the live state to [`prove`](crate::prove).

use std::collections::{BTreeMap, BTreeSet};

use crate::check::Checked;
use crate::operate::live::{Live, ProblemKind, State};
use crate::prove::{Fault, Forecast, Observed, Thing, Verdict, forecast};
use crate::system::{System, register_name};

/// Whether these hosts may stop together now. `live` has to be of the whole cluster.
pub fn without(running: &Checked, live: &Live, hosts: &[&str]) -> Forecast {
    let find = |name: &&str| running.system.hosts.iter().find(|(_, host)| host.name.value == *name);
    let set: Option<BTreeSet<Thing>> = hosts.iter().map(|name| Some(Thing::Host(find(name)?.0))).collect();
    forecasts(running, live, set.as_slice())
        .pop()
        .unwrap_or_else(|| Forecast::new(Verdict::Unknown, "the running cluster has no such host".to_owned()))
}

/// One answer for each set.
pub(super) fn forecasts(running: &Checked, live: &Live, sets: &[BTreeSet<Thing>]) -> Vec<Forecast> {
    forecast(&running.system, &running.derived, &running.findings.defects(), &observed(&running.system, live), sets)
}

/// The state of a service; unknown unless its host has reported it.
pub(super) fn state(live: &Live, name: &str) -> State {
    let member = live.members.get(name).filter(|member| !live.unreachable.contains_key(&member.host));
    member.map_or(State::Unknown, |member| member.state)
}

fn observed(system: &System, live: &Live) -> Observed {
    let mut seen = Observed::default();
    let is_healthy = |name: &str| state(live, name) == State::Healthy;
    let primaries = live.members.iter().filter(|(name, member)| member.is_primary && is_healthy(name));
    let with_primary: BTreeSet<&str> = primaries.map(|(_, member)| member.component.as_str()).collect();
    let registered: BTreeSet<_> = system.registers.values().map(|claim| claim.unit).collect();
    let units: BTreeMap<&str, _> = system.units.iter().map(|(id, unit)| (unit.name.value.as_str(), id)).collect();
    for (&name, &id) in &units {
        match state(live, name) {
            State::Healthy if !registered.contains(&id) || is_healthy(&register_name(name)) => {}
            // Without its `register` container, an instance may get no requests.
            State::Healthy | State::Unknown => seen.unknown.extend([id]),
            State::Paused | State::Unhealthy => seen.down.extend([(id, Fault::Hangs)]),
            State::Absent | State::Stopped | State::Starting => seen.down.extend([(id, Fault::Stops)]),
        }
        seen.indispensable.extend(live.indispensable.contains(name).then_some(id));
        let Some(member) = live.members.get(name) else { continue };
        seen.vips.extend(member.vips.iter().map(|ip| (id, *ip)));
        if !member.is_primary && is_healthy(name) && with_primary.contains(member.component.as_str()) {
            seen.replicas.insert(id);
        }
    }
    for problem in &live.problems {
        let own = system.components.iter().find(|(_, of)| of.name.value == problem.component).map(|(id, _)| id);
        let members = || problem.members.iter().filter_map(|name| units.get(name.as_str()).copied());
        for (id, _) in system.components.iter().filter(|(id, _)| own.is_none_or(|own| own == *id)) {
            let fault = match problem.kind {
                ProblemKind::Replicas => {
                    seen.critical.entry(id).or_default().extend(members());
                    continue;
                }
                ProblemKind::Certificate | ProblemKind::MissingDefinition | ProblemKind::Undeclared => continue,
                ProblemKind::ServerDown => "does not reach all its servers",
                ProblemKind::Unavailable => "does not serve all clients now",
                ProblemKind::Vip => "has a VIP with no holder, or several",
                ProblemKind::Primary => "has no primary, or several",
                ProblemKind::Partition => "is partitioned",
                ProblemKind::Alarm => "blocks publishers now",
                ProblemKind::Unknown => "did not answer every probe",
            };
            seen.faults.entry(id).or_insert(fault);
        }
    }
    seen
}
