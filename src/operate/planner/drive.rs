//! Observes, decides and acts, until the goal is reached. It makes no choice of its own.

use super::{
    Command, Condition, Consent, Decision, Journal, Kind, Observed, Place, Progress, Stop, Task, Usage, Wait, WaitKind,
    Wanted, WayOut, Work, next,
};
use crate::operate::live::Member;

/// During a wait, every so many observations include all members: the awaited ones may need one that has failed.
const ROUND: u32 = 8;

/// Commands of a task.
pub struct Job<'j> {
    /// Their task.
    pub task: &'j Task,
    /// In order, until one fails.
    pub commands: &'j [Command],
    /// The name under which the host records their success, so that none succeeds twice. `None`: they may.
    pub once: Option<String>,
}

/// What a run needs of the world: the real hosts, or a model. Each error ends the run.
#[allow(clippy::missing_errors_doc, reason = "the same for all")]
pub trait Hosts {
    /// The states of some members, in their order.
    fn observe(&mut self, places: &[&Place]) -> Result<Vec<Member>, Stop>;
    /// Whether the proxies use some healthy members. Each comes with whether the change has given it other files.
    fn usage(&mut self, places: &[(&Place, bool)]) -> Result<Usage, Stop>;
    /// Tells the operator of the next step, with its number and that of all steps.
    fn announce(&mut self, work: &Work<'_>, number: Option<[usize; 2]>);
    /// Runs jobs at once.
    fn run(&mut self, jobs: &[Job<'_>]) -> Result<(), Stop>;
    /// Whether a machine has an address.
    fn has_address(&mut self, _host: &str, _address: std::net::IpAddr) -> bool {
        false
    }
    /// Lets some time pass, of which a wait has had `waited` seconds. Returns the seconds since the last step or pause.
    fn pause(&mut self, wait: &Wait, waited: u64) -> Result<u64, Stop>;
    /// Writes the journal to every host.
    fn save(&mut self, journal: &mut Journal) -> Result<(), Stop>;
    /// Puts all files of a generation in place, and records it as installed.
    fn commit(&mut self, journal: &mut Journal, generation: u32) -> Result<(), Stop>;
}

/// Reaches a goal. The maintenance of the journal records the steps, or else its last run.
///
/// # Errors
/// Why the run has stopped.
pub fn drive(
    wanted: &Wanted<'_>,
    mut observed: Observed,
    consent: &Consent,
    journal: &mut Journal,
    hosts: &mut dyn Hosts,
) -> Result<(), Stop> {
    let mut progress = Progress::of(wanted);
    let all: Vec<usize> = (0..wanted.nodes.len()).collect();
    let mut observations = Observations { wanted, is_current: vec![false; wanted.components.len()] };
    // The operator may have taken long to answer.
    observations.refresh(&all, &mut observed, hosts)?;
    let mut pauses = 0;
    loop {
        let decision = next(&observed, wanted, &progress, consent);
        let concerned = match &decision {
            Decision::Do(work) => {
                work.iter().flat_map(|of| of.step.services.iter().chain(&of.step.subjects)).copied().collect()
            }
            Decision::Wait(wait) if pauses % ROUND != ROUND - 1 => wait.nodes.clone(),
            _ => all.clone(),
        };
        // A decision counts only if what it is about was observed since the last step or pause.
        if observations.refresh(&concerned, &mut observed, hosts)? {
            continue;
        }
        match decision {
            Decision::Done => return Ok(()),
            Decision::Refuse(stop) => return Err(stop),
            Decision::Commit => {
                hosts.commit(journal, wanted.generation.unwrap_or_default())?;
                progress.is_committed = true;
            }
            Decision::Wait(wait) if wait.kind == WaitKind::Usage && observed.usage == Usage::Unknown => {
                let places =
                    wait.nodes.iter().map(|node| (wanted.nodes[*node].place, progress.nodes[*node].is_changed));
                observed.usage = hosts.usage(&places.collect::<Vec<_>>())?;
            }
            Decision::Wait(wait) => {
                let waited = &mut observed.waited[wait.kind as usize];
                *waited = waited.saturating_add(hosts.pause(&wait, *waited)?);
                (observed.usage, pauses) = (Usage::Unknown, pauses + 1);
                observations.is_current.fill(false);
                observations.refresh(&wait.nodes, &mut observed, hosts)?;
            }
            Decision::Do(work) => {
                let unconfigured = work.iter().flat_map(|of| wanted.unconfigured_by(&of.step.task));
                journal.unconfigured.extend(unconfigured.map(|node| wanted.nodes[node].place.clone()));
                perform(&work, wanted.generation.is_some() || journal.maintenance.is_some(), journal, hosts)?;
                (observed.usage, observed.waited, pauses) = (Usage::Unknown, Default::default(), 0);
                observed.earlier_restarts = observed.members.iter().map(|member| member.restarts).collect();
                for of in &work {
                    progress.record(wanted, of);
                    // Docker and systemd count from the start.
                    of.step.starts.iter().for_each(|node| observed.earlier_restarts[*node] = 0);
                }
                observations.is_current.fill(false);
                observations.refresh(&concerned, &mut observed, hosts)?;
            }
        }
    }
}

/// Which components were observed since the last step or pause.
struct Observations<'e> {
    wanted: &'e Wanted<'e>,
    is_current: Vec<bool>,
}

impl Observations<'_> {
    /// Observes the components of some members, unless they are current. Returns whether one was not.
    fn refresh(&mut self, nodes: &[usize], observed: &mut Observed, hosts: &mut dyn Hosts) -> Result<bool, Stop> {
        let mut asked = Vec::new();
        for component in nodes.iter().map(|node| self.wanted.nodes[*node].component) {
            if !std::mem::replace(&mut self.is_current[component], true) {
                asked
                    .extend(self.wanted.components[component].iter().filter(|node| !self.wanted.nodes[**node].is_lost));
            }
        }
        if asked.is_empty() {
            return Ok(false);
        }
        let places: Vec<&Place> = asked.iter().map(|node: &usize| self.wanted.nodes[*node].place).collect();
        for (node, member) in asked.into_iter().zip(hosts.observe(&places)?) {
            observed.members[node] = member;
        }
        Ok(true)
    }
}

/// Runs work. It is in the journal before its first change, so also after `kill -9`.
fn perform(work: &[Work<'_>], is_recorded: bool, journal: &mut Journal, hosts: &mut dyn Hosts) -> Result<(), Stop> {
    let tasks = || work.iter().map(|of| of.step.task.as_ref());
    let mut jobs = Vec::new();
    for (n, of) in work.iter().enumerate() {
        let task = of.step.task.as_ref();
        let number = journal.count().map(|[done, all]| [done + n + 1, all.max(done + n + 1)]);
        hosts.announce(of, number);
        let (checks, commands) =
            task.commands.split_at(task.commands.iter().take_while(|of| of.check.is_some()).count());
        if !checks.is_empty() {
            // A member that is about to be removed may be too broken to answer.
            let leaving = checks
                .iter()
                .filter_map(|check| check.only_if.as_ref())
                .find(|(_, condition)| *condition == Condition::Exists);
            let way_out = leaving.map_or(WayOut::Retry, |(service, _)| WayOut::Remove(Place::new(&task.host, service)));
            hosts.run(&[Job { task, commands: checks, once: None }]).map_err(|stop| Stop { way_out, ..stop })?;
        }
        let owner = task.generation.map(u64::from).or_else(|| journal.runs.last().map(|run| run.id));
        let owner = owner.filter(|_| !task.is_repair && task.kind != Kind::Prepare);
        jobs.push(Job { task, commands, once: owner.map(|owner| format!("{owner} {}", task.id)) });
    }
    tasks().for_each(|task| journal.begin(task));
    if is_recorded {
        hosts.save(journal)?;
    }
    hosts.run(&jobs)?;
    tasks().for_each(|task| journal.finish(task));
    if is_recorded {
        hosts.save(journal)?;
    }
    let mut by_hand =
        tasks().filter(|task| task.kind == Kind::Manual || task.kind == Kind::Destroy && task.commands.is_empty());
    match by_hand.find(|task| task.address.is_none_or(|address| !hosts.has_address(&task.host, address))) {
        Some(task) => Err(format!(
            "hacc has no command for this step. On {}, {}, unless that is done. Then run the command again",
            task.host, task.what
        )
        .into()),
        None => Ok(()),
    }
}
