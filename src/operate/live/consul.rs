//! The leader of Consul, and its view of the other servers.

use std::collections::BTreeMap;

use crate::system::{Component, Id, System, Unit};

use super::{Live, ProblemKind, State, names};

fn http_port(system: &System, unit: Id<Unit>) -> Option<i64> {
    let mut listens = system.units[unit].listens.iter().map(|listen| &system.listens[*listen]);
    listens.find(|listen| listen.name == "http")?.port.known().copied()
}

pub(super) fn question(system: &System, unit: Id<Unit>) -> Option<String> {
    let port = http_port(system, unit)?;
    Some(format!("set -- {port}\n{}", include_str!("../../../stdlib/operate/probe-consul.sh")))
}

pub(super) fn read(system: &System, component: &Component, outputs: &BTreeMap<Id<Unit>, &str>, live: &mut Live) {
    let cluster = &component.name.value;
    let servers: Vec<_> = component.units.iter().map(|unit| names(system, *unit).1).collect();
    let mut leaders = Vec::new();
    for (unit, line) in outputs.iter().flat_map(|(unit, output)| output.lines().map(move |line| (*unit, line))) {
        let name = names(system, unit).1;
        match line.split(' ').collect::<Vec<_>>()[..] {
            ["self", release, role] => {
                let Some(member) = live.members.get_mut(name) else { continue };
                (member.release, member.role) = (Some(release.to_owned()), Some(role.to_lowercase()));
                member.is_primary = role == "Leader";
                leaders.extend(member.is_primary.then(|| name.to_owned()));
            }
            ["reserved"] if live.state(name) == State::Healthy => {
                live.reserved_names.extend(http_port(system, unit).map(|port| (name.to_owned(), port)));
                let message = format!("`{name}` cannot register: the catalog has its name with an old node ID");
                live.report_member(ProblemKind::Undeclared, name, message);
            }
            ["tolerance", "0"] if servers.len() > 2 => {
                let needed = servers.iter().copied().filter(|server| live.state(server) == State::Healthy);
                let needed = needed.map(str::to_owned).collect();
                let message = "Consul loses its majority if another server fails".to_owned();
                live.report(ProblemKind::Replicas, cluster, needed, message);
            }
            ["server", server, _] if !servers.contains(&server) => {
                let message = format!("server `{server}` is not in the topology");
                live.report(ProblemKind::Undeclared, cluster, Vec::new(), message);
            }
            ["server", server, "false"] if live.state(server) == State::Healthy => {
                let message = format!("the leader does not count `{server}` as a healthy voter");
                live.report_member(ProblemKind::Partition, server, message);
            }
            _ => {}
        }
    }
    // A server passes its health check only if it has a leader.
    let may_have_one = servers.iter().any(|server| matches!(live.state(server), State::Healthy | State::Unknown));
    if leaders.len() > 1 {
        let message = format!("Consul has several leaders: `{}`", leaders.join("`, `"));
        live.report(ProblemKind::Primary, cluster, leaders, message);
    } else if leaders.is_empty() && !may_have_one {
        live.report(ProblemKind::Primary, cluster, leaders, "Consul has no leader".to_owned());
    }
}
