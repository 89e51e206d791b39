//! `hacc apply`: plan, check, ask, change.

use std::collections::{BTreeMap, BTreeSet};

use fancy_regex::Regex;

use super::execute::Executor;
use super::live::{Live, State};
use super::lost::Returned;
use super::member::{Place, members};
use super::observe::Health;
use super::ownership::{Foreign, Resource};
use super::plan::Plan;
use super::state::Journal;
use super::task::{Kind, Task};
use super::{Access, Cluster, Console, Failure, Takeover, preflight, preview};
use crate::diagnostic::Diagnostic;

/// What the operator has decided in advance.
#[derive(Debug, Default)]
pub struct Options {
    /// The components whose last copy of data may go out of service.
    pub abandon: Vec<String>,
    /// The ids of destructive steps to run.
    pub destroy: Vec<String>,
    /// The ids of destructive steps to forget.
    pub keep: Vec<String>,
    /// Consent to the steps that no rollback undoes.
    pub irreversible: bool,
    /// Consent to use what is not the cluster's.
    pub take_over: bool,
    /// The generations whose changes are undone on purpose.
    pub revert: Vec<u32>,
    /// Lost hosts that are not contacted again.
    pub forget: Vec<String>,
    /// Steps whose description matches are left out.
    pub skip: Option<Regex>,
}

