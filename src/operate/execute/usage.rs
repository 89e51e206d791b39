//! Asks whether the proxies use members that have restarted.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::PoisonError;
use std::time::{Duration, Instant};

use super::Executor;
use crate::operate::build::Build;
use crate::operate::live::{Member, State, serving};
use crate::operate::planner::{Job, Journal, Kind, Place, SETTLE_SECONDS, Task, Usage, Wanted};

/// What a run has done to the servers of proxies, and to the proxies.
pub(super) struct Rollout<'a> {
    executor: &'a Executor<'a>,
    /// The generations in use.
    earlier: Vec<&'a Build>,
    /// The members that have their new files.
    changed: BTreeSet<Place>,
    /// The members that the run has started, each with the time from which the proxies use it. `None`: it is not healthy yet.
    rising: BTreeMap<Place, Option<Instant>>,
    /// The healthy members that do not tell a role, each with whether it has no check. Those that do have answered a login.
    silent: BTreeMap<Place, bool>,
}

impl<'a> Rollout<'a> {
    pub fn new(executor: &'a Executor<'a>, wanted: &Wanted<'_>, journal: &Journal) -> Self {
        let done = journal.runs.iter().flat_map(|run| run.tasks.iter().take(run.done));
        let mut changed: BTreeSet<Place> = done.flat_map(|task| task.places(|of| &of.files)).collect();
        let tasks = wanted
            .steps
            .iter()
            .map(|step| &*step.task)
            .filter(|task| !matches!(task.kind, Kind::Configure | Kind::Complete));
        for place in tasks.filter(|task| !wanted.is_done(task)).flat_map(Task::changed) {
            changed.remove(&place);
        }
        let earlier = journal.in_use().filter_map(|number| executor.builds.get(&number)).collect();
        Self { executor, earlier, changed, rising: BTreeMap::new(), silent: BTreeMap::new() }
    }

    /// Notes commands that have succeeded.
    pub fn record(&mut self, job: &Job<'_>) {
        let place = |service: &String| Place::new(&job.task.host, service);
        for command in job.commands {
            self.changed.extend(command.files.iter().filter(|_| command.generation.is_none()).map(place));
            self.rising.extend(command.starts.iter().map(|service| (place(service), None)));
        }
    }

    /// Notes an answer.
    pub fn observe(&mut self, place: &Place, member: &Member) {
        self.silent.remove(place);
        if member.state == State::Healthy {
            self.silent.extend(member.role.is_none().then(|| (place.clone(), member.is_unchecked)));
            if self.rising.get(place) == Some(&None) {
                self.rises(place);
            }
        }
    }

    /// Notes that the proxies can see a member's recovery from now on.
    fn rises(&mut self, place: &Place) {
        // Its proxies have no opinion of the old process left, so their state tells when they use it.
        let is_marked = self.executor.marked_down.lock().unwrap_or_else(PoisonError::into_inner).contains(place);
        let member = self.executor.observer.members.get(place).filter(|_| !is_marked);
        let rise = Duration::from_millis(member.map_or(0, |member| member.rise_ms));
        self.rising.insert(place.clone(), Some(Instant::now() + rise.min(Duration::from_secs(SETTLE_SECONDS))));
    }

    /// As [`Hosts::usage`](crate::operate::planner::Hosts::usage).
    pub fn usage(&mut self, places: &[(&Place, bool)]) -> Usage {
        let Executor { fleet, target, .. } = *self.executor;
        let changed = || places.iter().filter(|(_, is_changed)| *is_changed).map(|(place, _)| *place);
        let unused = |(name, why): (String, String)| {
            changed().find(|place| place.service == name).map_or(Usage::Used, |place| Usage::Unused(place.clone(), why))
        };
        let servers: BTreeMap<&str, bool> =
            changed().filter_map(|place| Some((place.service.as_str(), *self.silent.get(place)?))).collect();
        if !servers.is_empty()
            && let Some(Usage::Unused(place, why)) =
                serving::not_ready(fleet, &target.side.checked, &servers).map(unused)
        {
            self.rises(&place);
            return Usage::Unused(place, why);
        }
        // Until its next check, a proxy has only its opinion of the old process.
        let risen = places.iter().filter_map(|(place, _)| *self.rising.get(*place)?).max();
        if let Some(pause) = risen.and_then(|risen| risen.checked_duration_since(Instant::now())) {
            self.executor
                .say(&format!("      waiting {} s, until the proxies use the other nodes again", pause.as_secs() + 1));
            std::thread::sleep(pause);
        }
        if servers.is_empty() {
            return Usage::Used;
        }
        let is_outdated = |host: &str, proxy: &str| {
            let is_packaged = fleet.machines.get(host).is_some_and(|machine| machine.packages);
            let folder = format!("{host}/{}", if is_packaged { "etc" } else { proxy });
            !self.changed.contains(&Place::new(host, proxy))
                && self.earlier.iter().any(|old| old.files.of(&folder).ne(target.files.of(&folder)))
        };
        let earlier: Vec<_> = self.earlier.iter().map(|old| &*old.side.checked).collect();
        serving::unused(fleet, &earlier, &target.side.checked, &servers.into_keys().collect(), is_outdated)
            .map_or(Usage::Used, unused)
    }
}
