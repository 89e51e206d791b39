//! What a run has to reach: its members and its steps. Other types of the planner refer to both by their positions here.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use super::generations::{Generations, Membership, started_with};
use super::merge::Merged;
use super::repair::{Findings, add_repairs};
use super::{Health, Hook, Journal, Kind, Member, Members, Place, Route, Run, Task};
use crate::diff::impact::DataChange;
use crate::operate::live::State;

/// A change, and what is known before it begins.
pub struct Change<'a, 'c> {
    /// What earlier runs have done.
    pub journal: &'a Journal,
    /// The number of the target.
    pub generation: u32,
    /// The members of the target.
    pub members: &'a Members,
    /// From each generation in use, the oldest first.
    pub routes: &'c [(u32, &'a Route)],
    /// The hosts that are not contacted. Their steps are left out.
    pub lost: &'c BTreeSet<String>,
    /// The hosts that had members, and have nothing of the cluster.
    pub wiped: &'c BTreeSet<String>,
    /// The states of the members of all those generations.
    pub health: &'c Health,
    /// What is wrong besides.
    pub findings: &'c Findings,
}

/// A member of any generation in use, or of the target.
#[derive(Clone, Copy, Debug)]
#[allow(clippy::struct_excessive_bools, reason = "independent facts")]
pub struct Node<'a> {
    /// Its host and name.
    pub place: &'a Place,
    /// As the oldest generation that has it says.
    pub member: &'a Member,
    /// As the target says, or else the newest generation that has it.
    pub(super) newest: &'a Member,
    /// Its position in [`Wanted::components`].
    pub component: usize,
    /// Whether it has to be healthy at the end.
    pub is_wanted: bool,
    /// Whether its host is not contacted.
    pub is_lost: bool,
    /// Whether the run starts it when it is down.
    pub(super) is_tended: bool,
    /// Whether the target lacks it.
    pub(super) is_leaving: bool,
    /// Whether it was part of the cluster before the run.
    pub(super) existed: bool,
    /// Whether it existed, or is a member of a store that an unfinished change has removed and not yet forgotten.
    pub(super) is_listed: bool,
    /// The generation with which it can be created again before its own step.
    pub(super) origin: Option<u32>,
    /// Whether an earlier run has changed it, and this one does not.
    pub(super) is_changed: bool,
    /// Whether its host has missed a change.
    pub(super) is_behind: bool,
    /// Whether it had data on a machine that has lost them.
    pub(super) is_wiped: bool,
    /// Whether it has the last copy of data that the change takes out of service.
    pub(super) has_last_copy: bool,
    /// When it started, if it has not read the files that a hook of another change gave it.
    pub(super) started_before_hook: Option<&'a String>,
    /// Whether it needs `configure`, apart from the change.
    pub(super) is_unconfigured: bool,
    /// Whether the run configures it also without a step for that.
    pub(super) may_configure: bool,
    /// A node of its component in the generation with the fewest nodes, and in that with the most.
    sizes: [&'a Member; 2],
}

impl Node<'_> {
    /// How many of `total` nodes its component needs. While it grows or shrinks, `needs=` of the larger size counts.
    pub(super) const fn needed(&self, total: usize) -> usize {
        let [smallest, largest] = self.sizes;
        if total <= smallest.voters { smallest.needed(total) } else { largest.needed(total) }
    }
}

/// A task, with the positions of its members.
#[derive(Clone, Debug)]
pub struct Step<'a> {
    /// What is done.
    pub task: Cow<'a, Task>,
    pub(super) stops: Vec<usize>,
    pub(super) starts: Vec<usize>,
    pub(super) subjects: Vec<usize>,
    pub(super) services: Vec<usize>,
}

/// The goal of a run.
#[derive(Debug, Default)]
pub struct Wanted<'a> {
    /// Sorted by place.
    pub nodes: Vec<Node<'a>>,
    /// The nodes of each component, with its witnesses. A `register` container is alone.
    pub components: Vec<Vec<usize>>,
    /// The nodes of each component that runs once, by its name.
    pub(super) once: BTreeMap<&'a str, Vec<usize>>,
    /// In the order for a healthy cluster.
    pub steps: Vec<Step<'a>>,
    /// The generation that the run installs. `None`: it is maintenance.
    pub generation: Option<u32>,
    /// Whether there is no other generation to return to.
    pub(super) is_last_resort: bool,
    /// Whether `hacc rollback` has chosen the target.
    pub is_rollback: bool,
    /// The unfinished run that this one continues.
    pub resumed: Option<&'a Run>,
    /// Who starts empty, and which data leave the service.
    pub data: Vec<DataChange>,
    /// The outages that the routes announce.
    pub outages: Vec<String>,
}

impl<'a> Wanted<'a> {
    /// Repairs and awaits only the components that the change is about. The others stay as they are.
    pub fn narrow(&mut self) {
        let steps = self.steps.iter().filter(|step| !step.task.is_repair);
        let changed: BTreeSet<usize> =
            steps.flat_map(|step| &step.subjects).map(|node| self.nodes[*node].component).collect();
        let mut others = BTreeSet::new();
        for node in self.nodes.iter_mut().filter(|node| !changed.contains(&node.component)) {
            (node.is_wanted, node.is_tended, node.may_configure) = (false, false, false);
            others.insert(node.place);
        }
        self.leave_out(|task| task.is_repair && task.subjects.iter().all(|place| others.contains(place)));
    }

