//! The real hosts, as the planner needs them.

use std::fmt::Write as _;
use std::sync::atomic::Ordering;
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::time::{Duration, Instant};

use super::usage::Rollout;
use super::wait::Clock;
use super::{COMMAND_SECONDS, Executor, run};
use crate::commands::{Platform, ROOT_SHELL, host_script};
use crate::digest;
use crate::operate::live::{Member, State};
use crate::operate::planner::{
    Command, Condition, Hosts, Job, Journal, Kind, Place, Stop, Task, Usage, Wait, Wanted, WayOut, Work,
};
use crate::operate::state::{Generation, Holder, LIMIT};
use crate::redact::without_secrets;
use crate::remote::quoted;
use crate::threads::map_waiting;

/// Seconds between two lines about a command that still runs. Docker may take a minute to stop a container.
const REMINDER_SECONDS: u64 = 90;

pub(super) struct Remote<'a> {
    executor: &'a Executor<'a>,
    rollout: Rollout<'a>,
    clock: Clock,
    /// The hosts of members that gave no answer at the last observation.
    silent: Vec<String>,
    /// Runs after each task, and can end the run.
    check: &'a dyn Fn(&Task) -> Result<(), Stop>,
}

impl<'a> Remote<'a> {
    pub fn new(
        executor: &'a Executor<'a>,
        wanted: &Wanted<'_>,
        journal: &Journal,
        check: &'a dyn Fn(&Task) -> Result<(), Stop>,
    ) -> Self {
        let rollout = Rollout::new(executor, wanted, journal);
        Self { executor, rollout, clock: Clock::new(), silent: Vec::new(), check }
    }
}

impl Hosts for Remote<'_> {
    fn observe(&mut self, places: &[&Place]) -> Result<Vec<Member>, Stop> {
        let mut health = self.executor.observer.ask(self.executor.fleet, places.iter().copied());
        let members: Vec<Member> = places.iter().map(|place| health.0.remove(*place).unwrap_or_default()).collect();
        self.silent.clear();
        for (place, member) in places.iter().zip(&members) {
            self.rollout.observe(place, member);
            if member.state == State::Unknown && !self.silent.contains(&place.host) {
                self.silent.push(place.host.clone());
            }
        }
        Ok(members)
    }

    fn usage(&mut self, places: &[(&Place, bool)]) -> Result<Usage, Stop> {
        Ok(self.rollout.usage(places))
    }

    fn announce(&mut self, work: &Work<'_>, number: Option<[usize; 2]>) {
        let number = number.map_or_default(|[n, all]| format!("[{n}/{all}] "));
        self.executor.say(&format!("{number}{}: {}", work.step.task.host, work.step.task.what));
    }

    fn run(&mut self, jobs: &[Job<'_>]) -> Result<(), Stop> {
        let executor = self.executor;
        let run = |job: &Job<'_>, command: &Command| {
            executor.with_detour(job.task, command, || executor.command(job, command))
        };
        let results = map_waiting(jobs, |job| job.commands.iter().try_for_each(|command| run(job, command)));
        results.into_iter().collect::<Result<(), Stop>>()?;
        for job in jobs {
            self.rollout.record(job);
            (self.check)(job.task)?;
        }
        self.clock = Clock::new();
        Ok(())
    }

    fn has_address(&mut self, host: &str, address: std::net::IpAddr) -> bool {
        let listed = self.executor.call(host, "PATH=$PATH:/usr/sbin:/sbin ip -o address", LIMIT);
        listed.is_ok_and(|text| text.contains(&format!(" inet {address}/")))
    }

    fn pause(&mut self, wait: &Wait, waited: u64) -> Result<u64, Stop> {
        // A probe can be too slow on a busy host. Only a host that is cut off ends the wait.
        for host in &self.silent {
            self.executor.call(host, ":", LIMIT)?;
        }
        self.clock.pause(self.executor, &wait.cause, waited, wait.limit)
    }

    fn save(&mut self, journal: &mut Journal) -> Result<(), Stop> {
        self.executor.save(journal)
    }

    fn commit(&mut self, journal: &mut Journal, generation: u32) -> Result<(), Stop> {
        self.executor.switch_all(|_, _| true)?;
        let Holder { operator, time, .. } = self.executor.lock.holder.clone();
        let (summary, changes) = journal.runs.last().map_or_default(|run| (run.summary.clone(), run.changes.clone()));
        journal.complete(Generation { number: generation, time, operator, summary, changes });
        journal.drained.retain(|host| self.executor.target.files.of(host).next().is_some());
        self.executor.save(journal)
    }
}

