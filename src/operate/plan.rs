//! From the state of the hosts to the tasks of one run.

use std::collections::{BTreeMap, BTreeSet};

use super::gates::{add_gates, defer_waits, up_after};
use super::live::{self, Live, Scope, State};
use super::member::{Place, Runner, members};
use super::observe::{Health, Observer};
use super::state::Run;
use super::task::{Kind, Task};
use super::{Cluster, Console, Failure, Options, repair, resume};
use crate::diagnostic::Diagnostic;
use crate::diff::impact::{Class, DataChange, Impact};
use crate::diff::model::Change;
use crate::diff::{Side, effects};
use crate::system::Program;

/// What `hacc apply` is going to do.
pub struct Plan {
    pub old: Side,
    pub new: Side,
    pub observer: Observer,
    pub live: Live,
    pub changes: Vec<Change>,
    pub data: Vec<DataChange>,
    /// The start of members that should run. The journal lacks them: each run finds its own.
    pub starts: Vec<Task>,
    pub run: Run,
    /// Whether `run` is the last one of the journal.
    pub is_resumed: bool,
    /// By id.
    pub deletions: BTreeMap<String, Deletion>,
}

/// A task that destroys data.
pub struct Deletion {
    /// The generation that had the data.
    pub generation: u32,
    /// The data, in words.
    pub destroys: &'static str,
    pub task: Task,
}

impl Plan {
    /// Asks the operator, after the preview.
    pub fn require_consent(&self, options: &Options, is_playbook: bool, console: &dyn Console) -> Result<(), Failure> {
        // The steps of a move are irreversible, and have their own question. The playbook answers it by default.
        let needs_flag = |of: &&DataChange| of.last_copy && (is_playbook || !of.is_move) && !self.is_resumed;
        let abandoned: BTreeSet<&String> = self.data.iter().filter(needs_flag).map(|of| &of.component).collect();
        if abandoned.iter().all(|name| options.abandon.contains(name)) {
            return console.confirm("Apply this?", false);
        }
        let names: Vec<&str> = abandoned.into_iter().map(String::as_str).collect();
        let message = format!("this takes the last copy of the data of `{}` out of service", names.join("`, `"));
        let refusal = Diagnostic::new("last-copy", message)
            .note("nothing was changed. DATA in the plan says where the data are, and how to keep them in service")
            .help(format!("to go on without them, pass --abandon {}", names.join(",")));
        Err(Failure::Stopped(vec![refusal]))
    }

    /// The tasks of the run that are not done.
    pub fn left(&self) -> &[Task] {
        self.run.tasks.get(self.run.done..).unwrap_or_default()
    }
}

