//! Loads a backup into a running cluster. All components are checked, tried and copied before the first one changes.

use std::collections::BTreeSet;

use camino::{Utf8Path, Utf8PathBuf};

use super::folder::Backup;
use super::load::{Load, Unloaded, sources};
use super::tool::Job;
use super::{amount, describe, select};
use crate::diagnostic::Diagnostic;
use crate::operate::execute::Executor;
use crate::operate::live::State;
use crate::operate::maintain::{Halt, Proposal, Session};
use crate::operate::member::Place;
use crate::operate::observe::Observer;
use crate::operate::planner::{self, Stop};
use crate::operate::state::{Holder, Restore};
use crate::operate::{Cluster, Console, Failure};
use crate::world::why;

/// What the operator has decided about the data that a restore replaces.
#[derive(Clone, Copy, Debug)]
pub struct Overwrite<'a> {
    /// Those that may have data.
    pub components: &'a [String],
    /// Whether the backup has to load in a temporary server first.
    pub with_trial: bool,
    /// Whether the data are saved first.
    pub with_copy: bool,
    /// Whether users that only the backup has can log in afterwards.
    pub old_logins: bool,
}

/// The restore of one component.
struct Step<'a> {
    load: Load<'a>,
    has_data: bool,
    may_overwrite: bool,
    old_logins: bool,
}

