//! The tasks of a change that begins while another one is unfinished.
//!
//! Some members have the files of the installed generation, and some those of the unfinished one. So the tasks come
//! from two comparisons with the target. In doubt, a task runs twice.

use std::collections::BTreeSet;

use super::gates::{add_gates, up_after};
use super::member::{Members, Place};
use super::observe::{Health, Observer};
use super::repair;
use super::state::Run;
use super::task::{Condition, Kind, Task};
use crate::diff::Turn;

/// Combines `tasks`, which assume that `run` has not begun, with `onward`, which assume that it is complete.
pub fn merge(mut tasks: Vec<Task>, run: &Run, mut onward: Vec<Task>, members: &Members) -> Vec<Task> {
    // A playbook without a journal on the hosts replaced all files first.
    let touched: BTreeSet<Place> = if run.tasks.is_empty() {
        members.keys().cloned().collect()
    } else {
        run.tasks.iter().take(run.begun).flat_map(Task::changed).collect()
    };
    let component = |place: &Place| members.get(place).map(|member| &member.component);
    let components: BTreeSet<_> = touched.iter().map(component).collect();
    let has_forgotten = run.tasks.is_empty() || run.tasks.iter().take(run.begun).any(|task| task.irreversible);
    onward.retain(|task| match task.kind {
        Kind::Reload | Kind::Restart => task.changed().any(|place| touched.contains(&place)),
        // Only `tasks` know the release of the members that were not touched.
        Kind::Upgrade | Kind::Manual => false,
        // The check for the data of a removed node. Until the cluster has forgotten the node, it needs them.
        Kind::Membership if !has_forgotten && task.commands.iter().all(|command| command.check.is_some()) => false,
        Kind::Prepare | Kind::Membership | Kind::Complete => {
            let is_touched = |name: &String| components.contains(&component(&Place::new(&task.host, name)));
            task.services.iter().any(is_touched) || task.services.is_empty() && !touched.is_empty()
        }
    });

    let again: BTreeSet<Place> = onward.iter().flat_map(Task::changed).collect();
    let is_done = |task: &Task| run.tasks.iter().take(run.done).any(|done| is_same(done, task));
    tasks.retain(|task| {
        task.kind == Kind::Complete || task.changed().any(|place| again.contains(&place)) || !is_done(task)
    });
    let restarts = |task: &&Task| task.kind == Kind::Restart || task.places(|command| &command.starts).next().is_none();
    let restarted: BTreeSet<Place> =
        tasks.iter().filter(restarts).flat_map(|task| task.places(|of| &of.stops)).collect();
    let started: BTreeSet<Place> = tasks.iter().flat_map(|task| task.places(|command| &command.starts)).collect();
    onward.retain(|task| {
        let is_covered = match task.kind {
            Kind::Reload | Kind::Restart => task.changed().all(|place| restarted.contains(&place)),
            _ => false,
        };
        !is_covered && !tasks.iter().any(|other| is_same(task, other))
    });
    // New members may need each other to become healthy; their own tasks wait for them.
    for task in onward.iter_mut().filter(|task| task.kind == Kind::Restart) {
        task.waits.retain(|place| !started.contains(place));
    }

    // A broker that the unfinished change added may never have run.
    for (_, condition) in onward.iter_mut().flat_map(|task| &mut task.commands).filter_map(|of| of.only_if.as_mut()) {
        *condition = Condition::Healthy;
    }

    let (last, first): (Vec<Task>, Vec<Task>) = onward.into_iter().partition(|task| task.kind == Kind::Complete);
    let mut all: Vec<Task> = first.into_iter().chain(tasks).chain(last).collect();
    all.sort_by_key(|task| task.kind != Kind::Prepare);
    all
}

/// Continues a run with the members that have become unhealthy since: the gates of the others wait for them.
pub fn reorder(mut run: Run, up: &BTreeSet<Place>, health: &Health, observer: &Observer) -> Run {
    let up = up_after(run.tasks.iter().take(run.begun), up.clone());
    let mut rest = repair::restarts(&up, run.tasks.get(run.done..).unwrap_or_default(), health, observer);
    rest.extend(run.tasks.drain(run.begun.min(run.tasks.len())..));
    let rolling = |task: &Task| {
        let member = observer.members.get(task.waits.first()?)?;
        (task.kind == Kind::Restart).then_some(&member.component)
    };
    for tasks in rest.chunk_by_mut(|a, b| rolling(a).is_some() && rolling(a) == rolling(b)) {
        tasks.sort_by_key(|task| task.waits.iter().all(|place| health.turn(place) != Turn::Unhealthy));
    }
    add_gates(&mut rest, up, observer);
    run.tasks.extend(rest);
    run
}

/// Whether two tasks do the same; gates and waits depend on the health at the time.
fn is_same(a: &Task, b: &Task) -> bool {
    (&a.host, &a.what) == (&b.host, &b.what)
        && a.commands.iter().map(|of| &of.script).eq(b.commands.iter().map(|of| &of.script))
}
