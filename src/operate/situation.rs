//! Collects all that the planner needs before a change: what runs, and the routes from there to the target.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::build::used_hosts;
use super::live::{self, Live, Scope};
use super::observe::Observer;
use super::planner::{Findings, Health, Members, Place, Route, Task, members, started_with};
use super::{Cluster, Failure};
use crate::diff::model::Change;
use crate::diff::{Side, effects};

/// A cluster before a change.
pub struct Situation {
    /// The installed generation.
    pub old: Side,
    /// The target.
    pub new: Side,
    /// The number of the target.
    pub generation: u32,
    /// The members of the target.
    pub members: Members,
    /// From each generation in use, the oldest first.
    pub routes: Vec<(u32, Route)>,
    /// From `old` to `new`.
    pub changes: Vec<Change>,
    /// By id.
    pub deletions: BTreeMap<String, Deletion>,
    pub observer: Observer,
    pub live: Live,
    pub health: Health,
    pub findings: Findings,
    /// The hosts that are not contacted.
    pub lost: BTreeSet<String>,
    /// As [`Cluster::wiped`].
    pub wiped: BTreeSet<String>,
}

/// A task that destroys data.
pub struct Deletion {
    /// The data, in words.
    pub destroys: &'static str,
    /// Its parts on other hosts. They name no generation, so the journal keeps the id until `task` is done.
    earlier: Vec<Task>,
    pub task: Task,
}

impl Deletion {
    /// All its parts, in order.
    pub fn tasks(&self) -> impl Iterator<Item = &Task> {
        self.earlier.iter().chain([&self.task])
    }
}

impl Cluster<'_> {
    /// Asks the members for their health, and compares each generation in use with the target.
    pub(super) fn observe(&self) -> Result<Situation, Failure> {
        let numbers = self.journal.distinct_in_use();
        let generation = self
            .journal
            .number_of(|number| self.is_target(&self.builds[&number]))
            .unwrap_or_else(|| self.next_number());
        let (mut old, mut new) = self.compare(self.base())?;
        let unfinished = numbers.iter().skip(1).map(|number| Ok((*number, self.compare(&self.builds[number])?)));
        let mut unfinished = unfinished.collect::<Result<Vec<_>, Failure>>()?;
        // Members can have the secrets of any of them.
        for (_, (side, _)) in &unfinished {
            Arc::make_mut(&mut new.secrets.known).include(&side.secrets.known);
        }
        let observer = Observer::new([&old, &new].into_iter().chain(unfinished.iter().map(|(_, (side, _))| side)));

        let live = live::probe(&self.fleet, &old.checked, Scope::All);
        let mut health = Health::of(&live);
        let again = &observer.converted | &observer.readdressed;
        health.0.retain(|place, _| !again.contains(place));
        let further = observer.members.keys().filter(|place| !unfinished.is_empty() && !health.0.contains_key(*place));
        for (place, member) in observer.ask(&self.fleet, further.chain(&again).collect::<Vec<_>>()).0 {
            health.0.entry(place).or_insert(member);
        }
        for side in unfinished.iter_mut().map(|(_, (side, _))| side).chain([&mut old]) {
            side.turns = health.0.keys().map(|place| (place.service.clone(), health.turn(place))).collect();
        }

        let volumes = live.members.iter().map(|(name, member)| (name.clone(), member.image_volumes.clone()));
        old.image_volumes = volumes.collect();
        new.image_volumes.clone_from(&old.image_volumes);

        let difference = effects(&old, &new);
        let mut routes =
            vec![(numbers.first().copied().unwrap_or(generation), Route::of(&old, &new, difference.impact))];
        for (number, (side, target)) in &mut unfinished {
            let all = || members(side).into_keys().map(|place| place.service).collect();
            side.unfinished = Some(started_with(&self.journal, *number).unwrap_or_else(all));
            side.is_left_over = self.journal.is_left_over(*number);
            routes.push((*number, Route::of(side, target, effects(side, target).impact)));
        }
        for (number, route) in &mut routes {
            let lacks =
                |host: &&String| self.builds.get(number).is_none_or(|build| build.files.of(host).next().is_none());
            route.unknown_on = self.hosts.keys().filter(lacks).cloned().collect();
        }
        let (wiped, lost) = (self.wiped(), self.lost());
        let (changes, members, findings, deletions) =
            (difference.model, members(&new), self.findings(&live), self.deletions(&routes)?);
        Ok(Situation {
            old,
            new,
            generation,
            members,
            routes,
            changes,
            deletions,
            observer,
            live,
            health,
            findings,
            lost,
            wiped,
        })
    }

    fn findings(&self, live: &Live) -> Findings {
        let edited =
            self.hosts.iter().flat_map(|(name, host)| host.edited.iter().map(|(node, _)| Place::new(name, node)));
        let has_other_compose = |host: &&String| {
            let path = format!("{host}/docker-compose.yml");
            self.present(&path) != self.base().files.0.get(&path)
        };
        let other_compose = self.hosts.keys().filter(has_other_compose).cloned().collect();
        Findings { edited: edited.collect(), other_compose, ..Findings::of(live) }
    }

    /// The destructive steps of this change, and those that wait. They come from a new comparison, so what the topology
    /// declares again is never deleted.
    fn deletions(&self, routes: &[(u32, Route)]) -> Result<BTreeMap<String, Deletion>, Failure> {
        let mut all = BTreeMap::new();
        let mut add = |generation: u32, route: &Route, ids: Option<&BTreeSet<String>>| {
            for steps in route.deletions.chunk_by(|(a, _), (b, _)| a.id == b.id) {
                let [earlier @ .., (task, destroys)] = steps else { continue };
                let has_host = !self.request.lost.contains(&task.host)
                    || used_hosts(self.target.system()).iter().any(|host| host.name.value == task.host);
                if has_host && ids.is_none_or(|ids| ids.contains(&task.id)) {
                    let earlier = earlier.iter().map(|(task, _)| task.clone()).collect();
                    let task = Task { generation: Some(generation), ..task.clone() };
                    all.insert(task.id.clone(), Deletion { destroys, earlier, task });
                }
            }
        };
        for (generation, ids) in &self.journal.undecided {
            let Some(build) = self.builds.get(generation).filter(|of| !self.is_target(of)) else { continue };
            let (old, new) = self.compare(build)?;
            add(*generation, &Route::of(&old, &new, effects(&old, &new).impact), Some(ids));
        }
        let is_new = |number: u32| self.builds.get(&number).is_some_and(|of| !self.is_target(of));
        for (generation, route) in
            routes.iter().filter(|(number, _)| is_new(*number) && !self.journal.is_left_over(*number))
        {
            add(*generation, route, None);
        }
        Ok(all)
    }
}
