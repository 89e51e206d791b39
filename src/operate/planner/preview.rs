//! The steps of a run in which every step succeeds, and every member that is awaited becomes healthy.

use std::collections::BTreeSet;

use super::{Consent, Decision, Journal, Kind, Observed, Progress, Run, Stop, Task, Usage, WaitKind, Wanted, next};
use crate::operate::live::{Member, State};
use crate::system::Program;

/// What a run is going to do, unless the cluster changes meanwhile.
#[derive(Debug, Default)]
pub struct Preview {
    /// In order.
    pub tasks: Vec<Task>,
    /// The outages that no route announces.
    pub outages: BTreeSet<String>,
}

/// Asks the planner for each step, without hosts.
///
/// # Errors
/// Why the run would stop even then.
pub fn preview(wanted: &Wanted<'_>, mut observed: Observed) -> Result<Preview, Stop> {
    let (mut progress, consent, mut preview) = (Progress::of(wanted), Consent::default(), Preview::default());
    let healthy = |was: &Member| Member {
        state: State::Healthy,
        is_primary: was.is_primary,
        vips: was.vips.clone(),
        ..Member::default()
    };
    observed.usage = Usage::Used;
    // The cause as the hosts have reported it.
    let mut first_stop = None;
    loop {
        match next(&observed, wanted, &progress, &consent) {
            Decision::Done => return Ok(preview),
            Decision::Refuse(stop) => {
                // A member that fails its check may only have lacked a peer that a step has started.
                let may_recover = |node: &usize| {
                    let member = &observed.members[*node];
                    matches!(member.state, State::Starting | State::Unhealthy)
                        && !member.is_emptied
                        && wanted.component_of(*node).iter().any(|peer| progress.nodes[*peer].is_started)
                };
                let stop = first_stop.take().unwrap_or(stop);
                let Some(node) = (0..wanted.nodes.len()).find(may_recover) else { return Err(stop) };
                (observed.members[node], first_stop) = (healthy(&observed.members[node]), Some(stop));
            }
            Decision::Commit => progress.is_committed = true,
            Decision::Wait(wait) => {
                let waited = &mut observed.waited[wait.kind as usize];
                // Only a member that no run can reach is awaited a second time.
                if wait.kind == WaitKind::Start
                    || wait.nodes.iter().any(|node| observed.members[*node].state != State::Healthy)
                {
                    wait.nodes.iter().for_each(|node| observed.members[*node] = healthy(&observed.members[*node]));
                } else {
                    *waited = wait.limit;
                }
            }
            Decision::Do(all) => {
                for work in all {
                    progress.record(wanted, &work);
                    let before: Vec<Member> =
                        work.step.starts.iter().map(|node| observed.members[*node].clone()).collect();
                    for &node in &work.step.stops {
                        observed.members[node] = Member { state: State::Stopped, ..Member::default() };
                    }
                    for (&node, was) in work.step.starts.iter().zip(before) {
                        let of = &wanted.nodes[node];
                        let is_emptied = was.is_emptied
                            || was.state == State::Absent && of.is_wiped && of.member.program == Program::Rabbitmq;
                        let state = if is_emptied { State::Unhealthy } else { State::Healthy };
                        observed.members[node] = Member { state, is_emptied, ..Member::default() };
                    }
                    preview.outages.extend(work.outage);
                    preview.tasks.push(work.step.task.into_owned());
                }
            }
        }
    }
}

impl Preview {
    /// The consent of an operator who has accepted it. `--irreversible` also covers steps that it does not show.
    pub fn consent(&self, any_irreversible: bool, timeout: Option<u64>) -> Consent {
        let irreversible = self.tasks.iter().filter(|task| task.irreversible).map(|task| task.id.clone());
        Consent {
            irreversible: (!any_irreversible).then(|| irreversible.collect()),
            outages: Some(self.outages.clone()),
            timeout,
        }
    }

    /// Makes its run the last one of the journal.
    pub fn begin(&self, wanted: &Wanted<'_>, journal: &mut Journal) {
        let new = || Run {
            generation: wanted.generation.unwrap_or_default(),
            id: journal.serial,
            outages: wanted.outages.clone(),
            ..Run::default()
        };
        let mut run = wanted.resumed.cloned().unwrap_or_else(new);
        run.tasks.truncate(run.begun);
        // These follow the record of the generation.
        let is_late = |task: &Task| task.kind == Kind::Destroy || task.kind == Kind::Configure && task.is_repair;
        let is_new = |task: &&Task| !is_late(task) && !run.tasks.iter().skip(run.done).any(|begun| begun.is(task));
        let left: Vec<Task> = self.tasks.iter().filter(is_new).cloned().collect();
        run.tasks.extend(left);
        let unconfigured =
            wanted.nodes.iter().filter(|of| of.is_unconfigured && !of.is_leaving && of.newest.configure.is_some());
        journal.unconfigured = unconfigured.map(|of| of.place.clone()).collect();
        // The run starts the members that maintenance has left stopped.
        journal.maintenance = None;
        journal.runs.pop_if(|_| wanted.resumed.is_some());
        journal.runs.push(run);
    }
}