impl Executor<'_> {
    /// Names a slow command while `work` runs it. `--timeout` limits waits only: a hook may need longer.
    fn with_reminders<R>(&self, task: &Task, command: &Command, work: impl FnOnce() -> R) -> R {
        let every = self.console.timeout().unwrap_or(u64::MAX).clamp(1, REMINDER_SECONDS);
        let (running, ended) = channel::<()>();
        let remind = move || {
            let is_running = |_: &u64| ended.recv_timeout(Duration::from_secs(every)) == Err(RecvTimeoutError::Timeout);
            for round in (1..).take_while(is_running) {
                self.say(&format!(
                    "      `{}` still runs after {} s (limit: {COMMAND_SECONDS} s)",
                    task.id,
                    round * every
                ));
                if round == 1 {
                    self.say(&format!(
                        "      it runs on {} as `{}`; if it hangs, end that process",
                        task.host, command.script
                    ));
                }
            }
        };
        std::thread::scope(|scope| {
            // Without a thread, the command runs silently.
            let _ = std::thread::Builder::new().spawn_scoped(scope, remind);
            let result = work();
            drop(running);
            result
        })
    }

    /// Extends a script that removes the containers of services, so that it also deletes their empty unnamed volumes.
    fn without_empty_volumes(&self, host: &str, services: &[String], script: String) -> String {
        let container = |service: &String| {
            let place = Place::new(host, service);
            let Platform::Docker { old, .. } = self.observer.members.get(&place)?.platform(&place) else { return None };
            Some(quoted(&format!("{old}-{service}")))
        };
        let containers = services.iter().filter_map(container).collect::<Vec<_>>().join(" ");
        if containers.is_empty() {
            return script;
        }
        format!(
            "{}empty=$(empty_volumes {containers})\n{script}[ -z \"$empty\" ] || docker volume rm $empty >/dev/null 2>&1 || :\n",
            include_str!("../../../stdlib/operate/empty-volumes.sh")
        )
    }

    /// Gives the services of a command their files, and runs it.
    fn command(&self, Job { task, once, .. }: &Job<'_>, command: &Command) -> Result<(), Stop> {
        self.require_uninterrupted()?;
        if let Some(condition) = command.check.as_ref().filter(|condition| !condition.is_empty()) {
            self.say(&format!("      checking that {condition}"));
        }
        let mut script = self.switch(&task.host, &command.files, command.generation);
        if let Some((path, text)) = &command.input {
            let _ = writeln!(
                script,
                "[ -f \"$folder\"/{0} ] || printf %s {1} >\"$folder\"/{0} || :",
                quoted(path),
                quoted(text)
            );
        }
        let once = once.as_ref().filter(|_| !command.is_repeated());
        let id = once.map_or_default(|once| digest::hex(&digest::of([once, &command.script])));
        let line = command
            .or_else
            .as_ref()
            .map_or_else(|| command.script.clone(), |other| format!("{{ {}\n}} || {{ {other}; }}", command.script));
        script += &match &command.root {
            Some(root) => host_script(self.lock.topology, &line, &root.input) + &run(&id, ROOT_SHELL),
            None => self.without_empty_volumes(&task.host, &command.removes, run(&id, &line)),
        };

        let (is_verbose, start) = (self.console.is_verbose(), Instant::now());
        if is_verbose {
            self.say(&format!("      {}$ {}", task.host, command.script));
        }
        self.has_run_commands.store(true, Ordering::Relaxed);
        let result = self.with_reminders(task, command, || {
            self.call(&task.host, &script, Duration::from_secs(COMMAND_SECONDS) + LIMIT)
        });
        if is_verbose {
            for line in result.iter().flat_map(|output| output.lines()) {
                self.say(&format!("      {}> {}", task.host, without_secrets(&self.secrets.hide(line))));
            }
            let word = if result.is_ok() { "done" } else { "failed" };
            self.say(&format!("      {}: {word} after {:.1} s", task.host, start.elapsed().as_secs_f32()));
        }
        result.map(drop).map_err(|stop| {
            let own = command.only_if.iter().map(|(service, _)| service).chain(&command.files).chain(&command.starts);
            let services: Vec<&String> =
                if own.clone().next().is_some() { own.collect() } else { task.services.iter().collect() };
            let is_hook = matches!(task.kind, Kind::Prepare | Kind::Complete)
                && matches!(command.only_if, Some((_, Condition::Runs)));
            let subject = services.first().filter(|_| is_hook || task.services.len() > 1 && command.only_if.is_some());
            let fallback = command.root.as_ref().and_then(|root| root.fallback.as_ref());
            let fallback = fallback.map_or_default(|what| format!("\n{} {what}", task.host));
            Stop {
                cause: format!(
                    "`{}` has failed{} {}{fallback}",
                    task.id,
                    subject.map_or_default(|name| format!(" in {name}")),
                    stop.cause
                ),
                logs: services.iter().map(|service| Place::new(&task.host, service)).collect(),
                way_out: if is_hook { WayOut::Hook(task.id.clone()) } else { WayOut::Retry },
            }
        })
    }
}
