//! Which generation each member runs, after changes that were not completed.

use std::collections::{BTreeMap, BTreeSet};

use super::{Health, Journal, Kind, Place, Route, Run, Task};
use crate::operate::live::State;

/// For each member, the generations that it may run. That includes those in which it does not exist.
pub(super) struct Generations<'a> {
    base: u32,
    runs: &'a [Run],
    /// Without the members that have only `base`.
    changed: BTreeMap<Place, BTreeSet<u32>>,
}

/// What an unfinished change has done to the membership of a node.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Membership {
    /// It may have joined, so its data are those of the cluster.
    Started,
    /// Its cluster may have forgotten it.
    InDoubt,
    Forgotten,
}

/// The services that may have started with a generation. `None`: all, because the playbook has recorded no tasks.
pub fn started_with(journal: &Journal, generation: u32) -> Option<BTreeSet<String>> {
    let (mut earlier, mut started) = (BTreeSet::new(), BTreeSet::new());
    for run in &journal.runs {
        if run.generation == generation && run.tasks.is_empty() {
            return None;
        }
        let commands = run.begun().iter().filter(|task| !task.surrounds_change()).flat_map(|task| &task.commands);
        for command in commands.filter(|of| of.generation.is_none() && !of.files.is_empty()) {
            earlier.extend(&command.starts);
            // A reload completes the generation of a member that an earlier run has started with the same image.
            let own = command.files.iter().filter(|name| run.generation == generation && earlier.contains(name));
            started.extend(own.cloned());
        }
    }
    Some(started)
}

/// The members that a task takes towards the generation of its run.
fn moved(task: &Task) -> impl Iterator<Item = Place> {
    let commands = task.commands.iter().filter(|of| of.generation.is_none() && !task.surrounds_change());
    // Earlier releases do not tell a removal from a stop.
    let is_bare = task.id.is_empty() && task.kind == Kind::Membership;
    let services = commands.flat_map(move |of| of.files.iter().chain(if is_bare { &of.stops } else { &of.removes }));
    let services = services.chain(task.services.iter().filter(|_| task.kind == Kind::Manual));
    // A broker that is forgotten may be on a lost host, where no task has removed it.
    let forgotten =
        task.subjects.iter().filter(|_| task.kind == Kind::Membership && task.irreversible && !task.is_repair);
    services.map(|name| Place::new(&task.host, name)).chain(forgotten.cloned())
}

impl<'a> Generations<'a> {
    /// Follows `runs`, which began with the generation `base`.
    pub fn after<'p>(
        base: u32,
        runs: &'a [Run],
        all: &(impl Iterator<Item = &'p Place> + Clone),
        health: &Health,
    ) -> Self {
        let mut found = Self { base, runs, changed: BTreeMap::new() };
        for run in runs {
            let left = run.tasks.iter().skip(run.done).filter(|task| !task.surrounds_change());
            // Earlier releases do not record which broker a task forgets.
            let is_vague =
                left.clone().any(|task| task.id.is_empty() && task.kind == Kind::Membership && task.irreversible);
            let partial: BTreeSet<Place> =
                left.flat_map(|task| task.changed().chain(task.subjects.iter().cloned())).collect();
            for place in run.begun().iter().flat_map(moved) {
                if partial.contains(&place) || is_vague {
                    found.add(place, run.generation);
                } else {
                    found.changed.insert(place, [run.generation].into());
                }
            }
            // The playbook replaced all files before its first step.
            for place in all.clone().filter(|_| run.tasks.is_empty()) {
                found.add(place.clone(), run.generation);
            }
        }
        // A hook brings the files of its generation, and a member reads them when it starts.
        for (n, run) in runs.iter().enumerate() {
            for task in run.begun().iter().filter(|task| task.surrounds_change()) {
                for (service, time) in &task.start_times {
                    let place = Place::new(&task.host, service);
                    let now = health.0.get(&place).filter(|now| now.state != State::Absent);
                    let has_started = now.is_some_and(|now| now.state == State::Stopped || now.started != *time);
                    let mut later = runs[n..].iter().flat_map(|run| run.tasks.iter().take(run.done));
                    if has_started && !later.any(|task| task.kind == Kind::Restart && moved(task).any(|of| of == place))
                    {
                        found.add(place, run.generation);
                    }
                }
            }
        }
        found
    }

    /// Where it is in doubt whether a member exists, its host knows.
    pub fn settle(&mut self, routes: &[(u32, &Route)], health: &Health) {
        for (place, all) in
            self.changed.iter_mut().filter(|(place, _)| !matches!(health.state(place), State::Absent | State::Unknown))
        {
            let has_it = |generation: &u32| {
                routes.iter().any(|(of, route)| of == generation && route.members.contains_key(place))
            };
            if all.iter().any(has_it) {
                all.retain(has_it);
            }
        }
    }

    fn add(&mut self, place: Place, generation: u32) {
        self.changed.entry(place).or_insert_with(|| [self.base].into()).insert(generation);
    }

    /// Whether a member may run a generation.
    pub fn has(&self, place: &Place, generation: u32) -> bool {
        self.changed.get(place).map_or(generation == self.base, |all| all.contains(&generation))
    }

    /// What the runs have last done to the membership of a node. `None`: nothing.
    pub fn membership(&self, place: &Place) -> Option<Membership> {
        let tasks =
            self.runs.iter().flat_map(|run| run.begun().iter().enumerate().map(|(n, task)| (task, n < run.done)));
        let mut own =
            tasks.filter(|(task, _)| task.kind == Kind::Membership && !task.is_repair && task.subjects.contains(place));
        let mut last = None;
        for (task, is_done) in &mut own {
            if task.places(|of| &of.starts).next().is_some() {
                last = Some(Membership::Started);
            } else if task.forgets() {
                last = Some(if is_done { Membership::Forgotten } else { Membership::InDoubt });
            }
        }
        last
    }

    /// Whether a run away from a generation has done a task.
    pub fn has_done(&self, generation: u32, task: &Task) -> bool {
        let mut later =
            self.runs.iter().rev().take_while(|run| generation == self.base || run.generation != generation);
        later.any(|run| run.tasks.iter().take(run.done).any(|done| done.is(task)))
    }

    /// Whether a task that has begun with a generation meets a condition. The playbook may have done anything.
    pub fn has_begun(&self, generation: u32, is_meant: impl Fn(&Task) -> bool) -> bool {
        let mut runs = self.runs.iter().filter(|run| run.generation == generation);
        runs.any(|run| run.tasks.is_empty() || run.begun().iter().any(|task| task.around.is_none() && is_meant(task)))
    }
}
