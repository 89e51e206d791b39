//! Runs tasks on locked hosts.

mod files;
mod rollout;
mod wait;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Mutex;
use std::time::{Duration, Instant};

use super::live::switchover_script;
use super::member::Place;
use super::observe::Observer;
use super::state::{HostState, Journal, LIMIT, Lock, Objects, Snapshot, TRANSFER_LIMIT, put};
use super::task::{Command, Kind, Task};
use super::{Cluster, Console, Failure};
use crate::diagnostic::Diagnostic;
use crate::redact::{KnownValues, without_secrets};
use crate::remote::{Fleet, Machine, quoted};
use crate::threads::map_waiting;

/// Seconds for one command. It may build an image, install packages or copy queues.
const COMMAND_SECONDS: u64 = 3600;

/// Holds the lock of a cluster.
pub struct Executor<'a> {
    pub lock: Lock<'a>,
    fleet: &'a Fleet,
    hosts: &'a BTreeMap<String, HostState>,
    objects: &'a Objects,
    /// The files that commands put in place.
    files: &'a Snapshot,
    observer: &'a Observer,
    secrets: &'a KnownValues,
    console: &'a dyn Console,
    /// The id of the task that an earlier run has begun.
    interrupted: Option<String>,
    /// When the proxies use each member again that has become healthy.
    rising: Mutex<BTreeMap<Place, Instant>>,
    rollout: rollout::Rollout<'a>,
}

/// Why a run stops.
pub struct Stop {
    pub cause: String,
    /// The members whose logs may tell more.
    pub logs: BTreeSet<Place>,
}

impl From<String> for Stop {
    fn from(cause: String) -> Self {
        Self { cause, logs: BTreeSet::new() }
    }
}

impl<'a> Executor<'a> {
    /// Locks the hosts, unless another run has changed them since they were read.
    pub fn new(
        cluster: &'a Cluster<'_>,
        observer: &'a Observer,
        secrets: &'a KnownValues,
        console: &'a dyn Console,
    ) -> Result<Self, Failure> {
        let Cluster { fleet, hosts, reader, target, .. } = cluster;
        console.catch_interrupts();
        let stale = hosts.iter().map(|(name, host)| (&fleet.machines[name], host.lock.as_deref().unwrap_or_default()));
        let lock = Lock::take(cluster.name(), stale)?;
        let journals = cluster.ask(|_, _| "cat \"$state/journal.json\" 2>/dev/null || :".to_owned())?;
        if journals.iter().any(|(name, text)| serde_json::from_str(text).ok() != hosts[name].journal) {
            let refusal =
                Diagnostic::new("changed-meanwhile", "another run has changed the cluster since hacc read it");
            return Err(refusal.note("nothing was changed").help("run the command again").into());
        }
        let (objects, files) = (&reader.objects, &target.files);
        let interrupted =
            cluster.journal.runs.last().filter(|run| run.begun > run.done).map(|run| run.task_id(run.done));
        Ok(Self {
            interrupted,
            lock,
            fleet,
            hosts,
            objects,
            files,
            observer,
            secrets,
            console,
            rising: Mutex::default(),
            rollout: rollout::Rollout::new(cluster),
        })
    }

    /// Prints a line that may quote a host.
    pub fn say(&self, line: &str) {
        self.console.say(&self.secrets.hide(line));
    }

    /// Runs a script on every host at once.
    fn on_all(&self, limit: Duration, script: impl Fn(&Machine) -> String + Sync) -> Result<(), Stop> {
        let call = |machine: &&Machine| self.call(&machine.name, &script(machine), limit);
        map_waiting(&self.lock.machines, call).into_iter().collect()
    }

    fn call(&self, host: &str, script: &str, limit: Duration) -> Result<(), Stop> {
        let machine = self.fleet.machines.get(host).ok_or_else(|| format!("the topology has no way to {host}"))?;
        if !script.is_empty() {
            self.lock.call(machine, script, limit).map_err(|why| format!("on {host}: {why}"))?;
        }
        Ok(())
    }

    /// Writes the journal to every host.
    pub fn save(&self, journal: &mut Journal) -> Result<(), Stop> {
        journal.serial = journal.serial.saturating_add(1);
        let script = put("journal.json", &serde_json::to_vec(journal).unwrap_or_default());
        self.on_all(TRANSFER_LIMIT, |_| script.clone())
    }

    /// Runs the commands of tasks on their hosts at once, without their waits.
    pub fn start(&self, tasks: &[Task]) -> Result<(), Stop> {
        map_waiting(tasks, |task| self.commands(task, None, &mut || Ok(()))).into_iter().collect()
    }

