//! The runbooks of services.

use minijinja::value::{Serde, Value};
use serde::Serialize;

use crate::commands::{Action, Platform};
use crate::diagnostic::Diagnostic;
use crate::emit::{Emitter, templates};
use crate::system::{Component, Id, OperationKind, Unit};

/// The variable `database` of README.txt.
#[derive(Serialize)]
pub(super) struct Database {
    engine: String,
    /// Those on this host.
    members: Vec<Member>,
    /// The lines of its runbook.
    runbook: Vec<String>,
}

#[derive(Clone, Serialize)]
struct Member {
    container: String,
    service: String,
    /// Its first one; empty if it has none.
    volume: String,
}

/// The variables of a runbook.
#[derive(Serialize)]
struct Runbook<'a> {
    name: &'a str,
    /// Those on this host.
    nodes: Vec<Node>,
    /// Starts all stopped containers of the host.
    start_all: String,
    /// Prints the last lines of the nodes' logs.
    logs: String,
}

/// A node in a runbook, with its commands.
#[derive(Serialize)]
struct Node {
    name: String,
    /// Runs the words after it in the container.
    exec: String,
    stop: String,
    start: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    switchover: Option<String>,
    /// They replace it with a node with empty volumes.
    rebuild: Vec<String>,
}

/// All commands of a runbook, for the folder of the host. Each member has its volumes beside it.
fn commands<'a>(topology: &str, name: &'a str, members: &[(Member, Vec<String>)], has_switchover: bool) -> Runbook<'a> {
    let platform = Platform::Docker { old: topology, new: topology, hides_secrets: false };
    let command = |action| platform.command(&action).unwrap_or_default();
    let node = |(Member { container, service, .. }, volumes): &(Member, Vec<String>)| {
        let mut rebuild = vec![format!("docker compose rm --stop --force {service}")];
        rebuild.extend(volumes.iter().map(|volume| format!("docker volume rm {volume}")));
        let command = |action| platform.command(&action).unwrap_or_default();
        rebuild.push(command(Action::Start { services: vec![service], build: false, recreate: false, upgrade: false }));
        Node {
            name: service.clone(),
            exec: format!("docker exec {container}"),
            stop: command(Action::Pause(vec![service])),
            start: command(Action::Resume(vec![service])),
            switchover: has_switchover.then(|| command(Action::Switchover { service, script: "" })),
            rebuild,
        }
    };
    let services: Vec<&str> = members.iter().map(|(member, _)| member.service.as_str()).collect();
    Runbook {
        name,
        nodes: members.iter().map(node).collect(),
        start_all: command(Action::Create { services: Vec::new(), with_dependencies: true }).trim_end().to_owned(),
        logs: format!("docker compose logs --tail 200 {}", services.join(" ")),
    }
}

impl Emitter<'_> {
    /// `None`: the component declares no runbook.
    pub(super) fn runbook(
        &self,
        component: Id<Component>,
        here: &[Id<Unit>],
        problems: &mut Vec<Diagnostic>,
    ) -> Option<Database> {
        let system = self.system;
        let (operations, own) = (system.operations.get(&component)?, self.own_of(component)?);
        let file = operations.files.get(&OperationKind::Runbook)?;
        let member = |unit: &Id<Unit>| {
            let service = system.units[*unit].name.value.clone();
            let keys = own.volumes.iter().map(|(name, _)| system.volume_key(&service, &name.value));
            let volumes: Vec<String> = keys.map(|key| format!("{}-{key}", system.name.value)).collect();
            let volume = volumes.first().cloned().unwrap_or_default();
            (Member { container: self.container(*unit), service, volume }, volumes)
        };
        let members: Vec<_> = here.iter().map(member).collect();
        let has_switchover = operations.files.contains_key(&OperationKind::Switchover);
        let variables =
            commands(&system.name.value, &system.components[component].name.value, &members, has_switchover);
        let filled =
            file.text.as_deref().map(|text| templates::fill(&file.path, text, &Value::from(Serde(&variables))));
        let text = filled.and_then(|filled| filled.map_err(|problem| problems.push(*problem)).ok()).unwrap_or_default();
        Some(Database {
            engine: operations.engine.clone().unwrap_or_default(),
            members: members.into_iter().map(|(member, _)| member).collect(),
            runbook: text.trim_end().lines().map(|line| line.replace('\t', "    ")).collect(),
        })
    }
}
