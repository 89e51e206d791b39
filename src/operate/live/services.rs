//! Roles and problems of the services that have a `probe`.
//!
//! It runs in each container, where the passwords are. `docs/guides/own-database.md` describes its output.

use std::collections::BTreeMap;

use super::{Live, ProblemKind, Scope, State};
use crate::commands::READ_SECRETS;
use crate::remote::quoted;
use crate::system::{ApplicationClaim, Component, Id, OperationKind, System, Unit};

/// Reads the output of `df -Pk`. The programs notice a full disk only at their next write.
const DISK: &str = r#"awk 'NR == 2 {
    if ($4 < 1024) print "unavailable the disk of", $6, "is full\nadvice free space on its host, where Docker keeps its volumes"
    else if ($5 + 0 >= 80) print ($5 + 0 >= 90 ? "warning" : "note"), "the disk of", $6, "is", $5 + 0, "% full"
}'"#;

/// The probe of a unit, and the claim of its service.
fn probe<'a>(system: &'a System, unit: &Unit) -> Option<(&'a str, &'a ApplicationClaim)> {
    let script = system.operations.get(&unit.component)?.text(OperationKind::Probe)?;
    Some((script, system.applications.values().find(|claim| claim.application == unit.component)?))
}

/// The script for the container of a unit; `None`: it has no probe.
pub(super) fn question(system: &System, unit: Id<Unit>, scope: Scope<'_>) -> Option<String> {
    let (script, claim) = probe(system, &system.units[unit])?;
    let mut lines =
        vec![format!("{READ_SECRETS}export HACC_AS_CLIENT={}", if scope == Scope::All { "yes" } else { "" })];
    lines.extend(claim.own.volumes.iter().map(|(_, at)| format!("df -Pk {} | {DISK}", quoted(&at.value))));
    lines.push(script.to_owned());
    Some(lines.join("\n"))
}

/// The rest of each line that begins with this word.
fn values<'a>(answer: &'a str, word: &'a str) -> impl Iterator<Item = &'a str> {
    let lines = answer.lines().map(|line| line.split_once(' ').unwrap_or((line, "")));
    lines.filter(move |(first, _)| *first == word).map(|(_, rest)| rest.trim())
}

fn list(names: &[&str]) -> String {
    format!("`{}`", names.join("`, `"))
}

/// Adds the answers of a component's members, whose states are already in `live`.
pub(super) fn read(system: &System, component: &Component, answers: &BTreeMap<Id<Unit>, &str>, live: &mut Live) {
    let Some((_, claim)) = component.units.first().and_then(|unit| probe(system, &system.units[*unit])) else {
        return;
    };
    let members = component.units.iter().map(|unit| (&system.units[*unit], answers.get(unit).copied()));
    let mut reading = Reading { system, component: &component.name.value, members: members.collect(), live };
    reading.roles();
    let drift =
        if claim.own.hooks.configure.is_some() { ProblemKind::MissingDefinition } else { ProblemKind::Overridden };
    for (word, kind) in [
        ("unavailable", ProblemKind::Unavailable),
        ("no-failover", ProblemKind::Primary),
        ("warning", ProblemKind::Warning),
        ("drift", drift),
    ] {
        for (text, members) in reading.grouped(word) {
            reading.report(kind, &members, format!("{}: {text}", list(&members)));
        }
    }
    let uncompared = reading.grouped("uncompared");
    reading.live.has_uncompared |= !uncompared.is_empty();
    for (text, members) in reading.grouped("note").into_iter().chain(uncompared) {
        reading.live.notes.insert(format!("{}: {text}", list(&members)));
    }
    reading.agreement();
    if system.operations.get(&claim.application).is_some_and(|of| of.has_primary) {
        reading.replication(claim.own.needed());
        if let Some(unit) = claim.own.preferred {
            reading.preference(&system.units[unit.value].name.value);
        }
    } else if claim.own.failover.is_some_and(|of| of.value.writes_alone) {
        reading.single_copy();
    }
}

struct Reading<'a, 'l> {
    system: &'a System,
    component: &'a str,
    /// Each with its answer.
    members: Vec<(&'a Unit, Option<&'a str>)>,
    live: &'l mut Live,
}

