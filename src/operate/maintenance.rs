//! `hacc drain`, `undrain`, `stop` and `unlock`. They use the installed generation, and apply no change of the topology.

use std::sync::Arc;

use super::cluster::unusable;
use super::live::{self, Scope};
use super::maintain::Proposal;
use super::observe::Observer;
use super::planner::{self, Aim, Goal, Stop};
use super::state::Lock;
use super::{Cluster, Console, Failure, status};
use crate::diagnostic::Diagnostic;
use crate::diff::Side;
use crate::prove::Verdict;

impl Cluster<'_> {
    /// The installed topology, and the members of all generations in use.
    pub(super) fn installed(&mut self, host: Option<&str>) -> Result<(Side, Observer), Failure> {
        self.connect()?;
        self.load_behind()?;
        self.in_use(host)
    }

    /// As [`installed`](Self::installed), for a cluster that is connected.
    pub(super) fn in_use(&self, host: Option<&str>) -> Result<(Side, Observer), Failure> {
        self.require_hosts()?;
        self.require_own_members()?;
        if let Some(host) = host.filter(|host| !self.hosts.contains_key(*host)) {
            let hosts = self.hosts.keys().map(String::as_str).collect::<Vec<_>>().join(", ");
            let refusal = Diagnostic::new("unknown-host", format!("the cluster has no host `{host}`"));
            return Err(refusal.help(format!("its hosts are {hosts}")).into());
        }
        self.generations_in_use()
    }

    /// As [`installed`](Self::installed), for a command that changes nothing: hosts may be locked, and some silent.
    pub(super) fn inspected(&mut self) -> Result<(Side, Observer), Failure> {
        self.connect()?;
        if self.builds.is_empty() {
            self.require_hosts()?;
        }
        self.require_own_members()?;
        self.generations_in_use()
    }

    /// The same, without a look at the hosts.
    pub(super) fn generations_in_use(&self) -> Result<(Side, Observer), Failure> {
        if self.builds.is_empty() {
            let refusal = Diagnostic::new("not-installed", format!("the hosts have no journal of `{}`", self.name()));
            return Err(refusal.help("`hacc apply` installs the cluster, or takes a running one over").into());
        }
        let mut builds = Vec::from_iter(&self.builds);
        builds.sort_by_key(|(number, _)| self.journal.in_use().all(|used| used != **number));
        let sides = builds.into_iter().map(|(_, build)| Ok(self.compare(build)?.0));
        let mut sides = sides.collect::<Result<Vec<Side>, Failure>>()?;
        let observer = Observer::new(&sides);
        let mut side = sides.remove(0);
        for other in &sides {
            Arc::make_mut(&mut side.secrets.known).include(&other.secrets.known);
        }
        Ok((side, observer))
    }

    /// Stops the members of a host, and keeps `hacc apply` from starting them.
    ///
    /// # Errors
    /// Without `force`, unless the cluster is known to serve without the host.
    pub fn drain(&mut self, host: &str, force: bool, console: &dyn Console) -> Result<(), Failure> {
        let (side, observer) = self.installed(Some(host))?;
        let live = live::probe(&self.fleet, &side.checked, Scope::All);
        let answer = status::without(&side.checked, &live, &[host]);
        if answer.verdict != Verdict::Yes && !force {
            let refusal =
                Diagnostic::new("host-needed", format!("the cluster may not serve without {host}")).note(answer.reason);
            return Err(refusal.help("repair what `hacc status` shows, or accept the outage with --force").into());
        }
        let health = observer.ask(&self.fleet, observer.members.keys());
        let goal = Goal::drain(host, &observer.members, &health, !force);
        console.say(&format!("Does the cluster serve without {host}? {answer}"));
        let done =
            self.maintain((&side, &observer), Proposal::of(goal, health), console, |session| Ok(session.steps()?))?;
        done.inspect(|()| console.say(&format!("{host} is drained; `hacc undrain {host}` brings it back")));
        Ok(())
    }

    /// Starts the members of a host, and waits until they serve.
    ///
    /// # Errors
    /// If one does not become healthy.
    pub fn undrain(&mut self, host: &str, console: &dyn Console) -> Result<(), Failure> {
        let (side, observer) = self.installed(Some(host))?;
        let is_behind = self.journal.is_behind(host);
        if is_behind && self.journal.runs.is_empty() {
            return self.undrain_behind(host, console);
        }
        let health = observer.ask(&self.fleet, observer.members.keys().filter(|place| place.host == host));
        let mut goal = Goal::undrain(host, &observer.members, &health);
        if is_behind {
            // The others may have an earlier release.
            goal.healthy.retain(|place| observer.members[place].is_stateful());
            console
                .say("Only members with data or a vote start now. The others follow when the unfinished change ends.");
        }
        let line = self.maintain((&side, &observer), Proposal::of(goal, health), console, |session| {
            let cause = |stop: &Stop| format!("{host} is no longer drained, but {}", stop.cause);
            session.steps().map_err(|stop| Stop { cause: cause(&stop), ..stop })?;
            let live = session.executor.settle(&side.checked)?;
            let is_well = live.problems.is_empty() && live.members.values().all(|of| of.state == live::State::Healthy);
            Ok(format!("{host} is back{}", if is_well { "" } else { "; `hacc status` shows what is still wrong" }))
        })?;
        line.inspect(|line| console.say(line));
        Ok(())
    }

    /// Stops all members, and keeps their containers and data.
    ///
    /// # Errors
    /// If one does not stop.
    pub fn stop(&mut self, console: &dyn Console) -> Result<(), Failure> {
        let (side, observer) = self.installed(None)?;
        let health = observer.ask(&self.fleet, observer.members.keys());
        let tasks = planner::stops(&observer.members, &health, |host| self.hosts.contains_key(host), false);
        let goal = Goal { command: "stop".to_owned(), aim: Aim::Stop, tasks, ..Goal::default() };
        console.say(&format!("All of `{}` is down after these steps.", self.name()));
        let done =
            self.maintain((&side, &observer), Proposal::of(goal, health), console, |session| Ok(session.steps()?))?;
        done.inspect(|()| console.say("stopped; the data stay, and `hacc apply` starts the cluster again"));
        Ok(())
    }

    /// Frees the lock. If its holder still runs, that stops before its next command.
    ///
    /// # Errors
    /// If a host does not answer; the others are unlocked then.
    pub fn unlock(&mut self, console: &dyn Console) -> Result<(), Failure> {
        self.connect()?;
        let holder = self.holder();
        console.say(&holder.as_ref().map_or_else(
            || "no run holds the cluster lock".to_owned(),
            |(host, holder)| format!("{host} is locked by {holder}"),
        ));
        let silent = self.silent.iter().filter(|(name, _)| !self.request.lost.contains(name));
        let mut errors: Vec<Diagnostic> =
            silent.map(|(name, why)| unusable(name, why).note("it may still be locked")).collect();
        if holder.is_some() && !console.is_dry_run() {
            console.confirm("Has that run ended?", false)?;
            for (name, text) in self.hosts.iter().filter_map(|(name, host)| Some((name, host.lock.as_ref()?))) {
                match Lock::replace(&self.fleet.machines[name], self.name(), text, "") {
                    Ok(None) => console.say(&format!("{name} is unlocked")),
                    Ok(Some(_)) => {
                        errors.push(Diagnostic::new("locked", format!("another run has locked {name} meanwhile")));
                    }
                    Err(why) => errors.push(unusable(name, &why)),
                }
            }
        }
        if errors.is_empty() { Ok(()) } else { Err(errors.into()) }
    }
}
