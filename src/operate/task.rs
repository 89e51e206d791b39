//! A step of [`crate::diff`] as the journal stores it, so that a later run can continue with it.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::live::State;
use super::member::Place;
use crate::diff::Side;
use crate::diff::impact::{Action, Container, Platform, Precondition, Proxy, Purpose, Request, Step};

/// What is done on one host.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Task {
    pub host: String,
    /// What it does, for people.
    pub what: String,
    pub kind: Kind,
    /// The services that it is about.
    pub services: BTreeSet<String>,
    pub commands: Vec<Command>,
    /// Services that have to be healthy afterwards.
    pub waits: BTreeSet<Place>,
    pub irreversible: bool,
}

/// The kinds of tasks that differ when one change replaces another.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Kind {
    /// A `before-change` hook.
    Prepare,
    /// One member reads its files again.
    Reload,
    /// One member restarts.
    Restart,
    /// Members join, leave, or stop together.
    #[default]
    Membership,
    /// Feature flags around an upgrade.
    Upgrade,
    /// Definitions and `after-change` hooks, which need the new files on all members.
    Complete,
    /// Work for a person.
    Manual,
}

/// A shell command for the folder of a host. It holds no secret.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Command {
    pub script: String,
    /// What it checks, if it changes nothing.
    pub check: Option<String>,
    /// It is left out unless this service meets the condition.
    pub only_if: Option<(String, Condition)>,
    /// Services that get their new files before it.
    pub files: Vec<String>,
    /// Services that it stops, if they run.
    pub stops: Vec<String>,
    /// Services that run after it.
    pub starts: Vec<String>,
    /// What has to be healthy before it.
    pub gates: Vec<Gate>,
}

/// A condition on the state of a service. An unknown state meets all.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Condition {
    Exists,
    Healthy,
    NotHealthy,
}

impl Condition {
    pub fn holds(self, state: State) -> bool {
        match self {
            Self::Exists => state != State::Absent,
            Self::Healthy => matches!(state, State::Healthy | State::Unknown),
            Self::NotHealthy => state != State::Healthy,
        }
    }
}

/// Nodes of one component may stop only while enough others are healthy.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Gate {
    pub stopping: BTreeSet<Place>,
    pub others: BTreeSet<Place>,
    /// How many of the others.
    pub needed: usize,
}

/// What [`Precondition::QuorumWithout`] checks.
pub const SPARE_REPLICA: &str = "every quorum queue has enough replicas on the other brokers";

impl Task {
    pub fn of(step: &Step<'_>, new: &Side) -> Self {
        let kind = match step.purposes.first() {
            _ if step.is_manual() => Kind::Manual,
            Some(Purpose::Prepare(_)) => Kind::Prepare,
            Some(Purpose::Reload(_)) => Kind::Reload,
            Some(Purpose::Restart { .. } | Purpose::Recreate { .. }) => Kind::Restart,
            Some(Purpose::EnableFlags { .. } | Purpose::EnableFlagsFor { .. }) => Kind::Upgrade,
            Some(Purpose::Complete(_) | Purpose::Import | Purpose::Delete { .. }) => Kind::Complete,
            _ => Kind::Membership,
        };
        let mut waits: BTreeSet<Place> = step.waits.iter().map(|wait| Place::new(wait.host, wait.service)).collect();
        if kind == Kind::Restart {
            // One without a health check has to run, at least.
            waits.extend(step.services.iter().map(|service| Place::new(step.host, service)));
        }
        let command = |(action, script)| Command::of(&step.platform, action, script);
        Self {
            host: step.host.to_owned(),
            what: step.description(new),
            kind,
            services: step.services.iter().map(|name| (*name).to_owned()).collect(),
            commands: step.script().into_iter().map(command).collect(),
            waits,
            irreversible: step.is_irreversible(),
        }
    }

    /// One command for one service.
    pub fn single(place: &Place, kind: Kind, what: String, command: Command) -> Self {
        let waits = command.starts.iter().map(|service| Place::new(&place.host, service)).collect();
        let (host, services) = (place.host.clone(), [place.service.clone()].into());
        Self { host, what, kind, services, commands: vec![command], waits, irreversible: false }
    }

    /// The services in one list of its commands.
    pub fn places(&self, list: fn(&Command) -> &[String]) -> impl Iterator<Item = Place> {
        self.commands.iter().flat_map(list).map(|service| Place::new(&self.host, service))
    }