impl<'a> Reading<'a, '_> {
    fn report(&mut self, kind: ProblemKind, members: &[&str], message: String) {
        self.live.report(kind, self.component, members.iter().map(|name| (*name).to_owned()).collect(), message);
    }

    /// The members that have printed each value of a word.
    fn grouped(&self, word: &'a str) -> BTreeMap<&'a str, Vec<&'a str>> {
        let mut groups: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for &(unit, answer) in &self.members {
            for value in values(answer.unwrap_or_default(), word) {
                groups.entry(value).or_default().push(unit.name.value.as_str());
            }
        }
        groups
    }

    fn roles(&mut self) {
        for (unit, answer) in self.members.clone() {
            let name = &unit.name.value;
            let Some((member, answer)) = self.live.members.get_mut(name).zip(answer) else { continue };
            let value = |word| values(answer, word).next().map(str::to_owned);
            member.release = value("release").or(member.release.take());
            member.role = value("role");
            member.is_primary = value("primary").is_some();
            self.live.advice.extend(value("advice").map(|advice| (name.clone(), advice)));
            if let Some(reason) = value("unhealthy") {
                // Most health checks of the pieces print no reason.
                member.detail.clone_from(&reason);
                self.mark_unhealthy(name, reason);
            } else if member.role.is_none() && member.state == State::Healthy {
                self.report(ProblemKind::Unknown, &[name], format!("`{name}` does not report its role"));
            }
        }
    }

    fn mark_unhealthy(&mut self, name: &str, reason: String) {
        let Some(member) = self.live.members.get_mut(name) else { return };
        if member.state == State::Healthy {
            (member.state, member.detail) = (State::Unhealthy, reason);
        }
    }

    fn agreement(&mut self) {
        let views = self.grouped("cluster");
        if views.len() > 1 {
            let texts: Vec<_> = views.iter().map(|(view, members)| format!("{view} ({})", list(members))).collect();
            let message = format!("the members of `{}` disagree: {}", self.component, texts.join("; "));
            self.report(ProblemKind::Partition, &views.into_values().flatten().collect::<Vec<_>>(), message);
        }
    }

    fn preference(&mut self, preferred: &str) {
        if let [primary] = self.grouped("primary").remove("").unwrap_or_default()[..]
            && primary != preferred
        {
            let component = self.component;
            self.live
                .notes
                .insert(format!("the primary of `{component}` is `{primary}`, not the preferred `{preferred}`"));
        }
    }

    /// Without a primary that lists its replicas, the states tell which nodes get the writes.
    fn single_copy(&mut self) {
        let names = self.members.iter().map(|(unit, _)| unit.name.value.as_str());
        let up: Vec<_> =
            names.filter(|name| matches!(self.live.state(name), State::Healthy | State::Unknown)).collect();
        if let [only] = up[..]
            && self.members.len() > 1
            && self.live.state(only) == State::Healthy
        {
            self.only_on(&up);
        }
    }

    fn only_on(&mut self, current: &[&str]) {
        let message = format!("the newest data of `{}` is only on {}", self.component, list(current));
        self.report(ProblemKind::Replicas, current, message);
    }

    fn replication(&mut self, needed: usize) {
        let component = self.component;
        let mut members = self.members.iter().filter_map(|(unit, _)| self.live.members.get(&unit.name.value));
        let is_partial = members.any(|of| of.role.is_none() && matches!(of.state, State::Unknown | State::Healthy));
        let primaries = self.grouped("primary").remove("").unwrap_or_default();
        match primaries[..] {
            [] if is_partial => {
                self.report(ProblemKind::Unknown, &[], format!("the primary of `{component}` is unknown"));
            }
            [] => self.report(ProblemKind::Primary, &[], format!("`{component}` has no primary")),
            [primary] => self.replicas(primary, needed),
            _ => {
                let message = format!("`{component}` has {} primaries: {}", primaries.len(), list(&primaries));
                self.report(ProblemKind::Primary, &primaries, message);
            }
        }
    }

    /// A replica can pass its health check long after it has lost its primary.
    fn replicas(&mut self, primary: &str, needed: usize) {
        let (listed, mut current) = (self.grouped("replica"), Vec::new());
        for (unit, answer) in self.members.clone() {
            let name = unit.name.value.as_str();
            let mut addresses = unit.addresses.iter().filter_map(|claim| self.system.addresses[*claim].ip.known());
            if name == primary || listed.contains_key(name) || addresses.any(|ip| listed.contains_key(&*ip.to_string()))
            {
                current.push(name);
            } else if answer.is_some() {
                self.mark_unhealthy(name, format!("it does not keep up with the primary `{primary}`"));
            }
        }
        if current.len() <= needed && current.len() < self.members.len() {
            self.only_on(&current);
        }
    }
}
