//! What a run shows before it asks.

use std::collections::BTreeSet;

use super::apply::Options;
use super::live::Live;
use super::plan::Plan;
use super::task::{Kind, Task};
use super::{Cluster, Console};
use crate::check::Checked;
use crate::prove::{Observed, Thing, forecast, seconds};
use crate::system::Component;

/// The most lines of a list, other than that of the steps.
const SHOWN: usize = 12;

fn section(console: &dyn Console, title: &str, lines: impl IntoIterator<Item = String>, most: usize) {
    let lines = Vec::from_iter(lines);
    if !lines.is_empty() {
        console.say(title);
    }
    for line in lines.iter().take(most) {
        console.say(&format!("  {line}"));
    }
    if lines.len() > most {
        console.say(&format!("  and {} more", lines.len() - most));
    }
}

/// Prints tasks with their numbers.
pub fn steps<'t>(console: &dyn Console, tasks: impl IntoIterator<Item = &'t Task>) {
    let line = |(n, task): (usize, &Task)| {
        format!("{}. {}: {}{}", n + 1, task.host, task.what, if task.irreversible { " (irreversible)" } else { "" })
    };
    section(console, "STEPS", tasks.into_iter().enumerate().map(line), usize::MAX);
}

/// Prints what no task repairs, and the destructive steps that wait.
pub fn rest(console: &dyn Console, plan: &Plan, live: &Live, options: &Options) {
    let problems = live.problems.iter().map(|problem| plan.new.shown(&problem.message).into_owned());
    section(console, "PROBLEMS (see `hacc status`)", problems, SHOWN);
    for (id, deletion) in
        plan.deletions.iter().filter(|(id, _)| !options.destroy.contains(id) && !options.keep.contains(id))
    {
        console.say(&format!(
            "NOT DONE on {}: {}. It destroys {}.",
            deletion.task.host, deletion.task.what, deletion.destroys
        ));
        console.say(&format!("  Pass --destroy {id} to do it, or --keep {id} to keep the data."));
    }
}

impl Cluster<'_> {
    pub(super) fn preview(&self, console: &dyn Console, plan: &Plan, tasks: &[&Task]) {
        if let Some(run) = self.journal.runs.last().filter(|run| !run.tasks.is_empty()) {
            let verb = if plan.is_resumed { "continues" } else { "replaces" };
            console.say(&format!(
                "This run {verb} a change that stopped after {} of {} steps.",
                run.done,
                run.tasks.len()
            ));
        }
        if let Some(task) =
            plan.run.tasks.iter().take(plan.run.done).next_back().filter(|task| task.kind == Kind::Manual)
        {
            console.say(&format!("It assumes that you have done this on {}: {}.", task.host, task.what));
        }
        let returns = self.journal.rollback_to.is_some() && plan.data.iter().any(|of| of.starts_empty);
        let returns =
            returns.then(|| "a node whose earlier storage still exists finds the data that it left there".to_owned());
        section(console, "DATA", plan.data.iter().map(|of| of.text.clone()).chain(returns), usize::MAX);
        section(console, "CHANGES", plan.changes.iter().map(|change| console.describe(change)), SHOWN);
        let edited = self
            .edited()
            .into_iter()
            .map(str::to_owned)
            .chain(self.edited_in_etc().map(|(host, path)| format!("{host}:{path}")));
        section(console, "EDITED OR DELETED FILES, which get their built text again", edited, SHOWN);
        steps(console, tasks.iter().copied());
        if tasks.is_empty() {
            console.say(&format!("No member restarts or reloads. Files to write: {}.", self.outdated().len()));
        }
        let mut downtime = plan.run.outages.clone();
        downtime.extend(failovers(plan, tasks));
        if downtime.is_empty() && !plan.left().is_empty() {
            downtime.push("none".to_owned());
        }
        section(
            console,
            if plan.is_resumed { "DOWNTIME of the whole change" } else { "DOWNTIME" },
            downtime,
            usize::MAX,
        );
    }
}

/// For each component whose nodes stop in turn, how long `hacc prove` lets its clients wait.
fn failovers(plan: &Plan, tasks: &[&Task]) -> Vec<String> {
    let Checked { system, derived, findings, .. } = &*plan.old.checked;
    let rolling = tasks.iter().flat_map(|task| &task.commands);
    let stopping: BTreeSet<&String> =
        rolling.flat_map(|of| &of.gates).flat_map(|gate| &gate.stopping).map(|of| &of.service).collect();
    let line = |component: &Component| {
        let units = component.units.iter().filter(|unit| stopping.contains(&system.units[**unit].name.value));
        let sets: Vec<BTreeSet<Thing>> = units.map(|unit| [Thing::Unit(*unit)].into()).collect();
        sets.first()?;
        let answers = forecast(system, derived, &findings.defects(), &Observed::default(), &sets);
        let time = answers.iter().map(|answer| answer.downtime).reduce(|a, b| Some(a?.with(b?)))?;
        let time = time.map_or_else(
            || "until they have reconnected".to_owned(),
            |of| format!("typical {}, worst case {}", seconds(of.typical), seconds(of.worst)),
        );
        Some(format!("`{}`, for the clients of each node that stops: {time}", component.name.value))
    };
    system.components.values().filter_map(line).collect()
}
