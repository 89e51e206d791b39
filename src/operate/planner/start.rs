//! Members that should run, and do not: at a first installation, after a fault, or during a change.

use std::borrow::Cow;
use std::collections::BTreeMap;

use super::next::{LAUNCH_SECONDS, View};
use super::progress::{Awaited, Rejoin, Stage};
use super::{Command, Decision, Kind, Node, Task, Wait, WaitKind, Work};
use crate::commands::{Action, Container, Request};
use crate::operate::live::State;
use crate::operate::member::names;
use crate::releases::rabbitmq_has;

impl<'w> View<'_, 'w> {
    /// One task for each host. They run at once, because members wait for each other.
    pub(super) fn start_members(&self) -> Option<Decision<'w>> {
        let mut hosts: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
        for node in (0..self.wanted.nodes.len()).filter(|node| self.needs_start(*node)) {
            hosts.entry(&self.wanted.nodes[node].place.host).or_default().push(node);
        }
        if let Some(block) = hosts.values().find_map(|nodes| self.await_proxies(nodes)) {
            return Some(Decision::Wait(block.wait));
        }
        let work: Vec<Work<'w>> = hosts.into_values().map(|nodes| self.added(self.start(nodes))).collect();
        (!work.is_empty()).then_some(Decision::Do(work))
    }

    fn needs_start(&self, node: usize) -> bool {
        let (of, progress, state) = (&self.wanted.nodes[node], self.progress.nodes[node], self.state(node));
        if !of.is_tended || !matches!(state, State::Stopped | State::Paused | State::Absent) {
            return false;
        }
        // Maintenance installs no files: the topology may have changes that are not applied.
        if self.wanted.generation.is_none() && (state == State::Absent || progress.attempts > 0) {
            return false;
        }
        // What runs once gets one try in a run, and none with the files that a step is about to replace.
        let has_other_try = self.runs_once(node) && (progress.is_started || self.own_step(node).is_some());
        if has_other_try || self.unended(node).next().is_some() || self.has_changing_server(node) {
            return false;
        }
        let is_restarting = self.observed.members[node].is_restarting;
        let Some((position, step)) = self.own_step(node) else {
            // `install` repairs more than systemd does.
            let may_install = of.member.is_packaged()
                && (self.observed.waited.iter().sum::<u64>() >= LAUNCH_SECONDS || self.observed.is_crashing(node));
            let is_first = progress.attempts == 0 && !(is_restarting && progress.is_started);
            return of.is_wanted && (is_first || progress.attempts == 1 && may_install);
        };
        // A store that is down needs every listed member: also one that leaves, or whose start or removal was interrupted.
        let has_healthy_peer = self.wanted.component_of(node).iter().any(|other| self.is_healthy(*other));
        let is_needed = of.member.lists_members && of.is_listed && of.origin.is_some() && !has_healthy_peer;
        let should_run = progress.is_up || is_needed && !of.existed;
        if !should_run || progress.attempts > 0 || is_restarting || self.progress.steps[position] == Stage::Begun {
            return false;
        }
        // It would serve what is outdated.
        if of.is_behind && state == State::Stopped && self.serves_without(node) {
            return false;
        }
        // An operator may have stopped it to copy its data. It must not accept further writes.
        if of.has_last_copy
            && step.task.commands.iter().all(|command| command.only_if.is_none() || command.input.is_some())
        {
            return false;
        }
        // Without its old files, it would get the new ones before its turn.
        let has_own_turn = step.task.kind == Kind::Restart || self.is_joint_stop(step);
        if state == State::Absent && (of.is_leaving && !is_needed || of.origin.is_none() && has_own_turn) {
            return false;
        }
        // Its own step can come first, unless the others need it before: for hooks, or to stop a bad release.
        let earlier = || self.steps().take_while(|(n, _)| *n != position).map(|(_, step)| &step.task);
        let is_near = step.task.any_order
            && earlier()
                .all(|task| matches!(task.kind, Kind::Restart | Kind::Reload | Kind::Prepare | Kind::Configure))
            && self.awaited(Some(Awaited::Restarted)).is_empty();
        let is_dispensable = match state {
            State::Absent => has_healthy_peer || earlier().all(|task| task.kind != Kind::Prepare),
            State::Stopped => self.serves_without(node),
            _ => false,
        };
        !(is_near && is_dispensable)
    }

    fn start(&self, mut nodes: Vec<usize>) -> Task {
        nodes.sort_by_key(|node| self.wanted.nodes[*node].member.rank);
        let Node { place: first, member, .. } = self.wanted.nodes[nodes[0]];
        let mut commands = Vec::new();
        // By the generation that they had, if a step is still to change them.
        let mut absent: BTreeMap<Option<u32>, Vec<&str>> = BTreeMap::new();
        for &node in &nodes {
            let Node { place, member, origin, .. } = self.wanted.nodes[node];
            let is_changing =
                self.steps().any(|(_, step)| step.subjects.contains(&node) && !step.task.surrounds_change());
            if self.state(node) == State::Absent {
                // After its own start, its data can have the format of the target. A reload that is done would not be repeated.
                let is_old = self.own_step(node).is_some() && !self.progress.nodes[node].is_changed;
                absent.entry(origin.filter(|_| is_old)).or_default().push(&place.service);
                continue;
            }
            let name = place.service.as_str();
            let mut actions = vec![if self.observed.members[node].is_restarting {
                Action::Restart(name)
            } else {
                Action::StartAsItIs(name)
            }];
            if self.progress.nodes[node].attempts > 0 && !is_changing {
                actions.insert(0, Action::Create { services: vec![name], with_dependencies: false });
            }
            for mut command in Command::all(&member.platform(place), &actions) {
                // Its old files may be why it does not start. systemd's start fails if the program does.
                if is_changing || member.is_packaged() {
                    command.tolerate();
                }
                commands.push(command);
            }
        }
        // Compose would run a release task again.
        let with_dependencies =
            self.pending.is_empty() && nodes.iter().all(|node| self.releases_of(*node).next().is_none());
        for (generation, services) in absent.into_iter().rev() {
            let create = Action::Create { services, with_dependencies };
            for mut command in Command::all(&member.platform(first), &[create]) {
                command.generation = generation;
                if generation.is_some() {
                    command.tolerate();
                }
                commands.push(command);
            }
        }
        let places = || nodes.iter().map(|node| self.wanted.nodes[*node].place);
        let mut task = Task {
            id: format!("repair-start/@{}", first.host),
            host: first.host.clone(),
            what: format!("start {}", names(places())),
            kind: Kind::Start,
            services: places().map(|place| place.service.clone()).collect(),
            commands,
            is_repair: true,
            ..Task::default()
        };
        if nodes.iter().any(|node| self.wanted.nodes[*node].is_wiped && self.state(*node) == State::Absent) {
            task.mark_wiped();
        }
        task
    }

    /// Gives started members their time before the change goes on. After that, its steps may be what they lack.
    pub(super) fn await_started(&self) -> Option<Decision<'w>> {
        let is_starting = |node: &usize| {
            self.progress.nodes[*node].attempts > 0
                && self.state(*node) == State::Starting
                && !self.observed.is_crashing(*node)
        };
        let nodes: Vec<usize> = (0..self.wanted.nodes.len()).filter(is_starting).collect();
        let limit = nodes.iter().map(|node| self.wanted.nodes[*node].member.start_seconds).max()?;
        let limit = self.consent.timeout.unwrap_or(limit);
        (!self.pending.is_empty() && self.observed.waited[WaitKind::Start as usize] < limit)
            .then(|| Decision::Wait(Wait { kind: WaitKind::Start, cause: self.faults(&nodes), nodes, limit }))
    }

    /// A broker with an empty disk joins when its cluster has forgotten the earlier one of its name. Then it needs replicas.
    pub(super) fn rejoin(&self) -> Option<Decision<'w>> {
        let is_emptied = |node: usize| self.observed.members[node].is_emptied;
        (0..self.wanted.nodes.len()).filter(|node| self.wanted.nodes[*node].is_tended).find_map(|node| {
            let Node { place, member, .. } = self.wanted.nodes[node];
            let broker = place.service.as_str();
            let mut task = match self.progress.nodes[node].rejoin {
                Rejoin::NotBegun if is_emptied(node) && !self.is_replacement(node) => {
                    let is_gone =
                        |other: usize| self.wanted.nodes[other].is_leaving && self.state(other) == State::Absent;
                    // Mnesia forgets a broker only while all others run.
                    let others = self
                        .wanted
                        .component_of(node)
                        .iter()
                        .filter(|other| self.counts(**other) && !is_emptied(**other) && !is_gone(**other));
                    let other =
                        others.clone().next().filter(|_| others.clone().all(|other| self.is_healthy(*other)))?;
                    let Node { place: at, member: executor, .. } = self.wanted.nodes[*other];
                    let what = format!(
                        "let `{}` forget {broker}, whose disk is empty, so that it joins again",
                        member.component
                    );
                    let forget = Action::Exec(Container::New(&at.service), Request::Forget(broker));
                    let task = Task::repair("repair-forget", (at, executor), Kind::Membership, what, &[forget]);
                    Task {
                        id: format!("repair-forget/{}/{broker}", member.component),
                        irreversible: true,
                        waits: [place.clone()].into(),
                        ..task
                    }
                }
                Rejoin::Forgotten if self.is_healthy(node) => {
                    let version = member.version.filter(|version| rabbitmq_has("quorum-queues", *version))?;
                    let streams = rabbitmq_has("streams", version).then_some(Request::AddStreams(broker, version));
                    let requests = [Request::AddReplicas(broker)].into_iter().chain(streams);
                    let actions: Vec<_> =
                        requests.map(|request| Action::Exec(Container::New(broker), request)).collect();
                    Task::repair(
                        "repair-replicate",
                        (place, member),
                        Kind::Complete,
                        format!("give {broker} its replicas"),
                        &actions,
                    )
                }
                _ => return None,
            };
            task.subjects = [place.clone()].into();
            Some(Decision::Do(vec![self.added(task)]))
        })
    }

    /// Whether a pending step forgets the broker of the same name on another host.
    fn is_replacement(&self, node: usize) -> bool {
        let is_namesake =
            |of: &usize| *of != node && self.wanted.nodes[*of].place.service == self.wanted.nodes[node].place.service;
        self.steps().any(|(_, step)| step.task.forgets() && step.subjects.iter().any(is_namesake))
    }

    pub(super) fn added(&self, task: Task) -> Work<'w> {
        let mut step = self.wanted.step(Cow::Owned(task));
        if self.wanted.is_rollback {
            super::release::skip(&mut step, self.wanted);
        }
        Work { step, position: None, outage: None }
    }
}