impl Cluster<'_> {
    /// Asks the members for their health, and plans the run.
    pub(super) fn plan(&self) -> Result<Plan, Failure> {
        let (mut old, new) = self.compare(self.base())?;
        let runs = self.journal.runs.iter().map(|run| Ok((run, self.compare(&self.builds[&run.generation])?)));
        let mut unfinished = runs.collect::<Result<Vec<_>, Failure>>()?;
        let observer = Observer::new([&old, &new].into_iter().chain(unfinished.iter().map(|(_, (side, _))| side)));
        let live = live::probe(&self.fleet, &old.checked, Scope::All);
        let mut health = Health::of(&live);
        let further = observer.members.keys().filter(|place| !unfinished.is_empty() && !health.0.contains_key(*place));
        health.0.extend(observer.ask(&self.fleet, further.collect::<Vec<_>>()).0);
        for side in unfinished.iter_mut().map(|(_, (side, _))| side).chain([&mut old]) {
            side.turns = health.0.keys().map(|place| (place.service.clone(), health.turn(place))).collect();
        }
        for (run, (side, _)) in &mut unfinished {
            let begun = run.tasks.iter().take(run.begun).flat_map(|task| task.places(|of| &of.starts));
            // A playbook without a journal has recorded no tasks.
            let unrecorded = members(side).into_keys().filter(|_| run.tasks.is_empty());
            side.unfinished = Some(begun.chain(unrecorded).map(|place| place.service).collect());
        }

        let difference = effects(&old, &new);
        let is_target = |run: &&Run| self.is_target(&self.builds[&run.generation]);
        let resumed = self.journal.runs.last().filter(is_target).filter(|run| !run.tasks.is_empty());
        let mut up: BTreeSet<Place> = members(&old).into_keys().collect();
        let mut tasks = tasks_of(&difference.impact, [&old, &new], &observer)?;
        let mut data = difference.impact.data.clone();
        let mut outages = difference.impact.outages.clone();
        for (run, (side, target)) in unfinished.iter().take(unfinished.len() - usize::from(resumed.is_some())) {
            let begun = || run.tasks.iter().take(run.begun);
            up.extend(
                begun().flat_map(|task| task.places(|of| &of.starts)).filter(|of| health.state(of) != State::Absent),
            );
            let onward = effects(side, target).impact;
            // An upgrade can be given up until a member has started with the new release.
            let has_converted = begun().any(|task| task.irreversible && task.kind != Kind::Upgrade);
            if run.tasks.is_empty() || run.begun > 0 && (!onward.refused || has_converted) {
                tasks = resume::merge(tasks, run, tasks_of(&onward, [side, target], &observer)?, &observer.members);
                // Clients may have written to the nodes that the unfinished change has started.
                let started: BTreeSet<&String> =
                    begun().flat_map(|task| &task.commands).flat_map(|of| &of.starts).collect();
                let has_run = |of: &DataChange| of.last_copy && of.nodes.iter().any(|node| started.contains(node));
                data.extend(onward.data.into_iter().filter(|of| has_run(of) && !data.contains(of)).collect::<Vec<_>>());
                outages
                    .extend(onward.outages.into_iter().filter(|outage| !outages.contains(outage)).collect::<Vec<_>>());
            }
        }

        let wanted: BTreeSet<Place> = members(&new).into_keys().collect();
        up.retain(|place| wanted.contains(place) || health.state(place) != State::Absent);
        let run = resumed.map(|run| resume::reorder(run.clone(), &up, &health, &observer));
        let mut run = run.unwrap_or_else(|| {
            tasks.extend(self.reinstalls(&difference.impact, &tasks, &(&up & &wanted), &observer));
            outages.extend(self.repair_drift(&mut tasks, &live, &(&up & &wanted), &observer));
            tasks.extend(repair::imports(&live, &wanted, &health, &observer));
            tasks.splice(0..0, repair::restarts(&up, &tasks, &health, &observer));
            tasks.splice(0..0, repair::replicas(&live, &(&up & &wanted), &observer));
            let is_down = |place: &Place| {
                up.contains(place) && health.state(place) != State::Healthy && !observer.serves(place, &up, &health)
            };
            defer_waits(&mut tasks, is_down, &observer);
            add_gates(&mut tasks, up.clone(), &observer);
            let same = self.journal.in_use().next().filter(|_| self.is_target(self.base()));
            Run {
                id: self.journal.serial,
                generation: same.unwrap_or_else(|| self.next_number()),
                tasks,
                outages,
                ..Run::default()
            }
        });

        let mut up = up_after(run.tasks.iter().take(run.done), up);
        let left = run.tasks.get(run.done..).unwrap_or_default();
        // The task that was interrupted knows what its members need.
        let busy: BTreeSet<Place> =
            left.iter().take(run.begun.saturating_sub(run.done)).flat_map(|task| task.places(|of| &of.stops)).collect();
        up.retain(|place| !busy.contains(place) && !self.journal.drained.contains(&place.host));
        // An operator may have stopped a node to copy its data. It must not accept further writes before its step.
        let copied: BTreeSet<&String> = data.iter().filter(|of| of.last_copy).flat_map(|of| &of.nodes).collect();
        up.retain(|place| !(copied.contains(&place.service) && only_stops(left, place)));
        let mut starts = repair::starts(&up, left, &health, &observer);
        let installed = members(&old);
        for task in starts.iter_mut().chain(run.tasks.iter_mut().skip(run.begun)) {
            let had_data =
                task.places(|of| &of.starts).any(|place| installed.get(&place).is_some_and(|of| of.has_storage));
            if had_data && self.is_wiped(&task.host) {
                task.what +=
                    " on a machine that has nothing of this cluster: was it reinstalled, or is its `ssh=` wrong?";
                task.irreversible = true;
            }
        }
        let (changes, deletions, is_resumed) = (difference.model, self.deletions()?, resumed.is_some());
        Ok(Plan { old, new, observer, live, changes, data, starts, run, is_resumed, deletions })
    }

    /// Whether a host has neither the journal that the others have, nor services.
    fn is_wiped(&self, host: &str) -> bool {
        let is_empty = self.hosts.get(host).is_some_and(|host| host.journal.is_none() && host.found.is_none());
        is_empty && self.journal.serial > 0 && self.journal.installed().is_some()
    }

    /// With packages, files reach a node only through `install`: also edited ones, and those that need no step.
    fn reinstalls(&self, impact: &Impact<'_>, tasks: &[Task], up: &BTreeSet<Place>, observer: &Observer) -> Vec<Task> {
        let edited =
            self.hosts.iter().flat_map(|(name, host)| host.edited.iter().map(|(node, _)| Place::new(name, node)));
        let silent =
            impact.effects.iter().filter(|of| of.class == Class::Nothing).map(|of| Place::new(&of.host, &of.service));
        let edited: BTreeSet<Place> = edited.chain(silent).collect();
        let places = &(&edited & up) - &tasks.iter().flat_map(Task::changed).collect();
        let is_packaged = |place: &&Place| matches!(observer.members[*place].runner, Runner::Systemd(_));
        places.iter().filter(is_packaged).map(|place| repair::reinstall(place, up, observer)).collect()
    }

    /// The destructive steps of this change, and those that wait. They come from a new comparison, so what the topology
    /// declares again is never deleted.
    fn deletions(&self) -> Result<BTreeMap<String, Deletion>, Failure> {
        let mut all = BTreeMap::new();
        let waiting = self.journal.undecided.iter().map(|(number, ids)| (*number, Some(ids)));
        for (generation, ids) in waiting.chain(self.journal.in_use().map(|number| (number, None))) {
            let Some(build) = self.builds.get(&generation).filter(|of| !self.is_target(of)) else { continue };
            let (old, new) = self.compare(build)?;
            for of in effects(&old, &new).impact.destructive {
                let is_gone = self
                    .request
                    .lost
                    .iter()
                    .any(|host| host == of.step.host && self.target.files.of(host).next().is_none());
                if ids.is_none_or(|ids| ids.contains(&of.id)) && !is_gone {
                    all.insert(of.id, Deletion { generation, destroys: of.destroys, task: Task::of(&of.step, &new) });
                }
            }
        }
        Ok(all)
    }
}

