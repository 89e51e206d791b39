//! Runs a plan that has the operator's consent.

use std::cell::OnceCell;

use super::execute::{BuiltImages, Executor};
use super::live::Live;
use super::plan::Plan;
use super::planner::{self, Findings, Journal, Stop, Task, Wanted};
use super::state::Snapshot;
use super::{Cluster, Console, Failure, Options, preflight};

impl Cluster<'_> {
    /// Returns the state of the cluster afterwards, and whether a step has run or a file has changed.
    pub(super) fn execute(
        &self,
        plan: &Plan<'_>,
        options: &Options,
        console: &dyn Console,
    ) -> Result<(Live, bool), Failure> {
        let situation = plan.situation;
        let save_identity = || plan.journal.identity.iter().for_each(|identity| self.save_identity(identity, console));
        let is_recorded =
            self.hosts.values().all(|host| host.journal.as_ref() == Some(&plan.journal) && host.lock.is_none());
        if plan.is_idle && is_recorded && plan.journal.maintenance.is_none() && plan.unhealthy().next().is_none() {
            save_identity();
            return Ok((situation.live.clone(), false));
        }
        let executor = Executor::new(self, &situation.observer, &situation.new.secrets.known, console)?;
        // The operator may have taken long to answer.
        self.taken(|now| plan.taken.iter().any(|shown| shown.key() == now.key()))?;
        self.save_secrets(console)?;
        save_identity();
        executor.put_back(&self.journal);
        plan.returned.iter().try_for_each(|host| self.retire(host, console))?;
        let help = "no member was changed. Remove the cause, and run the command again";
        let images = BuiltImages::begin(&executor, &situation.new, &plan.journal, situation.generation);
        let prepared = self.prepare(&executor, plan);
        images.record(false);
        prepared.map_err(|stop| executor.failure(stop, help))?;
        let blocked = OnceCell::new();
        // Until hacc's own rules admit the new members, they hide whether another firewall is in the way.
        let check = |task: &Task| {
            let mut errors = plan.admission().filter(|of| of.is(task)).map_or_default(|_| self.preflight(plan).errors);
            errors.retain(|error| error.code == preflight::PATH_BLOCKED);
            if errors.is_empty() { Ok(()) } else { Err(blocked.get_or_init(|| errors)[0].message.clone().into()) }
        };
        let help = if self.release.is_some() {
            "remove the cause, and release again"
        } else if self.journal.installed().is_some_and(|number| number != situation.generation)
            && self.journal.rollback_to.is_none()
        {
            "remove the cause, on the host or in the topology, and apply again. Or undo the change with `hacc rollback`"
        } else {
            "remove the cause, and run the command again: it continues"
        };
        let live = self.run(&executor, plan, options, &check, console);
        // A step builds again, which can give another image.
        images.record(true);
        let live =
            live.map_err(|stop| blocked.into_inner().map_or_else(|| executor.failure(stop, help), Failure::from))?;
        images.remove_unused();
        Ok((live, !plan.is_idle || executor.has_run_commands()))
    }

    /// Generated secrets are on this machine before a host gets them.
    fn save_secrets(&self, console: &dyn Console) -> Result<(), Failure> {
        let Some(inputs) = &self.target.inputs else { return Ok(()) };
        let mut notes = inputs.kept.warnings(self.target.system());
        crate::build::gitignore::own_files(
            self.target.system(),
            &inputs.files,
            self.request.path,
            self.reader.world,
            &mut notes,
        )?;
        if inputs.kept.is_changed() {
            crate::build::gitignore::store(&inputs.kept, self.reader.world, &mut notes)?;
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
    fn prepare(&self, executor: &Executor<'_>, plan: &Plan<'_>) -> Result<(), Stop> {
        let starting = plan.starting();
        let builds = self.builds.iter().map(|(number, build)| (*number, &build.files));
        let generations: Vec<(u32, &Snapshot)> =
            builds.chain([(plan.situation.generation, &self.target.files)]).collect();
        executor.upload(&generations)?;
        if !starting.is_empty() {
            executor.say("getting images and packages");
            executor.in_new_folders(|machine| preflight::download_script(machine, &plan.situation.new, &starting))?;
        }
        let copies = self.hosts.keys().filter_map(|host| Some((host.as_str(), self.copy_for(host)?)));
        executor.register(&generations, &self.edited(), &copies.collect())
    }

    /// What a run changes, for the list of generations: in one line, and a line for each change.
    fn summary(&self, plan: &Plan<'_>, console: &dyn Console) -> (String, Vec<String>) {
        /// The most changes in each of the two. Every step writes the journal.
        const NAMED: [usize; 2] = [2, 40];
        if self.journal.installed().is_none() {
            return ("first installation".to_owned(), Vec::new());
        }
        let mut changes: Vec<String> = plan.situation.changes.iter().map(|change| console.describe(change)).collect();
        if changes.is_empty() {
            changes = self.outdated().into_iter().map(str::to_owned).collect();
        }
        let [short, long] = NAMED.map(|most| {
            let more = changes.len().checked_sub(most).filter(|more| *more > 0).map(|more| format!("and {more} more"));
            changes.iter().take(most).cloned().chain(more).collect::<Vec<_>>()
        });
        let rollback = self.journal.rollback_to.map(|number| format!("rollback to generation {number}: "));
        (self.release.clone().unwrap_or_else(|| rollback.unwrap_or_default() + &short.join("; ")), long)
    }

    fn run(
        &self,
        executor: &Executor<'_>,
        plan: &Plan<'_>,
        options: &Options,
        check: &dyn Fn(&Task) -> Result<(), Stop>,
        console: &dyn Console,
    ) -> Result<Live, Stop> {
        let (situation, mut journal) = (plan.situation, plan.journal.clone());
        plan.preview.begin(&plan.wanted, &mut journal);
        if let Some(run) = journal.runs.last_mut() {
            run.lost = self.request.lost.to_vec();
            (run.summary, run.changes) = self.summary(plan, console);
        }
        executor.save(&mut journal)?;
        // No step brings deleted files back, or the user's own ones.
        let edited = self.edited();
        executor.switch_all(|host, path| {
            let path = format!("{host}/{path}");
            self.present(&path).is_none()
                && (edited.contains(path.as_str()) || !situation.observer.written.contains(&path))
        })?;
        let consent = plan.preview.consent(options.irreversible, console.timeout());
        executor.reach_checked(&plan.wanted, &consent, &mut journal, check)?;
        executor.prune(&journal)?;
        let live = executor.settle(&situation.new.checked)?;

        // Only a member that has joined shows what it lacks, such as a queue that was declared meanwhile.
        let members = plan.wanted.nodes.iter().filter(|node| node.is_wanted).map(|node| (node.place, node.member));
        let mut late = planner::after_joins(&Findings::of(&live), members);
        late.retain(|task| !options.skips(task));
        if late.is_empty() {
            return Ok(live);
        }
        let late = Wanted::maintenance(&situation.members, &situation.lost, late, &[].into(), false);
        executor.reach(&late, &consent, &mut Journal::default())?;
        executor.settle(&situation.new.checked)
    }
}
