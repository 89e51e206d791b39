//! The choice of the next step.

use std::borrow::Cow;

use super::progress::{Awaited, Progress, Stage};
use super::{
    Around, Command, Condition, Consent, Decision, Hook, Kind, Observed, Step, Stop, Wait, WaitKind, Wanted, WayOut,
    Work,
};
use crate::commands::Action;
use crate::diff::Turn;
use crate::operate::live::State;

/// Seconds after which a member that was told to start has a process. systemd starts units in the background.
pub(super) const LAUNCH_SECONDS: u64 = 10;

/// What a run does next.
pub fn next<'w>(observed: &Observed, wanted: &'w Wanted<'_>, progress: &Progress, consent: &Consent) -> Decision<'w> {
    let is_pending = |n: &usize| progress.steps[*n] != Stage::Done && wanted.steps[*n].task.changes_members();
    let pending = (0..wanted.steps.len()).filter(is_pending).collect();
    let mut view = View { observed, wanted, progress, consent, pending };
    view.postpone();
    view.postpone_rejoins();
    view.configure_last();
    let decision = (view.on_host(Around::Before).or_else(|| view.start_members()))
        .or_else(|| view.rejoin())
        .or_else(|| view.replace_down())
        .or_else(|| view.await_started())
        .or_else(|| view.advance())
        .or_else(|| view.on_host(Around::After))
        .unwrap_or_else(|| view.finish());
    match &decision {
        Decision::Do(all) => all.iter().find_map(|work| consent.lacks(work)).map_or(decision, Decision::Refuse),
        _ => decision,
    }
}

/// The arguments of one decision.
pub(super) struct View<'v, 'w> {
    pub observed: &'v Observed,
    pub wanted: &'w Wanted<'w>,
    pub progress: &'v Progress,
    pub consent: &'v Consent,
    /// The steps of the change that are not done.
    pub pending: Vec<usize>,
}

/// What keeps a step from running.
pub(super) struct Block {
    pub wait: Wait,
    /// `Some`: waiting does not help.
    pub refusal: Option<Stop>,
}

/// Whether a step is a command that a member runs for its cluster.
fn executes(step: &Step<'_>) -> bool {
    match step.task.kind {
        Kind::Complete | Kind::Upgrade => true,
        Kind::Membership => step.stops.is_empty() && step.starts.is_empty() && !step.task.is_check(),
        _ => false,
    }
}

