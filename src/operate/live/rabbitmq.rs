//! What the brokers of a cluster report: members, alarms, links and definitions.

use std::collections::BTreeMap;

use serde::Deserialize;

use crate::remote::quoted;
use crate::system::{Component, Id, System, Unit};

use super::queues::{self, Queue};
use super::{Live, ProblemKind, State, names};

/// One line of `probe-rabbitmq.erl`.
#[derive(Deserialize)]
#[serde(rename_all = "snake_case")]
enum Line {
    Release(String),
    Cluster {
        members: Vec<String>,
        sees: Vec<String>,
    },
    /// The resource and the node.
    Alarm(String, String),
    /// Why clients cannot connect.
    Refuses(String),
    Queue(Queue),
    /// A shovel or federation link, and whether it runs on this broker.
    Link(String, bool),
    Missing(String),
    /// A definition and its field.
    Differs(String, String),
    /// A queue or exchange and its type, which an import does not change.
    OtherType(String, String),
    Undeclared(String),
    /// The part of the probe that has no result.
    Failed(String),
}

pub(super) fn question(system: &System, unit: Id<Unit>) -> String {
    format!(
        "set -- rabbit@{} /etc/{}/definitions.json {}\n{}",
        quoted(names(system, unit).1),
        if system.is_packaged(unit) { "rabbitmq" } else { "hacc" },
        quoted(include_str!("../../../stdlib/operate/probe-rabbitmq.erl")),
        include_str!("../../../stdlib/operate/probe-rabbitmq.sh"),
    )
}

/// The name of the member with this Erlang node name.
pub(super) fn broker(node: &str) -> &str {
    node.strip_prefix("rabbit@").unwrap_or(node)
}

pub(super) fn read(system: &System, component: &Component, outputs: &BTreeMap<Id<Unit>, &str>, live: &mut Live) {
    let cluster = &component.name.value;
    let brokers: Vec<_> = component.units.iter().map(|unit| names(system, *unit).1).collect();
    let mut views = BTreeMap::new();
    let mut links: BTreeMap<String, bool> = BTreeMap::new();
    for (unit, output) in outputs {
        let name = names(system, *unit).1;
        // The tables of a broker outside the majority may be out of date.
        if live.state(name) != State::Healthy {
            continue;
        }
        let mut view = BTreeMap::new();
        let mut failed = Vec::new();
        // Erlang can print warnings between the lines.
        let mut lines = output.lines().filter(|line| line.starts_with("{\"")).peekable();
        failed.extend(lines.peek().is_none().then(|| "state".to_owned()));
        for line in lines {
            let mut report = |kind, message| live.report(kind, cluster, Vec::new(), message);
            match serde_json::from_str(line).unwrap_or_else(|_| Line::Failed("state".to_owned())) {
                Line::Missing(title) => report(ProblemKind::MissingDefinition, format!("{title} is missing")),
                Line::Differs(title, field) => {
                    report(ProblemKind::MissingDefinition, format!("{title} differs from the topology: {field}"));
                }
                Line::OtherType(title, kind) => {
                    report(ProblemKind::Undeclared, format!("{title} has the type {kind}, not that of the topology"));
                }
                Line::Undeclared(title) => report(ProblemKind::Undeclared, format!("{title} is not in the topology")),
                Line::Release(release) => {
                    live.members.entry(name.to_owned()).and_modify(|member| member.release = Some(release));
                }
                Line::Cluster { members, sees } => read_membership(name, &brokers, &members, &sees, live),
                Line::Alarm(resource, node) => {
                    let message = format!("publishers are blocked: `{}` has a {resource} alarm", broker(&node));
                    live.report(ProblemKind::Alarm, cluster, vec![broker(&node).to_owned()], message);
                }
                Line::Refuses(why) => {
                    live.report_member(ProblemKind::Unavailable, name, format!("`{name}` refuses clients: {why}"));
                }
                Line::Queue(queue) => {
                    view.insert(queue.title.clone(), queue);
                }
                Line::Link(title, runs) => *links.entry(title).or_default() |= runs,
                Line::Failed(part) => failed.push(part),
            }
        }
        for part in &failed {
            live.report_member(ProblemKind::Unknown, name, format!("cannot read the {part} of `{name}`"));
        }
        if !failed.iter().any(|part| matches!(part.as_str(), "state" | "queues" | "links")) {
            views.insert(name, view);
        }
    }
    let is_silent =
        |name: &&str| matches!(live.state(name), State::Healthy | State::Unknown) && !views.contains_key(name);
    let silent: Vec<_> = brokers.iter().copied().filter(is_silent).collect();
    for (title, _) in links.iter().filter(|(_, runs)| !**runs) {
        let (kind, what) = if silent.is_empty() {
            (ProblemKind::ServerDown, "does not run")
        } else {
            (ProblemKind::Unknown, "runs on none of the brokers that answered")
        };
        live.report(kind, cluster, Vec::new(), format!("{title} {what}"));
    }
    queues::read(cluster, &views, &silent, live);
}

/// Compares the view of the broker `name` with the declared `brokers`.
fn read_membership(name: &str, brokers: &[&str], members: &[String], sees: &[String], live: &mut Live) {
    for stray in members.iter().filter(|node| !brokers.contains(&broker(node))) {
        live.report_member(ProblemKind::Undeclared, name, format!("cluster member `{stray}` is not in the topology"));
    }
    for other in brokers {
        let lacks_it = |nodes: &[String]| nodes.iter().all(|node| broker(node) != *other);
        let message = match live.state(other) {
            State::Healthy | State::Unhealthy if lacks_it(members) => format!("is not in the cluster of `{name}`"),
            State::Healthy | State::Unknown if lacks_it(sees) => format!("is not connected to `{name}`"),
            _ => continue,
        };
        live.report_member(ProblemKind::Partition, other, format!("`{other}` {message}"));
    }
}
