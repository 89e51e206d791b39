//! Tasks for what is wrong in the running cluster, apart from any change; and the stops of maintenance.

use std::borrow::Cow;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use super::drift::repair_drift;
use super::route::count_kept;
use super::{Change, Condition, Health, Hook, Kind, Member, Members, Node, Place, Task, Wanted};
use crate::commands::{Action, Container, Precondition, Request};
use crate::diff::Turn;
use crate::operate::live::{Live, ProblemKind, Repair, State};
use crate::system::Program;

/// What is wrong besides the health of members.
#[derive(Clone, Debug, Default)]
pub struct Findings {
    /// As [`Live::repairs`].
    pub drift: BTreeMap<String, Vec<(Repair, String)>>,
    /// As [`Live::missing_replicas`].
    pub missing_replicas: BTreeMap<String, BTreeSet<(String, String)>>,
    /// As [`Live::reserved_names`].
    pub reserved_names: BTreeMap<String, i64>,
    /// The clusters of brokers that lack definitions, and the services that differ from their configuration.
    pub missing_definitions: BTreeSet<String>,
    /// With packages: the members with an installed file that was edited.
    pub edited: BTreeSet<Place>,
    /// The hosts whose compose file is not the installed one. It says nothing about their containers.
    pub other_compose: BTreeSet<String>,
}

impl Findings {
    /// What the programs have reported.
    pub fn of(live: &Live) -> Self {
        let missing = live.problems.iter().filter(|problem| problem.kind == ProblemKind::MissingDefinition);
        Self {
            drift: live.repairs.clone(),
            missing_replicas: live.missing_replicas.clone(),
            reserved_names: live.reserved_names.clone(),
            missing_definitions: missing.map(|problem| problem.component.clone()).collect(),
            ..Self::default()
        }
    }
}

/// Puts the repairs that the change may need before its tasks, and the others behind them.
pub(super) fn add_repairs(tasks: &mut Vec<Cow<'_, Task>>, wanted: &Wanted<'_>, change: &Change<'_, '_>) {
    let Change { journal, health, findings, routes, .. } = *change;
    let staying: Vec<&Node<'_>> = wanted.nodes.iter().filter(|node| node.existed && node.is_wanted).collect();
    let is_changed = |tasks: &[Cow<'_, Task>], place: &Place| {
        tasks.iter().any(|task| !task.surrounds_change() && task.subjects.contains(place))
    };
    let peers =
        |node: &Node<'_>| wanted.components[node.component].iter().map(|of| &wanted.nodes[*of]).filter(|of| of.existed);

    // With packages, files reach a node only through `install`: also edited ones, and those that need no step.
    for node in staying.iter().filter(|node| node.member.is_packaged()) {
        let has_files = findings.edited.contains(node.place)
            || routes.iter().any(|(_, route)| route.unaffected.contains(node.place));
        if has_files && !is_changed(tasks, node.place) {
            let name = node.place.service.as_str();
            let what = format!("install the files of {name}, with a restart if they need one");
            let install = Action::Start { services: vec![name], build: false, recreate: true, upgrade: false };
            let actions: Vec<_> =
                spare_replica(node.place, node.member, peers(node).count()).into_iter().chain([install]).collect();
            let mut task = Task::repair("repair-files", (node.place, node.member), Kind::Restart, what, &actions);
            // Most of these need no restart, so they announce no outage.
            task.keeps.insert(name.to_owned(), peers(node).count() - 1);
            tasks.push(Cow::Owned(task));
        }
    }
    // During a change, the folder of a host is ahead of its members.
    if journal.runs.iter().all(|run| Some(run.generation) == journal.installed()) {
        let mut differing: Vec<_> =
            staying.iter().filter(|node| findings.drift.contains_key(&node.place.service)).collect();
        differing.sort_by_key(|node| (node.member.rank, health.turn(node.place)));
        for node in differing {
            repair_drift(tasks, node, findings, peers(node).count());
        }
    }
    for component in &findings.missing_definitions {
        let is_broker =
            |node: &&&Node<'_>| node.member.component == *component && node.member.program == Program::Rabbitmq;
        if let Some(node) = staying.iter().filter(is_broker).find(|node| health.state(node.place) == State::Healthy) {
            let (what, import) = (
                format!("import the definitions that `{component}` lacks"),
                Action::Import(Container::New(&node.place.service)),
            );
            tasks.push(Cow::Owned(Task::repair(
                "repair-definitions",
                (node.place, node.member),
                Kind::Complete,
                what,
                &[import],
            )));
        }
    }

    let mut first = after_joins(findings, staying.iter().map(|node| (node.place, node.member)));
    for node in staying
        .iter()
        .filter(|node| health.0.get(node.place).is_some_and(|of| of.state == State::Unhealthy && !of.is_emptied))
    {
        let Node { place, member, .. } = **node;
        // In a component that is down, members may only wait for each other.
        let (all, healthy) =
            (peers(node).count(), peers(node).filter(|of| health.state(of.place) == State::Healthy).count());
        // A database can be unhealthy for hours while it copies data, and a restart would begin the copy again.
        let may_copy = member.has_data && member.program.is_foreign();
        if (healthy >= node.needed(all) || all <= 1) && !may_copy && !is_changed(tasks, place) {
            let what = format!("restart {} if it is still unhealthy", place.service);
            let mut task = Task::repair(
                "repair-restart",
                (place, member),
                Kind::Restart,
                what,
                &[Action::Restart(&place.service)],
            );
            // One failed check can come from a busy host.
            task.commands.iter_mut().for_each(|of| of.only_if = Some((place.service.clone(), Condition::NotHealthy)));
            task.waits.clear();
            task.keeps.insert(place.service.clone(), 0);
            first.push(task);
        }
    }
    first.extend(
        staying.iter().filter(|node| !is_changed(tasks, node.place)).filter_map(|node| undo_leave(node, change)),
    );
    tasks.splice(0..0, first.into_iter().map(Cow::Owned));
}