impl<'w> View<'_, 'w> {
    /// The pending steps, each after its position.
    pub fn steps(&self) -> impl Iterator<Item = (usize, &'w Step<'w>)> + Clone {
        self.pending.iter().map(|n| (*n, &self.wanted.steps[*n]))
    }

    pub fn state(&self, node: usize) -> State {
        if self.wanted.nodes[node].is_lost { State::Absent } else { self.observed.state(node) }
    }

    pub fn is_healthy(&self, node: usize) -> bool {
        self.state(node) == State::Healthy && !self.observed.is_crashing(node)
    }

    /// Whether it is known not to serve.
    pub fn is_failing(&self, node: usize) -> bool {
        !self.is_healthy(node) && self.state(node) != State::Unknown
    }

    /// Whether it is known to have no process that lasts.
    pub fn is_down(&self, node: usize) -> bool {
        matches!(self.state(node), State::Absent | State::Stopped) || self.observed.is_crashing(node)
    }

    /// The first pending step that stops or starts a member.
    pub fn own_step(&self, node: usize) -> Option<(usize, &'w Step<'w>)> {
        self.steps().find(|(_, step)| step.stops.contains(&node) || step.starts.contains(&node))
    }

    /// The members for whose health the last steps wait, without those that a later step starts again.
    pub fn awaited(&self, only: Option<Awaited>) -> Vec<usize> {
        let is_awaited = |node: &usize| {
            self.progress.nodes[*node].awaited.is_some_and(|why| only.is_none_or(|only| only == why))
                && !self.is_healthy(*node)
                && self.wanted.nodes[*node].is_wanted
                && !self.steps().any(|(_, step)| step.starts.contains(node))
        };
        (0..self.wanted.nodes.len()).filter(is_awaited).collect()
    }

    /// Whether a step restarts only members that should run, and that meet a condition.
    pub fn restarts_only(&self, step: &Step<'_>, condition: impl Fn(usize) -> bool) -> bool {
        let mut nodes =
            step.stops.iter().filter(|node| step.stops.len() == 1 || !self.wanted.nodes[**node].member.is_register);
        step.task.kind == Kind::Restart && nodes.all(|node| self.progress.nodes[*node].is_up && condition(*node))
    }

    /// A member that has to run a command for its cluster may need its own change first. So that command comes after
    /// the restarts of its component, together with the steps of the nodes that it is about.
    fn postpone(&mut self) {
        let is_stuck =
            |node: &usize| self.is_failing(*node) && self.steps().any(|(_, step)| step.starts.contains(node));
        let commands = self.steps().filter(|(_, step)| step.task.kind == Kind::Membership && executes(step));
        for (n, step) in commands.filter(|(_, step)| step.services.iter().any(is_stuck)).collect::<Vec<_>>() {
            self.put_behind_restarts(n, step);
        }
    }

    /// A node that may have left its cluster, and is healthy, stops after the hooks and joins: others may need it until then.
    fn postpone_rejoins(&mut self) {
        let serves = |step: &Step<'_>| {
            step.task.id.starts_with(super::repair::REJOIN) && step.stops.iter().all(|node| self.is_healthy(*node))
        };
        let stops_none =
            |step: &Step<'_>| matches!(step.task.kind, Kind::Prepare | Kind::Membership) && step.stops.is_empty();
        let leading = self.steps().take_while(|(_, step)| serves(step) || stops_none(step));
        let mut leading: Vec<usize> = leading.map(|(n, _)| n).collect();
        leading.sort_by_key(|n| serves(&self.wanted.steps[*n]));
        self.pending[..leading.len()].copy_from_slice(&leading);
    }

    fn put_behind_restarts(&mut self, first: usize, step: &Step<'_>) {
        let nodes = &self.wanted.nodes;
        let is_subject = |node: &usize| {
            !step.services.contains(node)
                && step.subjects.iter().any(|of| nodes[*of].place.service == nodes[*node].place.service)
        };
        let is_held = |n: &usize| *n == first || *n > first && self.wanted.steps[*n].subjects.iter().any(is_subject);
        let (held, mut rest): (Vec<usize>, Vec<usize>) = self.pending.iter().copied().partition(is_held);
        let is_peer = |node: &usize| {
            nodes[*node].existed && step.services.iter().any(|of| nodes[*of].component == nodes[*node].component)
        };
        if let Some(last) = rest.iter().rposition(|n| *n > first && self.wanted.steps[*n].starts.iter().any(is_peer)) {
            let after = rest.split_off(last + 1);
            rest.extend(held.into_iter().chain(after));
            self.pending = rest;
        }
    }

    /// The next work on a host that has this turn.
    fn on_host(&self, turn: Around) -> Option<Decision<'w>> {
        let mut steps = self.wanted.steps.iter().zip(&self.progress.steps);
        steps.position(|(step, stage)| step.task.around == Some(turn) && *stage != Stage::Done).map(|n| self.work(n))
    }

    /// Members that are down get their new files first: that interrupts nothing, and the others may need them.
    fn replace_down(&self) -> Option<Decision<'w>> {
        let mut rolling = self
            .steps()
            .take_while(|(_, step)| matches!(step.task.kind, Kind::Restart | Kind::Reload | Kind::Configure));
        // A bad release stops at its first node, but a step that has begun may have replaced its container already.
        let is_release_good = self.awaited(Some(Awaited::Restarted)).is_empty();
        let is_free = |n: usize, step: &Step<'_>| {
            let is_due = step.starts.iter().all(|node| self.unended(*node).next().is_none()) && !self.keeps_turn(step);
            is_due && (step.task.any_order && is_release_good || self.progress.steps[n] == Stage::Begun)
        };
        let found = rolling.find(|(n, step)| is_free(*n, step) && self.restarts_only(step, |node| self.is_down(node)));
        found.map(|(n, _)| self.work(n))
    }

    /// Runs the next step of the change, or one that can remove what blocks that.
    fn advance(&self) -> Option<Decision<'w>> {
        let head = self.head()?;
        // A host that has returned has steps that the interrupted run left out.
        let is_next = |n: &usize| self.wanted.steps[head].task.kind != Kind::Prepare && !self.is_preceded(*n);
        let begun = self.pending.iter().copied().find(|n| self.progress.steps[*n] == Stage::Begun);
        let head = begun.filter(is_next).unwrap_or(head);
        let step = &self.wanted.steps[head];
        // A hook stops no member, and one that waits may need it.
        let awaited = if step.task.kind == Kind::Prepare { Vec::new() } else { self.awaited(None) };
        let block =
            self.await_health(awaited).or_else(|| self.await_ends(step)).or_else(|| self.await_configurable(step));
        let Some(block) = block.or_else(|| self.await_executors(step)).or_else(|| self.gate(step)) else {
            return Some(self.work_together(self.safer_first(step).unwrap_or(head)));
        };
        Some(self.unblocking(&block.wait).map_or_else(|| self.wait(block), |n| self.work(n)))
    }

    /// The first pending step. Among the restarts of one component: unhealthy members first, and the primary last.
    fn head(&self) -> Option<usize> {
        let rolling = |step: &Step<'_>| {
            Some(self.wanted.nodes[*step.stops.first().filter(|_| step.task.any_order)?].member.component.as_str())
        };
        let (first, step) = self.steps().next()?;
        let Some(component) = rolling(step) else { return Some(first) };
        let turn = |node: &usize| match &self.observed.members[*node] {
            _ if self.is_failing(*node) => Turn::Unhealthy,
            member => member.turn(),
        };
        let alike = self.steps().take_while(|(_, step)| rolling(step) == Some(component));
        alike.min_by_key(|(_, step)| step.stops.iter().map(turn).max()).map(|(n, _)| n)
    }

    /// A member that runs a command for its cluster has to be healthy. What completes a change needs all changed ones.
    pub fn await_executors(&self, step: &Step<'_>) -> Option<Block> {
        let first = *step.services.first().filter(|_| executes(step))?;
        let is_needed = |node: &usize| {
            let of = &self.progress.nodes[*node];
            of.is_up
                && (step.services.contains(node) || step.task.kind == Kind::Complete && of.is_changed)
                && self.wanted.nodes[*node].is_wanted
        };
        self.await_health(self.wanted.component_of(first).iter().copied().filter(is_needed).collect())
    }

    /// Records the generation when the change has succeeded, waits for all members, and deletes data last.
    fn finish(&self) -> Decision<'w> {
        let wanted = (0..self.wanted.nodes.len()).filter(|node| self.wanted.nodes[*node].is_wanted);
        if !self.progress.is_committed {
            let is_changed = |node: &usize| self.progress.nodes[*node].is_changed && !self.wanted.is_last_resort;
            return self
                .await_health(wanted.filter(is_changed).collect())
                .map_or(Decision::Commit, |block| self.wait(block));
        }
        if let Some(decision) = self.catch_up(&[]) {
            return decision;
        }
        match (self.await_health(wanted.collect()), self.progress.steps.iter().position(|stage| *stage != Stage::Done))
        {
            (Some(block), _) => self.wait(block),
            (None, Some(deletion)) => self.work(deletion),
            (None, None) => Decision::Done,
        }
    }

    /// Waits, unless that cannot help or has taken too long.
    fn wait(&self, Block { wait, refusal }: Block) -> Decision<'w> {
        if let Some(decision) = self.catch_up(&wait.nodes) {
            return decision;
        }
        let is_asked = wait.kind != WaitKind::Usage || self.observed.usage != super::Usage::Unknown;
        match refusal {
            Some(stop) => Decision::Refuse(stop),
            None if is_asked && self.observed.waited[wait.kind as usize] >= wait.limit => {
                Decision::Refuse(self.refusal(&wait, format!("after {} s: {}", wait.limit, wait.cause)))
            }
            None => Decision::Wait(wait),
        }
    }

    /// A step with those that join it.
    fn work_together(&self, first: usize) -> Decision<'w> {
        let mut decision = self.work(first);
        let later = self.steps().skip_while(|(n, _)| *n != first).skip(1);
        for (n, _) in later.take_while(|(_, step)| step.task.joins_previous) {
            if let (Decision::Do(all), Decision::Do(more)) = (&mut decision, self.work(n)) {
                all.extend(more);
            }
        }
        decision
    }

    /// Whether a member has started again during this run, with files from a hook, and no step restarts it.
    fn has_read_other_files(&self, node: usize) -> bool {
        let (now, progress) = (&self.observed.members[node].started, self.progress.nodes[node]);
        self.wanted.nodes[node].started_before_hook.is_some_and(|before| !now.is_empty() && now != before)
            && (!progress.is_started || progress.attempts > 0 && !progress.is_changed)
            && self.own_step(node).is_none()
    }

    /// Fits a step to the states of its members.
    fn work(&self, position: usize) -> Decision<'w> {
        let step = &self.wanted.steps[position];
        let mut task = step.task.as_ref().clone();
        let is_begun = self.progress.steps[position] == Stage::Begun;
        // A hook, for the members that have missed it.
        let is_repeated = self.progress.steps[position] == Stage::Done;
        let mut commands = Vec::new();
        for mut command in std::mem::take(&mut task.commands) {
            let subject = command
                .only_if
                .as_ref()
                .and_then(|(name, condition)| Some((self.wanted.find(&task.host, name)?, *condition)));
            let Some((node, condition)) = subject else {
                commands.push(command);
                continue;
            };
            let holds = match condition {
                Condition::Exists => self.state(node) != State::Absent,
                Condition::Runs => !self.is_down(node) && self.state(node) != State::Paused,
                Condition::Healthy => !self.is_failing(node),
                Condition::NotHealthy => !self.is_healthy(node),
            };
            let place = self.wanted.nodes[node].place;
            match &command.check {
                _ if command.hook == Some(Hook::Configure) => command = self.fit_configure(command, node),
                _ if !holds || is_repeated && !self.progress.nodes[node].has_missed_hook => continue,
                Some(_) if is_begun && self.is_down(node) => continue,
                Some(check) if self.is_down(node) => {
                    let cause = format!("{} does not run, so hacc cannot check that {check}", place.service);
                    return Decision::Refuse(Stop {
                        cause,
                        logs: [place.clone()].into(),
                        way_out: WayOut::Remove(place.clone()),
                    });
                }
                // The next run finds that in the journal, and restarts it.
                _ if task.kind == Kind::Prepare && self.has_read_other_files(node) => {
                    let cause = format!("{} has just restarted with the files of an unfinished change", place.service);
                    return Decision::Refuse(cause.into());
                }
                // The others forget it.
                _ if command.hook == Some(Hook::Leave) && self.is_failing(node) => command.tolerate(),
                _ if task.kind == Kind::Prepare || command.hook == Some(Hook::Members) => {
                    task.start_times.insert(place.service.clone(), self.observed.members[node].started.clone());
                    // Its own step follows, and may be what it lacks.
                    if self.is_failing(node) {
                        command.tolerate();
                    }
                }
                _ => {}
            }
            commands.push(command);
        }
        task.commands = commands;
        if let (Kind::Reload, &[node]) = (task.kind, step.subjects.as_slice())
            && self.is_down(node)
        {
            let super::Node { place, member, .. } = self.wanted.nodes[node];
            let start = Action::Start { services: vec![&place.service], build: false, recreate: true, upgrade: false };
            (task.kind, task.commands) = (Kind::Restart, Command::all(&member.platform(place), &[start]));
            task.what = format!("recreate {}, which is down and cannot reload", place.service);
        }
        // One that failed before may need later steps. The gates of its component wait for it.
        if task.kind == Kind::Restart
            && !step.starts.iter().any(|node| self.runs_once(*node))
            && self.restarts_only(&self.wanted.step(Cow::Borrowed(&task)), |node| self.is_failing(node))
        {
            task.waits.clear();
        }
        let outage = self.outage(step);
        Decision::Do(vec![Work { step: self.wanted.step(Cow::Owned(task)), position: Some(position), outage }])
    }
}
