//! The script that probes one host.

use crate::remote::{Machine, quoted};
use crate::system::System;

use super::entries::Entry;
use super::members::Service;
use super::{Scope, certificates, names};

const FUNCTIONS: &str = include_str!("../../../stdlib/operate/probe.sh");

/// `None` if the host has nothing in the scope.
pub(super) fn of(
    machine: &Machine,
    system: &System,
    services: &[Service],
    entries: &[Entry],
    scope: Scope<'_>,
) -> Option<String> {
    let is_here = |unit| names(system, unit).0 == machine.name;
    let services: Vec<_> = services.iter().filter(|service| is_here(service.unit)).collect();
    if services.is_empty() && scope != Scope::All {
        return None;
    }
    let mut jobs = vec!["answer - addresses limited 5 ip -o addr show".to_owned()];
    if !machine.packages {
        let prefix = quoted(&format!("{}-", system.name.value));
        let all: Vec<_> = services.iter().map(|service| format!("{prefix}{}", quoted(&service.name))).collect();
        jobs.push(format!("containers {prefix} {}", all.join(" ")));
    }
    let mut questions = Vec::new();
    for service in services {
        let (name, unit) = (quoted(&service.name), service.unit);
        questions.extend(service.question.iter().map(|text| format!("{name}) printf %s {} ;;\n", quoted(text))));
        if machine.packages {
            let package = &system.program(unit).info().package;
            let second = if system.vrrps.values().any(|claim| claim.unit == unit) { "keepalived" } else { "" };
            jobs.push(format!("package {name} {} {} {second}", package.service, package.health));
        }
        if scope == Scope::All {
            let prefix = certificates::prefix(system, unit);
            jobs.extend(prefix.map(|prefix| format!("answer {name} certificates certificates {prefix}")));
        }
    }
    jobs.extend(entries.iter().filter(|entry| is_here(entry.unit)).map(|entry| entry.job(system)));
    let (questions, jobs) = (questions.concat(), jobs.join(" &\n"));
    Some(format!("{FUNCTIONS}\nquestion() {{ case $1 in\n{questions}esac; }}\n{{\n{jobs} &\nwait\n}} | cat\n"))
}