/// The start of the id of [`undo_leave`].
pub(super) const REJOIN: &str = "repair-join";

/// Recreates a node that stays after all, although an interrupted step may have run its `leave`. It joins when it starts.
fn undo_leave(&Node { place, newest, .. }: &Node<'_>, change: &Change<'_, '_>) -> Option<Task> {
    let tasks =
        change.journal.runs.iter().flat_map(|run| run.begun().iter().enumerate().map(|(n, task)| (task, n < run.done)));
    let mut own = tasks.filter(|(task, _)| task.subjects.contains(place));
    let starts = |task: &Task| task.places(|of| &of.starts).any(|of| of == *place);
    own.rfind(|(task, is_done)| task.runs(Hook::Leave) || *is_done && starts(task))
        .filter(|(task, _)| !starts(task))?;
    let mut actions = super::restart::handover(change.members, place);
    actions.push(Action::Start { services: vec![&place.service], build: false, recreate: true, upgrade: false });
    let what = format!("recreate {}, which may have left its cluster", place.service);
    Some(Task::repair(REJOIN, (place, newest), Kind::Restart, what, &actions))
}

/// What some members still lack after they have joined their clusters.
pub(in crate::operate) fn after_joins<'m>(
    findings: &Findings,
    members: impl Iterator<Item = (&'m Place, &'m Member)>,
) -> Vec<Task> {
    members.filter_map(|member| add_replicas(findings, member).or_else(|| free_name(findings, member))).collect()
}

/// Makes a broker a member of the quorum queues that have too few.
fn add_replicas(findings: &Findings, (place, member): (&Place, &Member)) -> Option<Task> {
    /// Queues for one command. Erlang limits a compiled pattern to 64 KiB.
    const BATCH: usize = 50;
    let queues: Vec<_> = findings.missing_replicas.get(&place.service)?.iter().collect();
    let batches = queues.chunk_by(|a, b| a.0 == b.0).flat_map(|of| of.chunks(BATCH));
    let actions = batches.map(|batch| {
        let queues = batch.iter().map(|(_, name)| name.as_str()).collect();
        Action::Replicate { broker: &place.service, vhost: &batch[0].0, queues }
    });
    let what = format!("add replicas on {} to the quorum queues that have too few", place.service);
    Some(Task::repair("repair-replicas", (place, member), Kind::Complete, what, &actions.collect::<Vec<_>>()))
}