impl Cluster<'_> {
    /// Loads all components of a backup, or `only` some. A single one can go `into` a component of another name.
    ///
    /// # Errors
    /// If the backup is damaged or does not fit the cluster, without consent, or if a tool fails.
    pub fn restore(
        &mut self,
        path: &Utf8Path,
        only: &[String],
        into: Option<&str>,
        overwrite: Overwrite<'_>,
        console: &dyn Console,
    ) -> Result<(), Failure> {
        let backup = Backup::read(path)?;
        if let Some(target) = into {
            if let Some(other) = overwrite.components.iter().find(|name| name.as_str() != target) {
                let refusal = Diagnostic::new("unknown-component", format!("this restore does not change `{other}`"));
                return Err(refusal
                    .help(format!("to replace the data of `{target}`, pass --overwrite {target}"))
                    .into());
            }
        } else {
            select(&backup.manifest.components, overwrite.components, "the backup")?;
        }
        let sources = sources(&backup, only, into, console)?;
        console.say(&format!("{path} is a backup of `{}` from {}", backup.manifest.topology, backup.manifest.time));
        let (side, observer) = self.installed(None)?;
        if !self.journal.runs.is_empty() {
            let refusal =
                Diagnostic::new("unfinished", "a change is unfinished, so members can have different passwords");
            return Err(refusal.help("complete it with `hacc apply`, or undo it with `hacc rollback`").into());
        }
        let (mut steps, mut refusals) = (Vec::new(), Vec::new());
        for source in sources {
            let load = Load::new(self, &side, source)?;
            let (name, effect) = (load.job.component, load.job.tool.effect);
            let (data, may_overwrite) =
                (present(&load.job, console)?, overwrite.components.iter().any(|of| of == name));
            steps.push(Step { load, has_data: data.is_some(), may_overwrite, old_logins: overwrite.old_logins });
            match data {
                Some(data) if may_overwrite => console.say(&format!("{data}. The restore {effect}")),
                Some(data) => refusals.push(
                    Diagnostic::new("has-data", data)
                        .note(format!("a restore {effect}; nothing was changed"))
                        .help(format!("run `hacc backup FOLDER` if you need this data, then pass --overwrite {name}")),
                ),
                None => {}
            }
        }
        if !refusals.is_empty() {
            return Err(Failure::Stopped(refusals));
        }
        let replacing = || steps.iter().filter(|step| step.has_data).map(|step| &step.load);
        let proposal = Proposal::asking("Clients see incomplete data during a restore: stop them first. Continue?");
        let done = self.maintain((&side, &observer), proposal, console, |session| {
        for load in replacing().filter(|load| overwrite.with_trial && load.job.tool.deletes_first) {
            load.trial(console).map_err(|cause| {
                let message = format!("the trial of `{}` has failed, so nothing was changed", load.job.component);
                let help =
                    "remove the cause, or use another backup. To delete the data and load as much as possible, pass --no-trial";
                Failure::Stopped(vec![Diagnostic::new("trial-failed", message).note(cause).help(help)])
            })?;
        }
        let jobs: Vec<_> = replacing().filter(|_| overwrite.with_copy).map(|load| &load.job).collect();
        let copy = (!jobs.is_empty()).then(|| self.save_present(&jobs, &session.executor, console)).transpose()?;
        self.load_all(&steps, path, copy.as_deref(), session, &observer, console)?;
        Ok(copy)
        })?;
        let Some(copy) = done else { return Ok(()) };
        if let Some(copy) = copy.as_ref().filter(|_| replacing().any(|load| !load.source.part.gaps.is_empty())) {
            console.say(&format!("{copy} stays: it may have data that the incomplete backup lacks"));
        } else if let Some(copy) = copy {
            console.say(&match std::fs::remove_dir_all(&copy) {
                Ok(()) => format!("deleted {copy}"),
                Err(error) => format!("warning: cannot delete {copy}: {}", why(&error)),
            });
        }
        console.say("restored; declared users keep their current passwords");
        Ok(())
    }

    /// Backs up what the restore replaces, to a new folder beside the topology.
    fn save_present(
        &self,
        jobs: &[&Job<'_>],
        executor: &Executor<'_>,
        console: &dyn Console,
    ) -> Result<Utf8PathBuf, Failure> {
        let topology = camino::absolute_utf8(self.request.path).unwrap_or_else(|_| self.request.path.to_owned());
        let mut paths = (1..u32::MAX).map(|n| topology.with_file_name(format!("before-restore-{n}")));
        let path = paths.find(|path| path.symlink_metadata().is_err()).unwrap_or_default();
        console.say(&format!("saving the present data in {path}, which stays if this restore fails"));
        let written = self.write_backup(&path, jobs, "salvage", executor, console);
        console.progress(None);
        written.map_err(|cause| {
            let error = Diagnostic::new("copy-failed", "hacc cannot save the present data, so nothing was changed");
            Failure::Stopped(vec![
                error.note(cause).help("remove the cause. If you do not need these data, pass --no-copy"),
            ])
        })?;
        Ok(path)
    }

    /// Each load is in the journal before it begins, so also after `kill -9`.
    fn load_all(
        &self,
        steps: &[Step<'_>],
        path: &Utf8Path,
        copy: Option<&Utf8Path>,
        session: &mut Session<'_>,
        observer: &Observer,
        console: &dyn Console,
    ) -> Result<(), Halt> {
        for (n, Step { load, has_data, may_overwrite, old_logins }) in steps.iter().enumerate() {
            session.help = "remove the cause, and repeat the restore";
            let name = load.job.component;
            console.say(&format!("[{}/{}] {name}: restore {}", n + 1, steps.len(), amount(load.source.part.bytes)));
            let health = observer.ask(&self.fleet, [&load.job.place]);
            let healthy: BTreeSet<Place> =
                health.0.keys().filter(|of| health.state(of) == State::Healthy).cloned().collect();
            // After a failed restore, only its copy has the whole data.
            let earlier = self.journal.restores.get(name);
            let copy =
                earlier.and_then(|of| of.copy.clone()).or_else(|| copy.filter(|_| *has_data).map(Utf8Path::to_string));
            let Holder { operator, time, .. } = session.executor.lock.holder.clone();
            let from = (load.source.name != name).then(|| load.source.name.to_owned());
            let record = Restore { backup: path.to_string(), from, copy, operator, time };
            session.journal.restores.insert(name.to_owned(), record.clone());
            session.save()?;
            let loaded = load.restore(*may_overwrite, *old_logins, console);
            if loaded.as_ref().err().is_none_or(|of| of.is_untouched && earlier.is_none()) {
                session.journal.restores.remove(name);
                session.save()?;
            }
            loaded.map_err(|unloaded| failure(unloaded, &record, &steps[n..]))?;
            if let Some(Restore { copy: Some(copy), operator, .. }) = earlier {
                console.say(&format!("      {copy} of {operator} stays: delete it when you no longer need it"));
            }
            session.help = "repair what `hacc status` shows, and restore further components with --only";
            let unhealthy = |stop: Stop| Stop { cause: format!("`{name}` is restored, but {}", stop.cause), ..stop };
            session.executor.wait_healthy(&healthy).map_err(unhealthy)?;
            // The backup has the users and databases of its own time. They are data, so one member corrects them for all.
            let configure =
                observer.members.get(&load.job.place).and_then(|of| planner::configure(&load.job.place, of));
            // It can need members that a restore does without.
            if let Some(Err(stop)) = configure.map(|task| session.run(vec![task], None)) {
                let cause = load.job.redact(&stop.cause);
                console.say(&format!(
                    "warning: the users of `{name}` can differ from the topology until `hacc apply`: {cause}"
                ));
            }
        }
        Ok(())
    }
}

/// Names the member. Returns a sentence about its data, if it has some.
fn present(job: &Job<'_>, console: &dyn Console) -> Result<Option<String>, Failure> {
    let name = job.component;
    let text = job.ask("contents", console).map_err(|cause| {
        let refusal = Diagnostic::new("not-ready", format!("`{name}` is not ready for a restore"));
        Failure::from(refusal.note(cause).help("remove the cause, and run the command again"))
    })?;
    console.say(&describe(job, "into"));
    let examples: Vec<String> = text.trim().lines().take(3).map(|line| job.redact(line)).collect();
    Ok((!examples.is_empty()).then(|| format!("`{name}` has data, such as {}", examples.join(", "))))
}

/// The error for the first of the steps that are `left`.
fn failure(Unloaded { cause, is_untouched }: Unloaded, record: &Restore, left: &[Step<'_>]) -> Failure {
    let names: Vec<&str> = left.iter().map(|step| step.load.job.component).collect();
    let (name, repeat) =
        (names[0], format!("remove the cause, and repeat it with {}", record.selection(&names.join(","))));
    let (message, help) = if is_untouched {
        (format!("the restore of `{name}` has not begun, so its data were not changed"), repeat)
    } else {
        let allowed = left[1..].iter().filter(|step| step.may_overwrite).map(|step| step.load.job.component);
        let allowed = std::iter::once(name).chain(allowed).collect::<Vec<_>>().join(",");
        let others = record.other_ways(name);
        (
            format!("the restore of `{name}` has not completed, so its data may be gone or incomplete"),
            format!("{repeat} --overwrite {allowed}. That also replaces what clients have written since. {others}"),
        )
    };
    Failure::Stopped(vec![Diagnostic::new("restore-failed", message).note(cause).help(help)])
}
