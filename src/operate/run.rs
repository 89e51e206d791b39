//! Runs a plan that has the operator's consent, and records each step in the journal.

use std::collections::BTreeSet;

use super::execute::{Executor, Stop};
use super::live::Live;
use super::plan::Plan;
use super::state::{Generation, Holder, Journal, Snapshot};
use super::task::{Kind, Task};
use super::{Cluster, Console, Failure, Options, preflight, repair};

impl Cluster<'_> {
    /// Generated secrets are on this machine before a host gets them.
    pub(super) fn save_secrets(&self, console: &dyn Console) -> Result<(), Failure> {
        let Some(inputs) = &self.target.inputs else { return Ok(()) };
        let mut notes = inputs.kept.warnings(self.target.system());
        if inputs.kept.is_changed() {
            crate::build::gitignore::store(&inputs.kept, self.reader.world, &mut notes);
            let advice = crate::store::SecretsFile::advice(inputs.kept.is_encrypted());
            notes.push(format!("Generated secrets are in {}: {advice}.", inputs.kept.path()));
        }
        crate::store::save(&inputs.kept, &inputs.lock)?;
        for note in notes {
            console.say(&note);
        }
        Ok(())
    }

    /// Gives the hosts files and images, which no member uses yet.
    pub(super) fn prepare(&self, executor: &Executor<'_>, plan: &Plan, starting: &BTreeSet<&str>) -> Result<(), Stop> {
        let builds = self.builds.iter().map(|(number, build)| (*number, &build.files));
        let generations: Vec<(u32, &Snapshot)> = builds.chain([(plan.run.generation, &self.target.files)]).collect();
        executor.upload(&generations)?;
        if !starting.is_empty() {
            executor.say("getting images and packages");
            executor.in_new_folders(|machine| preflight::download_script(machine, &plan.new, starting))?;
        }
        executor.register(&generations, &self.edited())
    }

    /// Runs the plan, of which `total` tasks are due. Returns the state afterwards.
    pub(super) fn execute(
        &self,
        executor: &Executor<'_>,
        plan: &Plan,
        options: &Options,
        mut journal: Journal,
        total: usize,
    ) -> Result<Live, Stop> {
        let mut numbers = 1..;
        let mut announce = |task: &Task| {
            executor.say(&format!("[{}/{total}] {}: {}", numbers.next().unwrap_or(0), task.host, task.what));
        };
        executor.inherit(&journal.runs, plan.left());
        journal.runs.pop_if(|_| plan.is_resumed);
        journal.runs.push(plan.run.clone());
        let current = journal.runs.len() - 1;
        executor.save(&mut journal)?;

        // No step brings deleted files back, or the user's own ones.
        let edited = self.edited();
        executor.switch_all(|host, path| {
            let path = format!("{host}/{path}");
            self.present(&path).is_none() && (edited.contains(path.as_str()) || !plan.observer.written.contains(&path))
        })?;
        plan.starts.iter().for_each(&mut announce);
        executor.start(&plan.starts)?;
        if !plan.left().is_empty() {
            executor.wait_started(&plan.starts.iter().flat_map(|task| task.waits.clone()).collect())?;
        }
        for (n, task) in
            plan.run.tasks.iter().enumerate().skip(plan.run.done).filter(|(_, task)| self.is_due(task, options))
        {
            announce(task);
            executor.run(task, Some(&plan.run.task_id(n)), &mut || {
                let is_first = std::mem::replace(&mut journal.runs[current].begun, n + 1) <= n;
                journal.runs[current].done = n;
                if is_first { executor.save(&mut journal) } else { Ok(()) }
            })?;
            (journal.runs[current].done, journal.runs[current].begun) = (n + 1, n + 1);
            executor.save(&mut journal)?;
            if task.kind == Kind::Manual {
                return Err(format!("hacc has no command for this step. On {}, {}", task.host, task.what).into());
            }
        }
        executor.switch_all(|_, _| true)?;
        let Holder { operator, time, .. } = executor.lock.holder.clone();
        journal.complete(Generation { number: plan.run.generation, time, operator });
        journal.drained.retain(|host| self.target.files.of(host).next().is_some());
        executor.save(&mut journal)?;
        executor.wait_healthy(&self.wanted(plan))?;

        for (id, deletion) in plan.deletions.iter().filter(|(id, _)| options.destroy.contains(id)) {
            announce(&deletion.task);
            let once = format!("{}-{}", deletion.generation, crate::digest::hex(&crate::digest::of([id])));
            executor.run(&deletion.task, Some(&once), &mut || Ok(()))?;
            journal.undecided.retain(|_, ids| !ids.remove(id) || !ids.is_empty());
            executor.save(&mut journal)?;
        }
        executor.prune(&journal)?;
        let live = executor.settle(&plan.new.checked)?;
        // A queue that was declared while a broker joined has no replica there.
        let late = repair::replicas(&live, &self.wanted(plan), &plan.observer);
        for task in late.iter().filter(|task| self.is_due(task, options)) {
            executor.say(&format!("{}: {}", task.host, task.what));
            executor.run(task, None, &mut || Ok(()))?;
        }
        if late.is_empty() { Ok(live) } else { executor.settle(&plan.new.checked) }
    }
}
