//! The script that probes one host.

use crate::remote::{Machine, quoted};
use crate::system::System;

use super::entries::Entry;
use super::members::Service;
use super::paths::{self, Path};
use super::{Scope, certificates, names};

const FUNCTIONS: &str = include_str!("../../../stdlib/operate/probe.sh");
const DRIFT: &str = include_str!("../../../stdlib/operate/probe-drift.sh");
pub(super) const NETWORK: &str = include_str!("../../../stdlib/operate/probe-network.sh");

/// A script that runs jobs at once, with further `functions`. It also lists the addresses of the host.
pub(in crate::operate) fn parallel(functions: &str, jobs: &[String]) -> String {
    let jobs: String = jobs.iter().flat_map(|job| [job.as_str(), " &\n"]).collect();
    format!("{FUNCTIONS}{NETWORK}{functions}\n{{\n{jobs}answer - addresses limited 5 ip -o addr show\nwait\n}} | cat\n")
}

/// `None` if the host has nothing in the scope.
pub(super) fn of(
    machine: &Machine,
    system: &System,
    services: &[Service],
    entries: &[Entry],
    paths: &[Path<'_>],
    scope: Scope<'_>,
) -> Option<String> {
    let is_here = |unit| names(system, unit).0 == machine.name;
    let services: Vec<_> = services.iter().filter(|service| is_here(service.unit)).collect();
    if services.is_empty() && scope != Scope::All {
        return None;
    }
    let mut jobs = Vec::from_iter(paths::job(system, paths, &machine.name));
    if !machine.packages {
        let prefix = quoted(&format!("{}-", system.name.value));
        let all: Vec<_> = services.iter().map(|service| format!("{prefix}{}", quoted(&service.name))).collect();
        let compares = scope == Scope::All && !all.is_empty();
        let job = if compares { "'answer - inspected inspected'" } else { "true" };
        jobs.push(format!("containers {prefix} {job} {}", all.join(" ")));
        if compares {
            jobs.extend(["answer - composed composed", "answer - folder spellings"].map(str::to_owned));
        }
    }
    let mut questions = Vec::new();
    for service in services {
        let (name, unit) = (quoted(&service.name), service.unit);
        questions.extend(service.question.iter().map(|text| format!("{name}) printf %s {} ;;\n", quoted(text))));
        if machine.packages {
            let package = &system.program(unit).info().package;
            let second = if system.vrrps.values().any(|claim| claim.unit == unit) { "keepalived" } else { "" };
            jobs.push(format!("package {name} {} {} {second}", package.service, package.health));
            if scope == Scope::All {
                jobs.push(format!("answer {name} drift package_drift {name} {} {second}", package.service));
            }
        }
        if scope == Scope::All {
            let prefix = certificates::prefix(system, unit);
            jobs.extend(prefix.map(|prefix| format!("answer {name} certificates certificates {prefix}")));
        }
    }
    jobs.extend(entries.iter().filter(|entry| is_here(entry.unit)).map(|entry| entry.job(system)));
    let topology = quoted(&system.name.value);
    Some(parallel(
        &format!("{DRIFT}topology={topology}\nquestion() {{ case $1 in\n{}esac; }}", questions.concat()),
        &jobs,
    ))
}