    /// The goal of a change.
    ///
    /// # Errors
    /// Why no steps lead from a generation in use to the target, a sentence each.
    pub fn change(change: &Change<'a, '_>) -> Result<Self, Vec<String>> {
        let Change { journal, generation, members, routes, lost, wiped, health, .. } = *change;
        let resumed = journal.runs.last().filter(|run| run.generation == generation && run.is_continuable());
        let earlier = &journal.runs[..journal.runs.len() - usize::from(resumed.is_some())];
        let mut wanted = Self::of(routes.iter().map(|(_, route)| &route.members).chain([members]));
        let base = routes.first().map_or(generation, |(number, _)| *number);
        let mut at = Generations::after(base, earlier, &wanted.nodes.iter().map(|node| node.place), health);
        at.settle(routes, health);

        let mut merged = Merged::default();
        for &(number, route) in routes {
            let is_base = number == base;
            if route.refused && (is_base || wanted.nodes.iter().any(|node| at.has(node.place, number))) {
                return Err(route.outages.clone());
            }
            let changed = merged.add_route(number, route, &at, is_base);
            if is_base || !changed.is_empty() {
                // Clients may have written to the nodes that an unfinished change has started.
                let started = started_with(journal, number).unwrap_or_default();
                let has_run = |node: &String| started.contains(node);
                let data = route.data.iter().filter(|of| is_base || of.last_copy && of.nodes.iter().any(has_run));
                add_new(&mut wanted.data, data);
                // The others are about components that the unfinished change has not reached.
                let is_news =
                    |outage: &&String| is_base || changed.iter().any(|name| outage.contains(&format!("`{name}`")));
                add_new(&mut wanted.outages, route.outages.iter().filter(is_news));
            }
        }
        merged.add_announced(resumed.map_or(&[], |run| &run.tasks));
        let mut tasks = merged.due(!earlier.is_empty());

        for node in &mut wanted.nodes {
            let place = node.place;
            let own = || routes.iter().filter(|(number, _)| at.has(place, *number));
            let with = || own().filter(|(_, route)| route.members.contains_key(place));
            // In doubt, its host knows whether it exists.
            node.existed =
                with().next().is_some() && (with().count() == own().count() || health.state(place) != State::Absent);
            let may_count = node.member.program.is_store() && at.membership(place) != Some(Membership::Forgotten);
            node.is_listed = node.existed || may_count && with().next().is_some();
            node.origin = with().rfind(|(_, route)| !route.unknown_on.contains(&place.host)).map(|(number, _)| *number);
            node.is_lost = lost.contains(&place.host);
            node.is_tended = !node.is_lost && !journal.drained.contains(&place.host);
            node.is_leaving = !members.contains_key(place);
            node.is_wanted = node.is_tended && !node.is_leaving;
            node.is_changed = routes.iter().skip(1).any(|(number, _)| at.has(place, *number))
                && node.existed
                && !tasks.iter().any(|task| !task.surrounds_change() && task.subjects.contains(place));
            node.is_behind = journal.runs.iter().any(|run| run.of_returned.as_ref() == Some(&place.host));
            node.is_wiped = wiped.contains(&place.host) && node.member.has_storage && node.existed;
            let mut times = earlier.iter().flat_map(Run::begun).filter_map(|task| task.start_times.get(&place.service));
            let running = health.0.get(place).filter(|now| now.state != State::Stopped);
            node.started_before_hook = times.find(|time| running.is_some_and(|now| now.started == **time));
            node.may_configure = node.is_wanted && node.newest.configure.is_some();
            node.is_unconfigured = journal.unconfigured.contains(place)
                || change.findings.missing_definitions.contains(&node.member.component);
            node.has_last_copy = wanted.data.iter().any(|of| of.last_copy && of.nodes.contains(&place.service));
        }
        add_repairs(&mut tasks, &wanted, change);
        (wanted.generation, wanted.resumed) = (Some(generation), resumed);
        wanted.is_last_resort = journal.installed().is_none_or(|installed| installed == generation);
        wanted.is_rollback = journal.rollback_to.is_some();
        for task in tasks {
            let mut step = wanted.step(task);
            if step.starts.iter().any(|node| wanted.nodes[*node].is_wiped) {
                step.task.to_mut().mark_wiped();
            }
            if wanted.is_rollback || journal.installed() == Some(generation) && !step.task.is_repair {
                super::release::skip(&mut step, &wanted);
            }
            wanted.steps.push(step);
        }
        Ok(wanted)
    }

