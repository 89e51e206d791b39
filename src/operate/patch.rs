//! `hacc patch`: drain, update, reboot and undrain, one host after the other. Each call does one of these, and the journal says which.

use std::collections::BTreeSet;

use super::live::{self, Scope, State};
use super::maintain::{Halt, Proposal, Session};
use super::state::{Holder, LIMIT, PatchStage, Patching};
use super::{Cluster, Console, Failure, status};
use crate::diagnostic::Diagnostic;
use crate::diff::Side;
use crate::digest;
use crate::prove::Verdict;
use crate::redact::without_secrets;
use crate::remote::quoted;

/// The limit for a reboot, and for members to catch up.
const WAIT_SECONDS: u64 = 900;

/// What to do on the hosts.
#[derive(Debug, clap::Args)]
pub struct Patch {
    /// The shell command that updates a host; it runs as root, without a terminal
    #[arg(long, value_name = "COMMAND", value_parser = clap::builder::NonEmptyStringValueParser::new(), required_unless_present = "reboot_only")]
    run: Option<String>,
    /// Run no command
    #[arg(long, conflicts_with_all = ["run", "no_reboot"])]
    reboot_only: bool,
    /// Do not reboot the hosts
    #[arg(long)]
    no_reboot: bool,
    /// Only these hosts, in this order [default: all]
    #[arg(long = "host", value_name = "HOST", value_delimiter = ',')]
    only: Vec<String>,
}

/// What is left of a patch.
#[derive(Debug)]
pub enum Patched {
    /// Nothing.
    Done,
    /// Further steps.
    More,
    /// The command has failed on a host, which is still drained.
    Failed(Failure),
}

impl Patch {
    /// A patch of another day has not installed today's updates.
    fn id(&self) -> String {
        let (time, hosts) = (Holder::current().time, self.only.join(","));
        let day = time.split(' ').next().unwrap_or_default();
        let reboots = if self.no_reboot { "" } else { "reboot" };
        digest::hex(&digest::of([self.run.as_deref().unwrap_or_default(), reboots, &hosts, day])[..8])
    }
}

