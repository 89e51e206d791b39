//! Tasks for what is wrong in the running cluster, apart from any change. A first installation is one of them.

mod drift;

use std::collections::{BTreeMap, BTreeSet};

use percent_encoding::{NON_ALPHANUMERIC, percent_encode};

use super::live::{Live, ProblemKind, State};
use super::member::{Place, Runner, names};
use super::observe::{Health, Observer};
use super::task::{Command, Condition, Kind, SPARE_REPLICA, Task};
use crate::diff::impact::CHECK_IMPORT;
use crate::system::Program;

/// Starts those of `places` that do not run: one task for each host. They run at once, because members wait for each
/// other. `later` are the tasks that follow.
pub fn starts(places: &BTreeSet<Place>, later: &[Task], health: &Health, observer: &Observer) -> Vec<Task> {
    let replaced: BTreeSet<Place> = later.iter().flat_map(|task| task.places(|command| &command.stops)).collect();
    let mut hosts: BTreeMap<&str, Vec<_>> = BTreeMap::new();
    for (place, member) in places.iter().filter_map(|place| observer.members.get_key_value(place)) {
        let state = health.state(place);
        if matches!(state, State::Stopped | State::Paused) || state == State::Absent && !replaced.contains(place) {
            hosts.entry(&place.host).or_default().push((place, member));
        }
    }
    let mut tasks = Vec::new();
    for (host, mut down) in hosts {
        down.sort_by_key(|(_, member)| member.rank);
        let (mut commands, mut absent) = (Vec::new(), Vec::new());
        for (place, member) in &down {
            if health.state(place) == State::Absent {
                absent.push(place.service.clone());
            } else {
                // Its old files may be why it does not start.
                let tolerance = if replaced.contains(*place) { " || :" } else { "" };
                commands.push(Command::new(member.runner.start() + tolerance));
            }
        }
        if !absent.is_empty() {
            let up = match down[0].1.runner {
                Runner::Systemd(_) => "./install",
                Runner::Container(_) if later.is_empty() => "docker compose up -d --no-recreate",
                Runner::Container(_) => "docker compose up -d --no-recreate --no-deps",
            };
            let script = format!("{up} {}", absent.join(" "));
            commands.push(Command { files: absent.clone(), starts: absent, ..Command::new(script) });
        }
        let places = || down.iter().map(|(place, _)| *place);
        tasks.push(Task {
            host: host.to_owned(),
            what: format!("start {}", names(places())),
            services: places().map(|place| place.service.clone()).collect(),
            commands,
            waits: places().cloned().collect(),
            ..Task::default()
        });
    }
    tasks
}

/// Restarts unhealthy members whose component serves without them. In one that does not, they may only wait for others.
pub fn restarts(up: &BTreeSet<Place>, later: &[Task], health: &Health, observer: &Observer) -> Vec<Task> {
    let changed: BTreeSet<Place> = later.iter().flat_map(Task::changed).collect();
    let unhealthy = up.iter().filter(|place| health.state(place) == State::Unhealthy && !changed.contains(*place));
    let restart = |place: &Place| {
        // A database can be unhealthy for hours while it copies data, and a restart would begin the copy again.
        let member = observer.members.get(place).filter(|of| !(of.has_data && of.program.is_foreign()))?;
        // One failed check can come from a busy host.
        let only_if = Some((place.service.clone(), Condition::NotHealthy));
        let command = Command { only_if, ..Command::restarting(place, member.runner.restart()) };
        let task =
            Task::single(place, Kind::Restart, format!("restart {} if it is still unhealthy", place.service), command);
        // The change may be what it lacks, so only the end of the run waits for it.
        (observer.serves(place, up, health) || observer.peers(place, up).len() <= 1)
            .then(|| Task { waits: BTreeSet::new(), ..task })
    };
    unhealthy.filter_map(restart).collect()
}

/// Imports the definitions in each cluster of brokers that lacks some.
pub fn imports(live: &Live, staying: &BTreeSet<Place>, health: &Health, observer: &Observer) -> Vec<Task> {
    let missing = live.problems.iter().filter(|problem| problem.kind == ProblemKind::MissingDefinition);
    let import = |component: &String| {
        let mut brokers =
            observer.members.iter().filter(|(_, of)| of.component == *component && of.program == Program::Rabbitmq);
        let (place, broker) =
            brokers.find(|(place, _)| staying.contains(*place) && health.state(place) == State::Healthy)?;
        let folder = if matches!(broker.runner, Runner::Systemd(_)) { "/etc/rabbitmq" } else { "/etc/hacc" };
        let import = broker.runner.exec(&format!("rabbitmqctl import_definitions {folder}/definitions.json"));
        let command = Command::new(format!("{import} && {}", broker.runner.exec(CHECK_IMPORT)));
        Some(Task::single(place, Kind::Complete, format!("import the definitions that `{component}` lacks"), command))
    };
    missing.map(|problem| &problem.component).collect::<BTreeSet<_>>().into_iter().filter_map(import).collect()
}

/// Adds members to quorum queues that have too few, on those of the brokers that are `staying`.
pub fn replicas(live: &Live, staying: &BTreeSet<Place>, observer: &Observer) -> Vec<Task> {
    /// Queues for one command. Erlang limits a compiled pattern to 64 KiB.
    const BATCH: usize = 50;
    // Clients choose these names.
    let literal = |name: &str| percent_encode(name.as_bytes(), NON_ALPHANUMERIC).to_string().replace('%', r"\x");
    let grow = |place: &Place| {
        let (queues, broker) = live.missing_replicas.get(&place.service).zip(observer.members.get(place))?;
        let command = |queues: &[&(String, String)]| {
            let names: Vec<String> = queues.iter().map(|(_, name)| literal(name)).collect();
            Command::new(broker.runner.exec(&format!(
                "rabbitmq-queues grow rabbit@{} all --vhost-pattern '^{}$' --queue-pattern '^({})$'",
                place.service,
                literal(&queues[0].0),
                names.join("|")
            )))
        };
        let queues: Vec<_> = queues.iter().collect();
        let commands = queues.chunk_by(|a, b| a.0 == b.0).flat_map(|of| of.chunks(BATCH)).map(command).collect();
        let what = format!("add replicas on {} to the quorum queues that have too few", place.service);
        Some(Task { commands, ..Task::single(place, Kind::Complete, what, Command::default()) })
    };
    staying.iter().filter_map(grow).collect()
}

/// With packages, installs the files of a node. `install` decides whether that needs a reload or a restart.
pub fn reinstall(place: &Place, up: &BTreeSet<Place>, observer: &Observer) -> Task {
    let node = &place.service;
    let command = Command { files: vec![node.clone()], ..Command::restarting(place, format!("./install {node}")) };
    let what = format!("install the files of {node}, with a restart if they need one");
    let mut task = Task::single(place, Kind::Restart, what, command);
    task.commands.splice(0..0, spare_replica(place, up, observer));
    task
}

/// For one of at least three brokers, the wait until no quorum queue needs it.
pub fn spare_replica(place: &Place, up: &BTreeSet<Place>, observer: &Observer) -> Option<Command> {
    let broker = observer.members.get(place).filter(|of| of.program == Program::Rabbitmq)?;
    let wait = Command::new(broker.runner.exec("rabbitmq-upgrade await_online_quorum_plus_one"));
    let wait = Command {
        check: Some(SPARE_REPLICA.to_owned()),
        only_if: Some((place.service.clone(), Condition::Healthy)),
        ..wait
    };
    (observer.peers(place, up).len() > 2).then_some(wait)
}