    /// The goal of maintenance: these tasks, and then the health of some members. With `start`, the run starts those.
    pub fn maintenance(
        members: &'a Members,
        lost: &BTreeSet<String>,
        tasks: Vec<Task>,
        healthy: &BTreeSet<Place>,
        start: bool,
    ) -> Self {
        let mut wanted = Self::of([members].into_iter());
        for node in &mut wanted.nodes {
            node.is_lost = lost.contains(&node.place.host);
            node.is_wanted = healthy.contains(node.place) && !node.is_lost;
            node.is_tended = node.is_wanted && start;
        }
        for task in tasks {
            wanted.push(task);
        }
        wanted
    }

    fn of(generations: impl Iterator<Item = &'a Members>) -> Self {
        let mut all: BTreeMap<&Place, (&'a Member, &'a Member)> = BTreeMap::new();
        let mut sizes: BTreeMap<&String, [&'a Member; 2]> = BTreeMap::new();
        for (place, member) in generations.flatten() {
            let [smallest, largest] = sizes.entry(&member.cluster).or_insert([member; 2]);
            if member.voters < smallest.voters {
                *smallest = member;
            } else if member.voters > largest.voters {
                *largest = member;
            }
            all.entry(place).or_insert((member, member)).1 = member;
        }
        let (mut wanted, mut components) = (Self::default(), BTreeMap::new());
        for (place, (member, newest)) in all {
            let count = components.len();
            let component = *components.entry((&member.cluster, member.is_register.then_some(place))).or_insert(count);
            wanted.components.resize_with(components.len(), Vec::new);
            wanted.components[component].push(wanted.nodes.len());
            if newest.runs_once {
                wanted.once.entry(&newest.component).or_default().push(wanted.nodes.len());
            }
            wanted.nodes.push(Node {
                place,
                member,
                newest,
                component,
                is_wanted: false,
                is_lost: false,
                is_tended: false,
                is_leaving: false,
                existed: true,
                is_listed: true,
                origin: None,
                is_changed: false,
                is_behind: false,
                is_wiped: false,
                has_last_copy: false,
                started_before_hook: None,
                is_unconfigured: false,
                may_configure: false,
                sizes: sizes[&member.cluster],
            });
        }
        wanted
    }

    /// Leaves out some steps. A member whose `configure` is among them gets it in a later run.
    pub fn leave_out(&mut self, is_meant: impl Fn(&Task) -> bool) {
        for step in self.steps.extract_if(.., |step| is_meant(&step.task)) {
            for node in step.services.iter().filter(|_| step.task.runs(Hook::Configure)) {
                (self.nodes[*node].is_unconfigured, self.nodes[*node].may_configure) = (true, false);
            }
        }
        for node in &mut self.nodes {
            node.may_configure &= super::configure(node.place, node.newest).is_some_and(|task| !is_meant(&task));
        }
    }

    /// Appends a step.
    pub fn push(&mut self, task: Task) {
        self.steps.push(self.step(Cow::Owned(task)));
    }

    /// Whether the run that this one continues has done a task.
    pub fn is_done(&self, task: &Task) -> bool {
        !task.is_repair && self.resumed.is_some_and(|run| run.tasks.iter().take(run.done).any(|done| done.is(task)))
    }

    /// Whether a step that changes members is left.
    pub fn has_steps(&self) -> bool {
        self.steps.iter().any(|step| step.task.changes_members() && !self.is_done(&step.task))
    }

    /// The position of a member.
    pub fn find(&self, host: &str, service: &str) -> Option<usize> {
        self.nodes
            .binary_search_by(|node| (node.place.host.as_str(), node.place.service.as_str()).cmp(&(host, service)))
            .ok()
    }

    pub(super) fn step<'t>(&self, task: Cow<'t, Task>) -> Step<'t> {
        let positions = |names: &mut dyn Iterator<Item = &String>| {
            let mut found: Vec<usize> = names.filter_map(|name| self.find(&task.host, name)).collect();
            found.sort_unstable();
            found.dedup();
            found
        };
        Step {
            stops: positions(&mut task.commands.iter().flat_map(|of| &of.stops)),
            starts: positions(&mut task.commands.iter().flat_map(|of| &of.starts)),
            services: positions(&mut task.services.iter()),
            subjects: task.subjects.iter().filter_map(|of| self.find(&of.host, &of.service)).collect(),
            task,
        }
    }

    /// The position of a node's `before-change` hook.
    pub(super) fn hook_of(&self, node: usize) -> Option<usize> {
        self.steps.iter().position(|step| step.task.kind == Kind::Prepare && step.services.contains(&node))
    }

    /// All nodes of a node's component.
    pub fn component_of(&self, node: usize) -> &[usize] {
        &self.components[self.nodes[node].component]
    }

    /// The components whose last copy of data leaves the service. A move has its own question.
    pub fn abandoned(&self) -> BTreeSet<&str> {
        let data = self.data.iter().filter(|of| of.is_abandoned() && self.resumed.is_none());
        data.map(|of| of.component.as_str()).collect()
    }
}

fn add_new<'t, T: Clone + PartialEq + 't>(all: &mut Vec<T>, more: impl Iterator<Item = &'t T>) {
    let new: Vec<T> = more.filter(|item| !all.contains(item)).cloned().collect();
    all.extend(new);
}