impl Cluster<'_> {
    /// Makes the hosts run the topology.
    ///
    /// # Errors
    /// If the change is refused or declined, or a step fails.
    pub fn apply(&mut self, takeover: &Takeover, options: &Options, console: &dyn Console) -> Result<(), Failure> {
        self.read_state()?;
        match self.require_own_cluster() {
            Err(Failure::Refused(errors)) if options.take_over => {
                for error in errors {
                    console.say(&format!("TO TAKE OVER: {}", error.message));
                }
                (self.journal.identity, self.journal.history) = Default::default();
            }
            owned => owned.and_then(|()| self.read_history())?,
        }
        self.require_hosts()?;
        self.take_over(takeover)?;
        self.require_same_secrets()?;
        let lacking = self.lacking(&options.revert);
        if !lacking.is_empty() {
            return Err(lacking.into());
        }
        if !self.is_target(self.base()) {
            self.journal.rollback_to = None;
        }
        self.change(options, console)
    }

    /// Makes the hosts run the target.
    pub(super) fn change(&mut self, options: &Options, console: &dyn Console) -> Result<(), Failure> {
        self.require_hosts()?;
        // A host that has only old data left need not answer.
        self.journal.undecided.clone().into_keys().try_for_each(|number| self.load(number))?;
        let taken = self.taken(|_| options.take_over)?;
        self.forget(&options.forget, console);
        let (plan, mut returned) = (self.plan()?, self.returned());
        let consented = plan.deletions.iter().filter(|(id, _)| options.destroy.contains(id)).map(|(_, of)| &of.task);
        let left = || plan.left().iter().filter(|task| self.is_due(task, options));
        let tasks: Vec<&Task> = plan.starts.iter().chain(left()).chain(consented).collect();
        self.check(&plan, options)?;

        let journal = self.next_journal(&plan, options, &taken, &returned)?;
        let identity = journal.identity.clone();
        returned.retain(|host| !host.remains.is_empty());
        let is_installed = journal.installed() == Some(plan.run.generation) && journal.runs.is_empty();
        let is_idle = tasks.is_empty() && returned.is_empty() && is_installed && self.outdated().is_empty();
        let is_recorded =
            self.hosts.values().all(|host| host.journal.as_ref() == Some(&journal) && host.lock.is_none());
        let wanted = self.wanted(&plan);
        let is_healthy = Health::of(&plan.live).healthy(&wanted) == wanted.len();
        let starts = tasks.iter().flat_map(|task| &task.commands).flat_map(|command| &command.starts);
        let starting: BTreeSet<&str> = starts.map(String::as_str).collect();
        if !is_idle || plan.live.members.values().any(|member| member.state == State::Unknown) {
            let mut checks =
                preflight::check(&self.fleet, journal.installed().map(|_| &plan.old), &plan.new, &starting);
            checks.warnings.iter().for_each(|warning| console.say(&format!("warning: {warning}")));
            for taken in checks.errors.extract_if(.., |error| options.take_over && error.code == "vip-in-use") {
                console.say(&format!("TO TAKE OVER: {}", taken.message));
            }
            if !checks.errors.is_empty() {
                return Err(checks.errors.into());
            }
        }
        if !is_idle {
            self.preview(console, &plan, &tasks);
            self.preview_hosts(&journal, &taken, &returned, console);
            if console.is_dry_run() {
                preview::rest(console, &plan, &Live::default(), options);
                return Ok(());
            }
            plan.require_consent(options, matches!(self.request.access, Access::Relay(_)), console)?;
            if !options.irreversible && left().chain(&plan.starts).any(|task| task.irreversible) {
                console.confirm("A rollback cannot undo the irreversible steps. Run them?", true)?;
            }
        }

        if is_idle && !is_healthy {
            console.say(&plan.new.shown(&format!("No step repairs this: {}.", Health::of(&plan.live).faults(&wanted))));
        }

        let mut live = plan.live.clone();
        if !(is_idle && is_recorded && is_healthy || console.is_dry_run()) {
            let executor = Executor::new(self, &plan.observer, &plan.new.secrets.known, console)?;
            // The operator may have taken long to answer.
            self.taken(|now| taken.iter().any(|shown| shown.key() == now.key()))?;
            self.save_secrets(console)?;
            if let Some(identity) = &identity {
                self.save_identity(identity, console);
            }
            returned.iter().try_for_each(|host| self.retire(host, console))?;
            let prepared = self.prepare(&executor, &plan, &starting);
            prepared.map_err(|stop| {
                executor.failure(stop, "no member was changed. Remove the cause, and run the command again")
            })?;
            let help = if journal.installed().is_some_and(|number| number != plan.run.generation)
                && journal.rollback_to.is_none()
            {
                "remove the cause, on the host or in the topology, and apply again. Or undo the change with `hacc rollback`"
            } else {
                "remove the cause, and run the command again: it continues"
            };
            live = self
                .execute(&executor, &plan, options, journal, tasks.len())
                .map_err(|stop| executor.failure(stop, help))?;
        } else if let Some(identity) = identity.filter(|_| !console.is_dry_run()) {
            self.save_identity(&identity, console);
        }
        if let Some(inputs) = self.target.inputs.as_ref().filter(|_| !console.is_dry_run()) {
            for warning in crate::build::write_applied(self.request.out, &plan.new.checked, inputs, self.reader.world) {
                console.say(&format!("warning: {warning}"));
            }
        } else if self.request.path.is_dir() && self.journal.rollback_to.is_none() && !console.is_dry_run() {
            // The file only reminds of steps, so a read-only folder may keep it.
            let _ = crate::store::clear_steps(self.request.path);
        }
        preview::rest(console, &plan, &live, options);
        let runs = format!("the hosts run generation {} of `{}`", plan.run.generation, self.name());
        if live.problems.iter().any(|of| of.kind.affects_clients()) && !console.is_dry_run() {
            let error = Diagnostic::new("unavailable", format!("{runs}, but it does not serve all clients"));
            return Err(Failure::Stopped(vec![error.help("`hacc status` shows the problems")]));
        }
        self.require_restored().inspect_err(|_| console.say(&runs))?;
        console.say(&format!("{}: {runs}", if is_idle { "nothing to do" } else { "applied" }));
        Ok(())
    }

    /// What the change takes from others, or the refusal of what lacks consent.
    fn taken(&self, has_consent: impl Fn(&Foreign) -> bool) -> Result<BTreeSet<Foreign>, Failure> {
        let foreign = self.foreign(true)?;
        let refused = foreign.iter().filter(|of| of.takeover().is_none() || !has_consent(of));
        let errors: Vec<Diagnostic> = refused.map(Foreign::refusal).collect();
        if errors.is_empty() { Ok(foreign) } else { Err(errors.into()) }
    }

    /// The journal with which the run begins.
    fn next_journal(
        &self,
        plan: &Plan,
        options: &Options,
        taken: &BTreeSet<Foreign>,
        returned: &[Returned],
    ) -> Result<Journal, Failure> {
        let mut journal = Journal {
            identity: Some(self.identity()?),
            history: self.history_to(plan.run.generation),
            lost: self.lost_hosts(),
            undecided: undecided(plan, options),
            ..self.journal.clone()
        };
        journal.adopted.extend(taken.iter().filter(|of| of.resource == Resource::Volume).map(Foreign::key));
        journal.lost.retain(|host| !options.forget.contains(&host.name) && returned.iter().all(|of| of.host != *host));
        Ok(journal)
    }

    /// Shows what happens outside the members of the topology.
    fn preview_hosts(&self, next: &Journal, taken: &BTreeSet<Foreign>, returned: &[Returned], console: &dyn Console) {
        for of in taken {
            console.say(&format!("TO TAKE OVER: {}: {of}; {}", of.host, of.takeover().unwrap_or_default()));
        }
        for host in returned {
            console.say(&format!("{}. hacc removes these old members first, and keeps their data.", host.message()));
        }
        for host in next.lost.iter().filter(|host| !self.journal.lost.contains(host)).map(|host| &host.name) {
            console.say(&format!(
                "warning: the lost machine of {host} keeps its old members and secrets. If it returns, apply without --lost: that stops them"
            ));
        }
    }

    pub(super) fn is_due(&self, task: &Task, options: &Options) -> bool {
        !self.request.lost.contains(&task.host)
            && !options.skip.iter().any(|skip| skip.is_match(&task.what).unwrap_or(false))
    }

    /// The members that have to be healthy at the end.
    pub(super) fn wanted(&self, plan: &Plan) -> BTreeSet<Place> {
        let is_up = |place: &Place| self.hosts.contains_key(&place.host) && !self.journal.drained.contains(&place.host);
        members(&plan.new).into_keys().filter(is_up).collect()
    }

    /// Refuses options that name nothing, and tasks for a host that is out of service.
    fn check(&self, plan: &Plan, options: &Options) -> Result<(), Failure> {
        let mut errors = Vec::new();
        // The variables of a playbook are often in a file, and stay there.
        if !matches!(self.request.access, Access::Relay(_)) {
            for id in options.destroy.iter().chain(&options.keep).filter(|id| !plan.deletions.contains_key(*id)) {
                let unknown = Diagnostic::new("unknown-step", format!("no destructive step has the id `{id}`"));
                errors.push(unknown.help("leave it out; `hacc apply --dry-run` lists the ids"));
            }
            let mut skipped =
                plan.left().iter().filter(|task| self.hosts.contains_key(&task.host) && !self.is_due(task, options));
            if let Some(task) =
                skipped.find(|task| task.kind == Kind::Reload || task.places(|of| &of.stops).next().is_some())
            {
                let refusal = Diagnostic::new("needed-step", format!("--skip cannot leave out `{}`", task.what));
                errors.push(refusal.note("the member would count as changed, and run with its old files"));
            }
        }
        for id in options.destroy.iter().filter(|id| options.keep.contains(id)) {
            errors.push(
                Diagnostic::new("unknown-step", format!("both --destroy and --keep name `{id}`")).help("leave one out"),
            );
        }
        let stays = |host: &&String| self.target.files.of(host).next().is_some();
        for host in
            self.request.lost.iter().filter(stays).filter(|host| plan.left().iter().any(|task| task.host == **host))
        {
            let refusal =
                Diagnostic::new("lost-host", format!("{host} is lost, and the topology still has nodes there"));
            errors.push(
                refusal
                    .note("they would return with their old files")
                    .help("remove them, or move them to another host"),
            );
        }
        for host in self
            .journal
            .drained
            .iter()
            .filter(|host| self.hosts.contains_key(*host))
            .filter(|host| plan.left().iter().any(|task| task.host == **host))
        {
            let refusal = Diagnostic::new("drained", format!("{host} is drained, and the change has steps there"));
            errors.push(refusal.help(format!("run `hacc undrain {host}` first")));
        }
        if errors.is_empty() { Ok(()) } else { Err(errors.into()) }
    }
}

/// The ids of the destructive steps that the operator has not declined, by generation.
fn undecided(plan: &Plan, options: &Options) -> BTreeMap<u32, BTreeSet<String>> {
    let mut all: BTreeMap<u32, BTreeSet<String>> = BTreeMap::new();
    for (id, deletion) in plan.deletions.iter().filter(|(id, _)| !options.keep.contains(id)) {
        all.entry(deletion.generation).or_default().insert(id.clone());
    }
    all
}