    /// Runs a task. With an `id`, no command of it succeeds twice. `begin` is called before it changes anything.
    pub fn run(&self, task: &Task, id: Option<&str>, begin: &mut dyn FnMut() -> Result<(), Stop>) -> Result<(), Stop> {
        if matches!(task.kind, Kind::Complete | Kind::Upgrade) {
            // A broker that has just started refuses commands.
            let places = task.services.iter().map(|service| Place::new(&task.host, service));
            self.wait_healthy(
                &places
                    .filter(|place| self.observer.members.get(place).is_some_and(|of| of.program.is_store()))
                    .collect(),
            )?;
        }
        self.commands(task, id, begin)?;
        self.wait_healthy(&task.waits)
    }

    fn commands(&self, task: &Task, id: Option<&str>, begin: &mut dyn FnMut() -> Result<(), Stop>) -> Result<(), Stop> {
        let place = |service: &String| Place::new(&task.host, service);
        let has_begun = id.is_some() && id == self.interrupted.as_deref();
        let first_change = task.commands.iter().find(|command| command.check.is_none());
        for (n, command) in task.commands.iter().enumerate() {
            self.require_uninterrupted()?;
            // Before a check too: a gate names the member that is missing, and RabbitMQ's own check does not.
            for gate in &first_change.filter(|_| n == 0).unwrap_or(command).gates {
                self.pass(gate)?;
            }
            let subject = command.only_if.iter().map(|(service, _)| service);
            let asked = subject.chain(command.starts.iter().filter(|_| has_begun));
            let health = self.observer.ask(self.fleet, &asked.map(place).collect::<Vec<_>>());
            let is_down = |name: &String| health.is_down(&place(name));
            if let Some((service, condition)) = &command.only_if {
                if !condition.holds(health.state(&place(service)))
                    || has_begun && command.check.is_some() && is_down(service)
                {
                    continue;
                }
                if let Some(check) = command.check.as_ref().filter(|_| is_down(service)) {
                    let way = format!("start it, or give its data up with `docker rm` or `install --remove {service}`");
                    return Err(format!("{service} does not run, so hacc cannot check that {check}: {way}").into());
                }
            }
            match command.check.as_deref() {
                None => begin()?,
                Some("") => {}
                Some(condition) => self.say(&format!("      checking that {condition}")),
            }
            let id = id.filter(|_| command.check.is_none()).map(|id| format!("{id}-{n}")).unwrap_or_default();
            let mut script = self.switch(&task.host, &command.files);
            if !id.is_empty() && command.starts.iter().any(is_down) {
                // What an earlier run has started has stopped since.
                script.extend(["rm -f \"$state/done/\"", &id, "\n"]);
            }
            self.hand_over(command);
            script += &run(&id, &command.script);
            let ran = self.call(&task.host, &script, Duration::from_secs(COMMAND_SECONDS) + LIMIT);
            ran.map_err(|stop| Stop { logs: task.services.iter().map(place).collect(), ..stop })?;
            self.rollout.record(&task.host, command);
        }
        Ok(())
    }

    /// Lets a primary that is about to stop pass its role on. If that fails, the database fails over.
    fn hand_over(&self, command: &Command) {
        for place in command.gates.iter().flat_map(|gate| &gate.stopping) {
            let script = self.observer.topology(place).and_then(|running| switchover_script(running, &place.service));
            let Some((script, machine)) = script.zip(self.fleet.machines.get(&place.host)) else { continue };
            if self.lock.call(machine, &format!("set +eu\n{script}"), LIMIT * 3).is_err() {
                self.say(&format!(
                    "      {} did not hand its role over; another node takes it after the stop",
                    place.service
                ));
            }
        }
    }

    fn require_uninterrupted(&self) -> Result<(), Stop> {
        if self.console.is_interrupted() { Err("interrupted".to_owned().into()) } else { Ok(()) }
    }

    /// The error of a run that stopped, after the logs of its members.
    pub fn failure(&self, stop: Stop, help: &'static str) -> Failure {
        /// More logs would push the first one off the screen.
        const LOGS: usize = 3;
        let stop = self.require_uninterrupted().err().unwrap_or(stop);
        for place in stop.logs.iter().take(LOGS) {
            let Some((member, machine)) = self.observer.members.get(place).zip(self.fleet.machines.get(&place.host))
            else {
                continue;
            };
            if let Some(reply) =
                machine.run(&member.runner.log(), LIMIT).ok().filter(|of| of.code == 0 && !of.stdout.is_empty())
            {
                self.say(&format!("LOG of {} on {}", place.service, place.host));
                reply
                    .stdout
                    .lines()
                    .for_each(|line| self.say(&format!("  {}", without_secrets(&self.secrets.hide(line)))));
            }
        }
        let error =
            Diagnostic::new("step-failed", "the run has stopped").note(self.secrets.hide(&stop.cause).into_owned());
        Failure::Stopped(vec![error.help(help)])
    }
}

/// The line of a script that runs a command.
fn run(id: &str, command: &str) -> String {
    format!("run {} {COMMAND_SECONDS} {}\n", quoted(id), quoted(command))
}