/// Whether the first of some tasks that concerns a member stops it, and needs nothing of it.
fn only_stops(tasks: &[Task], place: &Place) -> bool {
    let first = tasks.iter().find(|task| task.host == place.host && task.services.contains(&place.service));
    first.is_some_and(|task| {
        task.places(|of| &of.stops).any(|of| of == *place) && task.commands.iter().all(|of| of.only_if.is_none())
    })
}

/// The steps of a comparison as tasks, or why there are none.
fn tasks_of(impact: &Impact<'_>, sides: [&Side; 2], observer: &Observer) -> Result<Vec<Task>, Failure> {
    if impact.refused {
        let refusal = Diagnostic::new("no-steps", "no steps lead from what the hosts run to this topology");
        return Err(refusal
            .note(impact.outages.join("\n"))
            .help("nothing was changed. See docs/operating/changes.md for nodes, and upgrades.md for releases")
            .into());
    }
    let mut tasks: Vec<Task> = impact.steps.iter().map(|step| Task::of(step, sides[1])).collect();
    let has_moves = impact.data.iter().any(|of| of.last_copy && of.is_move);
    for effect in &impact.effects {
        let place = Place::new(&effect.host, &effect.service);
        let Some(member) = observer.members.get(&place).filter(|member| member.has_data) else { continue };
        let [from, to] = sides.map(|side| {
            let component = side.checked.system.components.values().find(|of| of.name.value == member.component);
            component.and_then(|component| component.release.version.known())
        });
        let has_other_image = effect.class == Class::Recreate
            && effect.because.iter().any(|of| ["image", "Dockerfile"].contains(&&*of.what));
        // hacc does not know what the image of a service does to its data. RabbitMQ supports no downgrade at all.
        let is_risky = effect.class == Class::DataLost && has_moves
            || member.program == Program::Service && has_other_image
            || member.program.is_store() && to.zip(from).is_some_and(|(to, from)| to < from);
        for task in tasks.iter_mut().filter(|task| is_risky && task.places(|of| &of.starts).any(|of| of == place)) {
            task.irreversible = true;
        }
    }
    Ok(tasks)
}