impl Cluster<'_> {
    /// Shows the hosts that are left, asks, and records them.
    ///
    /// # Errors
    /// If an operator has drained a host, or a change is unfinished.
    pub fn begin_patch(&mut self, patch: &Patch, console: &dyn Console) -> Result<Patched, Failure> {
        let (side, observer) = self.installed(None)?;
        patch.only.iter().try_for_each(|host| self.in_use(Some(host)).map(drop))?;
        let mut earlier = self.journal.patch.clone().unwrap_or_default();
        // The cluster may have lost its redundancy since.
        if earlier.stage == PatchStage::Chosen && self.journal.drained.is_empty() && self.journal.maintenance.is_none()
        {
            earlier.stage = PatchStage::Waiting;
        }
        let begun =
            earlier.hosts.first().filter(|host| earlier.stage != PatchStage::Waiting && self.hosts.contains_key(*host));
        if let Some(host) = self.absent().iter().find(|host| Some(*host) != begun) {
            let refusal =
                Diagnostic::new("host-needed", format!("{host} is drained or lost, so the cluster lacks redundancy"));
            return Err(refusal.note("nothing was changed").help("bring that host back first").into());
        }
        if !self.journal.runs.is_empty() {
            let refusal = Diagnostic::new("unfinished", "a change is unfinished").note("nothing was changed");
            return Err(refusal.help("finish it with `hacc apply`, or undo it with `hacc rollback`").into());
        }
        let mut record = if earlier.id == patch.id() {
            console.say("This continues an unfinished patch.");
            earlier.clone()
        } else {
            let named = if patch.only.is_empty() { self.hosts.keys().cloned().collect() } else { patch.only.clone() };
            // The host that an earlier patch has drained comes first, so that it does not stay so.
            let is_meant = begun.is_some_and(|host| named.contains(host));
            let stage =
                begun.map_or(PatchStage::Waiting, |_| if is_meant { PatchStage::Chosen } else { PatchStage::Rebooted });
            Patching { id: patch.id(), hosts: begun.cloned().into_iter().chain(named).collect(), stage }
        };
        let mut seen = BTreeSet::new();
        record.hosts.retain(|host| self.hosts.contains_key(host) && seen.insert(host.clone()));
        self.require_spare(&side, &record.hosts)?;
        let update = patch.run.as_ref().map_or("", |_| "run the command as root, ");
        let reboot = if patch.no_reboot { "" } else { "reboot, " };
        console.say(&format!("For {}, one after the other:", record.hosts.join(", ")));
        console.say(&format!("  wait for full redundancy, drain, {update}{reboot}undrain"));
        let saved = self.maintain((&side, &observer), Proposal::asking("Continue?"), console, |session| {
            session.journal.patch = Some(record);
            Ok(session.save()?)
        })?;
        Ok(saved.map_or(Patched::Done, |()| Patched::More))
    }

    /// Does the next step of the recorded patch. The console must not ask.
    ///
    /// # Errors
    /// If that step fails, unless it is the user's command.
    pub fn continue_patch(&mut self, patch: &Patch, console: &dyn Console) -> Result<Patched, Failure> {
        let (side, observer) = self.installed(None)?;
        let Some(mut record) = self.journal.patch.clone() else { return Ok(Patched::Done) };
        let host = record.hosts.first().cloned();
        let is_drained = host.as_ref().is_some_and(|host| self.journal.drained.contains(host));
        let is_undraining = self.journal.maintenance.is_some();
        match (&host, record.stage, is_drained) {
            (Some(host), PatchStage::Chosen | PatchStage::Updated, false) => {
                return self.drain(host, false, console).map(|()| Patched::More);
            }
            (Some(host), PatchStage::Rebooted | PatchStage::Failed, _) if is_drained || is_undraining => {
                return self.undrain(host, console).map(|()| Patched::More);
            }
            _ => {}
        }
        let (stage, mut has_failed) = (record.stage, false);
        let done = self.maintain((&side, &observer), Proposal::default(), console, |session| {
            session.help = "remove the cause, and run the same command again: it continues";
            let mut failed = None;
            record.stage = match (&host, stage) {
                (None, _) | (_, PatchStage::Waiting) => {
                    session.executor.wait_until(WAIT_SECONDS, || self.lacks_redundancy(&side, host.as_deref()))?;
                    PatchStage::Chosen
                }
                (Some(host), PatchStage::Chosen) => {
                    failed = update(session, host, patch).err();
                    if failed.is_some() { PatchStage::Failed } else { PatchStage::Updated }
                }
                (Some(_), PatchStage::Failed) => PatchStage::Waiting,
                (Some(host), PatchStage::Updated) => self.reboot(session, host).map(|()| PatchStage::Rebooted)?,
                (Some(_), PatchStage::Rebooted) => {
                    record.hosts.remove(0);
                    PatchStage::Waiting
                }
            };
            session.journal.patch = host.is_some().then_some(record);
            session.save()?;
            has_failed = failed.is_some();
            failed.map_or(Ok(()), Err)
        });
        match (done, host) {
            (Err(failure), _) if has_failed => Ok(Patched::Failed(failure)),
            (Err(failure), _) => Err(failure),
            (Ok(_), Some(_)) => Ok(Patched::More),
            (Ok(_), None) => {
                console.say("patched: all hosts serve, with full redundancy");
                Ok(Patched::Done)
            }
        }
    }

    /// Refuses a host that even the healthy cluster needs. No wait would change that.
    fn require_spare(&self, side: &Side, hosts: &[String]) -> Result<(), Failure> {
        let live = live::probe(&self.fleet, &side.checked, Scope::All);
        let is_well = live.problems.is_empty() && live.members.values().all(|member| member.state == State::Healthy);
        for host in hosts.iter().filter(|_| is_well) {
            let answer = status::without(&side.checked, &live, &[host]);
            if answer.verdict != Verdict::Yes {
                let refusal = Diagnostic::new("host-needed", format!("the cluster may not serve without {host}"));
                let help = format!(
                    "add a member elsewhere. Or name the other hosts with --host, and update this one after `hacc drain {host} --force`"
                );
                return Err(refusal.note(answer.reason).help(help).into());
            }
        }
        Ok(())
    }

    /// What keeps the cluster from full redundancy, or from serving without the next host.
    fn lacks_redundancy(&self, side: &Side, next: Option<&str>) -> Option<String> {
        let live = live::probe(&self.fleet, &side.checked, Scope::All);
        let sick = live.members.iter().find(|(_, member)| member.state != State::Healthy);
        let sick = sick.map(|(name, _)| format!("{name} is not healthy"));
        let problem = live.problems.iter().find(|problem| problem.kind.affects_clients());
        sick.or_else(|| problem.map(|problem| problem.message.clone())).or_else(|| {
            let answer = status::without(&side.checked, &live, &[next?]);
            (answer.verdict != Verdict::Yes)
                .then(|| format!("the cluster may not serve without {}: {}", next.unwrap_or_default(), answer.reason))
        })
    }

    /// Reboots a host that has the mark, and waits until that has gone with `/run`.
    fn reboot(&self, session: &Session<'_>, host: &str) -> Result<(), Halt> {
        let is_back = format!("[ ! -e \"$(systemd-path system-runtime)\"/{} ]", mark(self.name()));
        let answers =
            |script: &str| self.fleet.machines[host].run(script, LIMIT * 3).is_ok_and(|reply| reply.code == 0);
        let mut refusal = String::new();
        if !answers(&is_back) {
            session.executor.say(&format!("{host}: reboot"));
            // The reboot can cut the connection before the reply, so only the wait tells whether it has failed.
            let asked = session.executor.as_root(host, &format!("{is_back} || systemctl --no-block reboot"));
            refusal = asked.err().map_or_default(|stop| format!(" ({})", stop.cause));
        }
        let has_booted = format!("{is_back} && {{ timeout 60 systemctl is-system-running --wait || :; }}");
        let missing = || (!answers(&has_booted)).then(|| format!("{host} has not come back from a reboot{refusal}"));
        Ok(session.executor.wait_until(WAIT_SECONDS, missing)?)
    }
}

/// The file in `/run` of a host that still has to reboot.
fn mark(topology: &str) -> String {
    format!("hacc-{topology}-reboot")
}

/// Runs the user's command, and marks the host for its reboot.
fn update(session: &mut Session<'_>, host: &str, patch: &Patch) -> Result<(), Halt> {
    session.help = "the other hosts were not touched since. Remove the cause, and run the command again";
    if let Some(command) = &patch.run {
        session.executor.say(&format!("{host}: run the command"));
        let output = session.executor.as_root(host, &format!("cd /; unset LC_ALL; sh -c {}", quoted(command)))?;
        output.lines().for_each(|line| session.executor.say(&format!("      {host}> {}", without_secrets(line))));
    }
    let change = if patch.no_reboot { "rm -f" } else { "touch" };
    session.executor.as_root(host, &format!("{change} \"$run\"/{}", mark(session.executor.lock.topology)))?;
    Ok(())
}