/// Lets a Consul server with a new disk register under its name.
fn free_name(findings: &Findings, (place, member): (&Place, &Member)) -> Option<Task> {
    let (server, port) = findings.reserved_names.get_key_value(&place.service)?;
    let what = format!("remove the stale catalog entry of {server}");
    let deregister = Action::Exec(Container::New(server), Request::Deregister(server, *port));
    Some(Task::repair("repair-catalog", (place, member), Kind::Complete, what, &[deregister]))
}

/// For one of at least three brokers, the wait until no quorum queue needs it.
pub(super) fn spare_replica<'p>(place: &'p Place, member: &Member, nodes: usize) -> Option<Action<'p>> {
    let wait = Action::Require(Precondition::QuorumWithout(Container::New(&place.service)));
    (member.program == Program::Rabbitmq && nodes > 2).then_some(wait)
}

/// Stops the members of some hosts: clients before their servers, data last, and primaries after their replicas. With
/// `gently`, the cluster has to go on: a primary hands its role over, and each stop has its gate. Without, containers that have
/// no data and do not use each other stop at once, because each may take its whole `stop-grace`.
pub(in crate::operate) fn stops(
    members: &Members,
    health: &Health,
    is_meant: impl Fn(&str) -> bool,
    gently: bool,
) -> Vec<Task> {
    let wave = |(place, of): (&Place, &Member)| {
        let is_alone = gently || of.is_packaged() || !of.is_register && (of.has_data || of.has_storage);
        (!is_alone).then(|| (of.is_register, of.rank.0, health.turn(place) == Turn::Primary))
    };
    // One that is stopped may only wait for its restart after a crash.
    let mut stopping: Vec<_> =
        members.iter().filter(|(place, _)| is_meant(&place.host) && health.state(place) != State::Absent).collect();
    stopping.sort_by_key(|&(place, of)| {
        let layer = (!of.is_register, of.program.is_store(), of.has_data, Reverse(of.rank.0));
        (layer, wave((place, of)), Reverse(of.rank.1), health.turn(place), Reverse(place))
    });
    let stop = |group: &[(&Place, &Member)]| {
        let (place, member) = group[0];
        let (service, nodes) = (place.service.as_str(), members.values().filter(|of| of.is_peer(member)).count());
        let switchover =
            member.switchover.as_deref().filter(|_| nodes > 1).map(|script| Action::Switchover { service, script });
        let before = spare_replica(place, member, nodes).into_iter().chain(switchover).filter(|_| gently);
        let services: Vec<&str> = group.iter().map(|(of, _)| of.service.as_str()).collect();
        let actions: Vec<_> = before.chain([Action::Stop(services.clone())]).collect();
        Task {
            keeps: services.iter().map(|name| ((*name).to_owned(), 0)).collect(),
            services: services.iter().map(|name| (*name).to_owned()).collect(),
            subjects: group.iter().map(|(of, _)| (*of).clone()).collect(),
            ..Task::repair("stop", (place, member), Kind::Membership, format!("stop {}", services.join(", ")), &actions)
        }
    };
    let mut tasks = Vec::new();
    for together in stopping.chunk_by_mut(|a, b| wave(*a).is_some() && wave(*a) == wave(*b)) {
        together.sort_by_key(|&(place, _)| place);
        let hosts = together.chunk_by(|(a, _), (b, _)| a.host == b.host);
        tasks.extend(hosts.enumerate().map(|(n, group)| Task { joins_previous: n > 0, ..stop(group) }));
    }
    if gently {
        count_kept(&mut tasks, members.keys().cloned().collect(), |place| members.get(place));
    }
    tasks
}
