//! Changes locked hosts.

mod detour;
mod files;
mod hosts;
mod images;
mod usage;
mod wait;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

pub use images::BuiltImages;

use super::build::Build;
use super::member::names;
use super::observe::Observer;
use super::planner::{Consent, Health, Journal, Observed, Place, Stop, Task, Wanted, WayOut, drive};
use super::state::{HostState, LIMIT, Lock, Objects, Snapshot, TRANSFER_LIMIT, put};
use super::{Cluster, Console, Failure};
use crate::commands::{Action, ROOT_SHELL, host_script};
use crate::diagnostic::Diagnostic;
use crate::redact::{KnownValues, without_secrets};
use crate::remote::{Fleet, Machine, quoted};
use crate::threads::map_waiting;

/// Seconds for one command. It may build an image, install packages or copy queues.
const COMMAND_SECONDS: u64 = 3600;

/// More logs would push the first one off the screen.
const LOGS: usize = 3;

/// Holds the lock of a cluster.
pub struct Executor<'a> {
    pub lock: Lock<'a>,
    fleet: &'a Fleet,
    hosts: &'a BTreeMap<String, HostState>,
    objects: &'a Objects,
    target: &'a Build,
    /// The generations that were read.
    builds: &'a BTreeMap<u32, Build>,
    /// The files in the folders of the hosts.
    present: Mutex<Snapshot>,
    /// The started instances that all their proxies have marked as down, so that they use them only after new checks.
    marked_down: Mutex<BTreeSet<Place>>,
    observer: &'a Observer,
    secrets: &'a KnownValues,
    console: &'a dyn Console,
    has_run_commands: AtomicBool,
    /// Whether all hosts have got the generations.
    is_registered: AtomicBool,
}

impl<'a> Executor<'a> {
    /// Locks the hosts, unless another run has changed them since they were read.
    pub fn new(
        cluster: &'a Cluster<'_>,
        observer: &'a Observer,
        secrets: &'a KnownValues,
        console: &'a dyn Console,
    ) -> Result<Self, Failure> {
        let Cluster { fleet, hosts, reader, target, builds, .. } = cluster;
        console.catch_interrupts();
        let stale = hosts.iter().map(|(name, host)| (&fleet.machines[name], host.lock.as_deref().unwrap_or_default()));
        let lock = Lock::take(cluster.name(), stale)?;
        let journals = cluster.ask(|_, _| "cat \"$state/journal.json\" 2>/dev/null || :".to_owned())?;
        if journals.iter().any(|(name, text)| serde_json::from_str(text).ok() != hosts[name].journal) {
            let refusal =
                Diagnostic::new("changed-meanwhile", "another run has changed the cluster since hacc read it");
            return Err(refusal.note("nothing was changed").help("run the command again").into());
        }
        let present = Mutex::new(Snapshot(hosts.values().flat_map(|host| host.files.0.clone()).collect()));
        Ok(Self {
            lock,
            fleet,
            hosts,
            objects: &reader.objects,
            target,
            builds,
            present,
            marked_down: Mutex::default(),
            observer,
            secrets,
            console,
            has_run_commands: false.into(),
            is_registered: false.into(),
        })
    }

    /// Prints a line that may quote a host.
    pub fn say(&self, line: &str) {
        self.console.say(&self.secrets.hide(line));
    }

    /// Runs a script on every host at once.
    fn on_all(&self, limit: Duration, script: impl Fn(&Machine) -> String + Sync) -> Result<(), Stop> {
        let call = |machine: &&Machine| self.call(&machine.name, &script(machine), limit).map(drop);
        map_waiting(&self.lock.machines, call).into_iter().collect()
    }

    /// Runs a script that changes a host.
    pub fn call(&self, host: &str, script: &str, limit: Duration) -> Result<String, Stop> {
        let machine = self.fleet.machines.get(host).ok_or_else(|| format!("the topology has no way to {host}"))?;
        if script.is_empty() {
            return Ok(String::new());
        }
        Ok(self.lock.call(machine, script, limit).map_err(|why| format!("on {host}: {why}"))?)
    }

    /// Runs a command on a host as root, after the functions of `host.sh`. Returns the end of its output.
    pub fn as_root(&self, host: &str, command: &str) -> Result<String, Stop> {
        let script = host_script(self.lock.topology, command, "") + &run("", ROOT_SHELL);
        self.call(host, &script, Duration::from_secs(COMMAND_SECONDS) + LIMIT)
    }

    /// Writes the journal to every host.
    pub fn save(&self, journal: &mut Journal) -> Result<(), Stop> {
        journal.serial = journal.serial.saturating_add(1);
        let script = put("journal.json", &serde_json::to_vec(journal).unwrap_or_default());
        // Only `hacc apply` makes an empty machine part of the cluster.
        let is_meant = |host: &str| self.is_registered.load(Ordering::Relaxed) || self.hosts[host].journal.is_some();
        self.on_all(TRANSFER_LIMIT, |machine| if is_meant(&machine.name) { script.clone() } else { String::new() })
    }

    /// Does what the planner decides, until the goal is reached.
    pub fn reach(&self, wanted: &Wanted<'_>, consent: &Consent, journal: &mut Journal) -> Result<(), Stop> {
        self.reach_checked(wanted, consent, journal, &|_| Ok(()))
    }