    /// The services that it stops, starts or gives files.
    pub fn changed(&self) -> impl Iterator<Item = Place> {
        self.places(|of| &of.stops).chain(self.places(|of| &of.starts)).chain(self.places(|of| &of.files))
    }
}

impl Command {
    pub fn new(script: String) -> Self {
        Self { script, ..Self::default() }
    }

    /// A command after which a service has restarted.
    pub fn restarting(place: &Place, script: String) -> Self {
        Self { stops: vec![place.service.clone()], starts: vec![place.service.clone()], ..Self::new(script) }
    }

    fn of(platform: &Platform<'_>, action: &Action<'_>, script: String) -> Self {
        let owned = |names: &[&str]| -> Vec<String> { names.iter().map(|name| (*name).to_owned()).collect() };
        let name = |container: &Container<'_>| container.service().to_owned();
        let mut command = Self::new(verified(platform, action, script));
        match action {
            Action::Require(Precondition::MirrorsWithout(broker)) => {
                command.check = Some("every mirrored queue has a synchronised mirror".to_owned());
                command.only_if = Some((name(broker), Condition::Healthy));
            }
            Action::Require(Precondition::QuorumWithout(broker)) => {
                command.check = Some(SPARE_REPLICA.to_owned());
                command.only_if = Some((name(broker), Condition::Healthy));
            }
            Action::Require(Precondition::NoSoleCopies(broker)) => {
                command.check = Some("no message is only on this broker".to_owned());
                command.only_if = Some((name(broker), Condition::Exists));
            }
            Action::Require(Precondition::FeatureVersion(server)) => {
                (command.check, command.only_if) = (Some(String::new()), Some((name(server), Condition::Healthy)));
            }
            Action::Require(_) => command.check = Some(String::new()),
            Action::Stop(services) | Action::Pause(services) => command.stops = owned(services),
            Action::Resume(services) => command.starts = owned(services),
            Action::Build(services) => command.files = owned(services),
            Action::Start { services, .. } => {
                (command.files, command.stops, command.starts) = (owned(services), owned(services), owned(services));
            }
            Action::DisableRestart(service) => command.only_if = Some(((*service).to_owned(), Condition::Exists)),
            Action::Exec(member, Request::DropReplicas(_) | Request::DropStreams(_) | Request::Leave) => {
                (command.only_if, command.stops) = (Some((name(member), Condition::Healthy)), vec![name(member)]);
            }
            // The member only runs these for its cluster, perhaps before its own step.
            Action::Exec(_, Request::Forget(_) | Request::EnableFlags | Request::AddLostReplicas(_)) => {}
            Action::Exec(member @ Container::New(_), _) => command.files = vec![name(member)],
            _ => {}
        }
        command
    }
}

/// Makes a command succeed exactly if its goal is reached. What it removes may be gone, and a signal reports no result.
fn verified(platform: &Platform<'_>, action: &Action<'_>, script: String) -> String {
    let unless_listed = |list: &str, names: Vec<String>| {
        format!("{script} || {{ all=$({list}) && ! echo \"$all\" | grep -qxF -e {}; }}", names.join(" -e "))
    };
    match (platform, action) {
        (Platform::Docker { old, .. }, Action::Stop(names) | Action::Remove(names)) => {
            let all = if matches!(action, Action::Remove(_)) { " -a" } else { "" };
            let names = names.iter().map(|name| format!("{old}-{name}")).collect();
            unless_listed(&format!("docker ps{all} --format '{{{{.Names}}}}'"), names)
        }
        (Platform::Docker { old, .. }, Action::RemoveNetworks(names)) => unless_listed(
            "docker network ls --format '{{.Name}}'",
            names.iter().map(|name| format!("{old}-{name}")).collect(),
        ),
        (_, Action::Exec(member, Request::Forget(broker))) => {
            unless_listed(&platform.exec(*member, "rabbitmqctl cluster_status"), vec![format!("rabbit@{broker}")])
        }
        // A start script from a template of the user may log nothing.
        (Platform::Docker { new, .. }, Action::Exec(member, Request::Reload(Proxy::Balancer))) => format!(
            "since=$(date +%s.%N) && {script} && for _ in $(seq 300); do \
             case $(docker logs --since \"$since\" {new}-{0} 2>&1) in \
             *'not reloaded'*) echo 'it refuses its new files'; exit 1;; *': reloaded'*) exit;; esac; sleep 0.2; done \
             && echo 'its log does not confirm the reload' && ! grep -q reloaded {0}/start",
            member.service()
        ),
        _ => script,
    }
}
