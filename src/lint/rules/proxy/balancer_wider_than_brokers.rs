use rustc_hash::FxHashMap;

use crate::lint::members::place;
use crate::lint::proxies::{is_amqp, limit, next, program, proxies};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::{ContainerClaim, Id, Program, Target, Unit};

/// Each connection is an open file of a broker.
pub const RULE: Rule = Rule {
    name: "balancer-wider-than-brokers",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/balancer-wider-than-brokers.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let processes = context.process_by_unit();
    let containers: FxHashMap<Id<Unit>, &ContainerClaim> =
        system.containers.values().map(|claim| (claim.unit, claim)).collect();
    for proxy in proxies(context).filter(|proxy| program(system, proxy.unit) == Program::Haproxy) {
        let Some((_, listen)) = next(system, proxy).filter(|(_, listen)| is_amqp(listen)) else { continue };
        let Some((most, at)) = processes.get(&proxy.unit).and_then(|process| limit(process, proxy)) else { continue };
        let forward = &system.forwards[proxy.forward];
        // The limits of servers that run elsewhere are unknown.
        if !forward.elsewhere.is_empty() {
            continue;
        }
        // Without its own limit, a container has that of the engine.
        let known = |target: &Target| {
            containers.get(&system.listens[target.listen].unit).is_some_and(|claim| claim.open_files.known().is_some())
        };
        if !forward.targets.iter().all(known) {
            continue;
        }
        let targets = forward.targets.iter();
        let files = targets
            .filter_map(|target| containers.get(&system.listens[target.listen].unit)?.open_files.known().copied());
        let room = files.fold(0_i64, |sum, files| sum.saturating_add(files.max(0)));
        // With limits at the servers, HAProxy queues the rest.
        let limited = proxy.servers.iter().all(|server| server.maxconn.known().is_some());
        if most <= room || room == 0 || limited {
            continue;
        }
        let Some(broker) = containers.get(&listen.unit) else { continue };
        let name = &system.listens[proxy.listen].name;
        sink.finding(format!("`{name}` accepts {most} connections, but its brokers can have only {room} together"))
            .label(at, "client connections at the same time")
            .label(
                place(&broker.open_files, broker.span),
                format!("open files of each of {} brokers", proxy.servers.len()),
            )
            .note(
                "a broker without free files accepts no connection and cannot open its queues: it stops for all \
                 clients, not only for new ones",
            )
            .help("write a lower maxconn= at the balancer, or more open-files= at the brokers")
            .help_in_files("write a lower `maxconn` in HAProxy, or more files at `nofile` of the brokers")
            .emit();
    }
}