    /// As [`reach`](Self::reach), with a `check` after each task.
    pub fn reach_checked(
        &self,
        wanted: &Wanted<'_>,
        consent: &Consent,
        journal: &mut Journal,
        check: &dyn Fn(&Task) -> Result<(), Stop>,
    ) -> Result<(), Stop> {
        let mut hosts = hosts::Remote::new(self, wanted, journal, check);
        drive(wanted, Observed::of(wanted, &Health::default()), consent, journal, &mut hosts)
    }

    /// Whether it has run the command of a step.
    pub fn has_run_commands(&self) -> bool {
        self.has_run_commands.load(Ordering::Relaxed)
    }

    /// Waits until members are healthy.
    pub fn wait_healthy(&self, places: &BTreeSet<Place>) -> Result<(), Stop> {
        let lost = self.fleet.machines.keys().filter(|name| !self.hosts.contains_key(*name)).cloned().collect();
        let wanted = Wanted::maintenance(&self.observer.members, &lost, Vec::new(), places, false);
        self.reach(&wanted, &Consent { timeout: self.console.timeout(), ..Consent::default() }, &mut Journal::default())
    }

    fn require_uninterrupted(&self) -> Result<(), Stop> {
        if self.console.is_interrupted() { Err("interrupted".to_owned().into()) } else { Ok(()) }
    }

    /// The error of a run that stopped, after the logs of its members.
    pub fn failure(&self, stop: Stop, help: &'static str) -> Failure {
        let stop = self.require_uninterrupted().err().unwrap_or(stop);
        for place in stop.logs.iter().take(LOGS) {
            let Some((member, machine)) = self.observer.members.get(place).zip(self.fleet.machines.get(&place.host))
            else {
                continue;
            };
            if let Some(reply) = machine
                .run(&member.platform(place).log(&place.service), LIMIT)
                .ok()
                .filter(|of| of.code == 0 && !of.stdout.is_empty())
            {
                self.say(&format!("LOG of {} on {}", place.service, place.host));
                reply
                    .stdout
                    .lines()
                    .for_each(|line| self.say(&format!("  {}", without_secrets(&self.secrets.hide(line)))));
                self.say(&format!("`hacc logs {}` shows more.", place.service));
            }
        }
        let error =
            Diagnostic::new("step-failed", "the run has stopped").note(self.secrets.hide(&stop.cause).into_owned());
        Failure::Stopped(vec![error.help(way_out(&stop.way_out, self.observer, help))])
    }
}

/// What the operator can do, in words. `again` is what helps in most cases.
pub fn way_out(way: &WayOut, observer: &Observer, again: &str) -> String {
    let command = |place: &Place, actions: &[Action<'_>]| {
        let platform = observer.members.get(place).map(|member| member.platform(place));
        let commands: Vec<String> = actions.iter().filter_map(|action| platform.as_ref()?.command(action)).collect();
        format!("`{}` on {}", commands.join(" && "), place.host)
    };
    match way {
        WayOut::Retry => again.to_owned(),
        WayOut::Repair { members, lost, removed, is_upgrade } => {
            let is_task = |place: &&Place| observer.members.get(*place).is_some_and(|member| member.runs_once);
            let (tasks, members): (Vec<_>, Vec<_>) = members.iter().partition(is_task);
            let tasks = tasks.first().map(|task| format!("Correct what `hacc logs {}` shows", task.service));
            let restarts: Vec<String> =
                members.iter().take(LOGS).map(|place| format!("`hacc restart {} --force`", place.service)).collect();
            let members = (!members.is_empty()).then(|| {
                format!(
                    "If a member hangs, and is in no crash loop, restart it: {}. If its data are damaged, pass --empty-disk instead of --force, \
                     or follow README.txt on its host while a change is unfinished",
                    restarts.join(", ")
                )
            });
            let hosts = lost
                .iter()
                .map(|host| format!("Bring {host} back, or move its nodes while the others have a majority"));
            let removed = (!removed.is_empty()).then(|| {
                format!(
                    "If the majority needs {}, postpone that removal or move until all others are healthy",
                    names(removed)
                )
            });
            let upgrade = is_upgrade.then(|| {
                "If they need a change, apply that with the present release, and upgrade afterwards".to_owned()
            });
            [again.to_owned()]
                .into_iter()
                .chain(tasks)
                .chain(members)
                .chain(hosts)
                .chain(removed)
                .chain(upgrade)
                .collect::<Vec<_>>()
                .join(". ")
        }
        WayOut::Remove(place) => format!(
            "remove the cause, and run the command again. To go on without {} and what only it has, first run {}",
            place.service,
            command(place, &[Action::Stop(vec![&place.service]), Action::Remove(vec![&place.service])])
        ),
        WayOut::Undrain(host) => format!("run `hacc undrain {host}` first"),
        WayOut::Hook(id) => format!("{again}. If no secret changes, `--skip {id}` leaves the hook out"),
        WayOut::Consent => "run the command again: it shows the new plan, and asks".to_owned(),
    }
}

/// The line of a script that runs a command.
fn run(id: &str, command: &str) -> String {
    format!("run {} {COMMAND_SECONDS} {}\n", quoted(id), quoted(command))
}
