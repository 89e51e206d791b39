//! What all commands but `apply` and `rollback` do around their work: show, ask, lock, record, and report a failure.

use super::execute::{Executor, way_out};
use super::observe::Observer;
use super::planner::{self, Consent, Goal, Health, Journal, Observed, Place, Run, Stop, Task, Wanted, WayOut};
use super::{Cluster, Console, Failure, preview};
use crate::diagnostic::Diagnostic;
use crate::diff::Side;

const AGAIN: &str = "remove the cause, and run the command again";

/// What a command is going to do.
#[derive(Default)]
pub(super) struct Proposal {
    /// `None`: it starts and stops no member, so the record of unfinished maintenance stays.
    pub goal: Option<Goal>,
    /// The states of the members of the goal.
    pub health: Health,
    /// The steps that follow those of the goal. The work runs them, with its own checks in between.
    pub later: Vec<Task>,
    /// A line below the steps.
    pub warning: Option<String>,
    /// `None`: it needs no consent.
    pub question: Option<String>,
    /// The question that `--yes` does not answer.
    pub irreversible: Option<String>,
}

impl Proposal {
    /// The steps to a goal, with the usual question.
    pub fn of(goal: Goal, health: Health) -> Self {
        Self { goal: Some(goal), health, ..Self::asking("Continue?") }
    }

    pub fn asking(question: &str) -> Self {
        Self { question: Some(question.to_owned()), ..Self::default() }
    }
}

/// Why the work has ended early.
pub(super) enum Halt {
    /// It gets logs, and the [help](Session::help) of that moment.
    Stop(Stop),
    Failure(Failure),
}

impl From<Stop> for Halt {
    fn from(stop: Stop) -> Self {
        Self::Stop(stop)
    }
}

impl From<Failure> for Halt {
    fn from(failure: Failure) -> Self {
        Self::Failure(failure)
    }
}

/// Work under the lock.
pub(super) struct Session<'a> {
    pub executor: Executor<'a>,
    /// That of the hosts.
    pub journal: Journal,
    /// What helps if the work stops now.
    pub help: &'static str,
    /// `Some`: it numbers the steps, which the hosts do not record.
    unsaved: Option<Journal>,
    cluster: &'a Cluster<'a>,
    observer: &'a Observer,
    wanted: &'a Wanted<'a>,
    consent: Consent,
}

impl Session<'_> {
    /// Runs the steps of the goal.
    pub fn steps(&mut self) -> Result<(), Stop> {
        self.reach(self.wanted)
    }

    /// Runs further tasks. Then it starts a member if that is down, and waits for its health.
    pub fn run(&mut self, tasks: Vec<Task>, awaited: Option<&Place>) -> Result<(), Stop> {
        let awaited = awaited.into_iter().cloned().collect();
        self.reach(&Wanted::maintenance(&self.observer.members, &self.cluster.lost(), tasks, &awaited, true))
    }

    fn reach(&mut self, wanted: &Wanted<'_>) -> Result<(), Stop> {
        self.executor.reach(wanted, &self.consent, self.unsaved.as_mut().unwrap_or(&mut self.journal))
    }

    /// Writes the journal to the hosts.
    pub fn save(&mut self) -> Result<(), Stop> {
        self.executor.save(&mut self.journal)
    }
}

impl Cluster<'_> {
    /// Shows a proposal, asks, and does the `work` under the lock. `None`: it is a dry run.
    pub(super) fn maintain<T>(
        &self,
        (side, observer): (&Side, &Observer),
        Proposal { goal, mut health, later, warning, question, irreversible }: Proposal,
        console: &dyn Console,
        work: impl FnOnce(&mut Session<'_>) -> Result<T, Halt>,
    ) -> Result<Option<T>, Failure> {
        let half_drained = goal.as_ref().map_or_default(|goal| goal.half_drained(&self.journal));
        if !half_drained.is_empty() {
            let places = observer.members.keys().filter(|place| half_drained.contains(&place.host));
            health.0.extend(observer.ask(&self.fleet, places).0);
        }
        let wanted =
            goal.as_ref().map_or_default(|goal| goal.wanted(&observer.members, &self.lost(), &self.journal, &health));
        let planned = planner::preview(&wanted, Observed::of(&wanted, &health));
        let mut tasks = planned.map_err(|stop| hopeless(&without_removal(stop), side, observer))?.tasks;
        tasks.extend(later);
        preview::steps(console, &tasks, 0);
        if let Some(line) = &warning {
            console.say(line);
        }
        if console.is_dry_run() {
            return Ok(None);
        }
        question.iter().try_for_each(|question| console.confirm(question, false))?;
        irreversible.iter().try_for_each(|question| console.confirm(question, true))?;

        let (executor, mut journal) =
            (Executor::new(self, observer, &side.secrets.known, console)?, self.journal.clone());
        if let Some(goal) = &goal {
            executor.put_back(&journal);
            goal.begin(tasks.len(), &mut journal);
        }
        // A few hosts can have missed a change. Their journal must not overtake that of the others with each step.
        let is_recorded = goal.is_some() && self.hosts.len() > self.silent.len();
        let runs = Vec::from_iter(goal.as_ref().map(|_| Run { tasks, ..Run::default() }));
        let unsaved = (!is_recorded).then(|| Journal { runs, ..Journal::default() });
        let consent = Consent { timeout: console.timeout(), ..Consent::default() };
        let mut session =
            Session { executor, journal, help: AGAIN, unsaved, cluster: self, observer, wanted: &wanted, consent };
        let result = self.recorded(goal.as_ref(), &mut session, work);
        result.map(Some).map_err(|halt| match halt {
            Halt::Stop(stop) => session.executor.failure(without_removal(stop), session.help),
            Halt::Failure(failure) => failure,
        })
    }

    /// Does the work, and saves its beginning and end. Each step saves itself.
    fn recorded<T>(
        &self,
        goal: Option<&Goal>,
        session: &mut Session<'_>,
        work: impl FnOnce(&mut Session<'_>) -> Result<T, Halt>,
    ) -> Result<T, Halt> {
        let Some(goal) = goal else { return work(session) };
        if session.journal.drained != self.journal.drained {
            session.save()?;
        }
        let result = work(session);
        let is_saved = session.journal.serial != self.journal.serial;
        if result.is_ok() {
            goal.complete(&mut session.journal);
            if is_saved || session.journal != self.journal {
                session.save()?;
            }
        } else if session.journal.maintenance.take_if(|of| is_saved && of.hosts.is_empty()).is_some() {
            // The error says what is left to do, and it is the one to report.
            let _ = session.save();
        }
        result
    }
}

/// The error of a run that could not succeed, before it has changed anything.
pub(super) fn hopeless(stop: &Stop, side: &Side, observer: &Observer) -> Failure {
    let error = Diagnostic::new("step-failed", "the steps would not succeed, so nothing was changed")
        .note(side.shown(&stop.cause).into_owned());
    Failure::Stopped(vec![error.help(way_out(&stop.way_out, observer, AGAIN))])
}

/// The planner's way past a gate is for a change that removes the member.
fn without_removal(stop: Stop) -> Stop {
    let WayOut::Remove(place) = stop.way_out else { return stop };
    let (members, lost, removed) = ([place].into(), [].into(), [].into());
    Stop { way_out: WayOut::Repair { members, lost, removed, is_upgrade: false }, ..stop }
}
