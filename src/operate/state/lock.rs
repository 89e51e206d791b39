//! The lock: one operator changes a cluster at a time.

use std::fmt;
use std::time::Duration;

use rustix::process::{Pid, test_kill_process};
use serde::{Deserialize, Serialize};

use super::{LIMIT, call};
use crate::diagnostic::Diagnostic;
use crate::remote::{Machine, Session, Shell as _, quoted};

/// The process that holds a lock.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Holder {
    /// `USER@MACHINE`.
    pub operator: String,
    /// When it began, in UTC.
    pub time: String,
    pid: u32,
    /// The boot and namespace in which `pid` is valid; empty: not known.
    boot: String,
}

impl Holder {
    /// This process.
    pub fn current() -> Self {
        let script = r#"echo "$(id -un)@$(uname -n)"; date -u '+%Y-%m-%d %H:%M:%S UTC'
            echo $(cat /proc/sys/kernel/random/boot_id || sysctl -n kern.bootsessionuuid; readlink /proc/self/ns/pid)"#;
        let reply = Session::local(false).run(script, LIMIT).unwrap_or_default();
        let mut lines = reply.stdout.lines().map(str::to_owned);
        let [operator, time, boot] = [(); 3].map(|()| lines.next().unwrap_or_default());
        Self { operator, time, pid: std::process::id(), boot }
    }

    /// The holder of a lock with this text, unless it is a process of this machine that has ended.
    pub fn alive(text: &str) -> Option<Self> {
        let holder: Self = serde_json::from_str(text).unwrap_or_default();
        let pid = i32::try_from(holder.pid).ok().and_then(Pid::from_raw);
        let is_gone = pid.is_some_and(|pid| test_kill_process(pid) == Err(rustix::io::Errno::SRCH));
        (!is_gone || holder.boot.is_empty() || holder.boot != Self::current().boot).then_some(holder)
    }

    /// The error for a second operator.
    pub fn refusal(&self, host: &str) -> Diagnostic {
        Diagnostic::new("locked", format!("{host} is locked by {self}"))
            .note("two changes at once could stop a majority; nothing was changed")
            .help("wait until that run ends. If it was killed, free the cluster lock with `hacc unlock`")
    }
}

impl fmt::Display for Holder {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} (process {}) since {}", self.operator, self.pid, self.time)
    }
}

/// The lock of some hosts, until it is dropped.
pub struct Lock<'a> {
    pub holder: Holder,
    pub machines: Vec<&'a Machine>,
    pub topology: &'a str,
    text: String,
}

impl<'a> Lock<'a> {
    /// Locks hosts, each given with the stale lock that it may have. They are sorted, so one of two runs gets all.
    pub fn take(
        topology: &'a str,
        hosts: impl Iterator<Item = (&'a Machine, &'a str)>,
    ) -> Result<Self, Vec<Diagnostic>> {
        let holder = Holder::current();
        let text = serde_json::to_string(&holder).unwrap_or_default();
        let mut lock = Self { holder, machines: Vec::new(), topology, text };
        for (machine, stale) in hosts {
            let host = &machine.name;
            let refusal = match Self::replace(machine, topology, stale, &lock.text) {
                Ok(None) => {
                    lock.machines.push(machine);
                    continue;
                }
                Ok(Some(other)) if other == lock.text => {
                    Diagnostic::new("host-twice", format!("{host} has the same home folder as another host")).help(
                        "give each host the `ssh=` of its own machine, and a login whose home folder is not shared",
                    )
                }
                Ok(Some(other)) => serde_json::from_str::<Holder>(&other).unwrap_or_default().refusal(host),
                Err(why) => Diagnostic::new("host-unusable", format!("{host} cannot be locked: {why}")),
            };
            return Err(vec![refusal]);
        }
        Ok(lock)
    }

    /// Replaces the text of a lock; an empty one is no lock. Returns the present text if that is not `old`.
    pub fn replace(machine: &Machine, topology: &str, old: &str, new: &str) -> Result<Option<String>, String> {
        let other = call(machine, topology, &format!("lock {} {}", quoted(old), quoted(new)), LIMIT)?;
        Ok(other.lines().next().map(str::to_owned))
    }

    /// Runs a script that changes a host, unless an operator has freed the lock.
    pub fn call(&self, machine: &Machine, script: &str, limit: Duration) -> Result<String, String> {
        call(machine, self.topology, &format!("hold {}\n{script}", quoted(&self.text)), limit)
    }
}

impl Drop for Lock<'_> {
    fn drop(&mut self) {
        // A host that does not answer keeps a stale lock, which the next run reports or takes over.
        crate::threads::map_waiting(&self.machines, |machine| Self::replace(machine, self.topology, &self.text, ""));
    }
}
