use rustc_hash::FxHashMap;

use crate::lint::proxies::{containers, processes, program};
use crate::lint::{Category, Check, Context, Extent, Fix, Level, Proof, Rule, Sink};
use crate::system::{Component, ContainerClaim, Form, Id, Program, Unit};

/// A worker of nginx can have only as many connections as open files. With fewer files, nginx writes a warning and
/// continues (seen with 1.18 to 1.30: "`worker_connections` exceed open file resource limit").
pub const RULE: Rule = Rule {
    name: "worker-connections-exceed-files",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/worker-connections-exceed-files.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    if system.form == Form::Files {
        return in_files(context, sink);
    }
    let containers: FxHashMap<Id<Component>, &ContainerClaim> =
        containers(context).map(|claim| (system.units[claim.unit].component, claim)).collect();
    for process in processes(context).filter(|process| program(system, process.unit) == Program::Nginx) {
        let Some(container) = containers.get(&system.units[process.unit].component) else { continue };
        let (Some(connections), Some(files)) = (process.connections.known(), container.open_files.known()) else {
            continue;
        };
        if connections <= files || *files < 1 || !process.connections.is_written() {
            continue;
        }
        let at = process.connections.span();
        let half = (files / 2).max(1);
        sink.finding(format!("each nginx worker is allowed {connections} connections, but only {files} open files"))
            .label(at, "each connection is an open file")
            .label(container.open_files.span(), format!("{files} files for each worker"))
            .note(
                "under load, new clients hang: nginx cannot accept them (Too many open files), although it has not \
                 reached its own limit",
            )
            .help("leave connections= out (half of open-files=), or raise open-files= with it")
            .fix(Some(Fix {
                title: format!("set connections to {half}"),
                safe: true,
                edits: vec![(at, half.to_string())],
            }))
            .emit();
    }
}

/// In files, `worker_rlimit_nofile` counts, or else the limit of the container.
fn in_files(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let processes = context.process_by_unit();
    let containers: FxHashMap<Id<Unit>, &ContainerClaim> =
        system.containers.values().map(|claim| (claim.unit, claim)).collect();
    for claim in system.nginxes.values() {
        let of_container = containers.get(&claim.unit).map(|container| &container.open_files);
        let files = claim.open_files.stated().or(of_container).filter(|files| files.is_written());
        let connections = processes.get(&claim.unit).map(|process| &process.connections);
        let (Some(connections), Some(files)) = (connections.filter(|fact| fact.is_written()), files) else { continue };
        let (Some(most), Some(limit)) = (connections.known(), files.known()) else { continue };
        if most <= limit || *limit < 1 {
            continue;
        }
        sink.finding(format!("each nginx worker is allowed {most} connections, but only {limit} open files"))
            .label(connections.span(), "each connection is an open file")
            .label(files.span(), format!("{limit} files for each worker"))
            .note(
                "under load, new clients hang: nginx cannot accept them (Too many open files), although it has not \
                 reached its own limit",
            )
            .help_in_files(if claim.open_files.is_written() {
                format!("write `worker_rlimit_nofile {};`: a session has two connections", most.saturating_mul(2))
            } else {
                format!("raise `nofile` in `ulimits` to {}: a session has two connections", most.saturating_mul(2))
            })
            .emit();
    }
}
