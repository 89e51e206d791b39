//! Hosts that left the topology while they were down. If one returns, it still has its old members.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::build::used_hosts;
use super::state::{HostState, LIMIT, call};
use super::{Cluster, Console, Failure};
use crate::diagnostic::Diagnostic;
use crate::remote::{Machine, quoted};
use crate::threads::map_waiting;

/// How long a command waits for a lost host. Most never answer.
const PATIENCE: Duration = Duration::from_secs(5);

/// The way to a lost host.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LostHost {
    pub ssh: Option<String>,
    pub address: Option<IpAddr>,
    pub packages: bool,
}

/// A lost host that answers.
pub struct Returned {
    pub machine: Machine,
    /// The containers or units of this cluster that it has. Another machine at its address has none.
    pub remains: Vec<String>,
}

impl Returned {
    pub fn message(&self) -> String {
        format!("{} was given up with --lost, and is back with {}", self.machine.name, self.remains.join(", "))
    }
}

impl Cluster<'_> {
    fn has_left(&self, host: &str) -> bool {
        used_hosts(self.target.system()).iter().all(|of| of.name.value != host)
    }

    /// The lost hosts after the change to the target.
    pub(super) fn lost_hosts(&self) -> BTreeMap<String, LostHost> {
        let mut all = self.journal.lost.clone();
        let builds = self.journal.in_use().filter_map(|number| self.builds.get(&number));
        for host in
            builds.flat_map(|of| used_hosts(of.system())).filter(|of| self.request.lost.contains(&of.name.value))
        {
            let (ssh, address) = (host.ssh.as_ref().map(|ssh| ssh.value.clone()), host.address.known().copied());
            all.insert(host.name.value.clone(), LostHost { ssh, address, packages: host.packages.is_some() });
        }
        all.retain(|name, _| self.has_left(name));
        all
    }

    /// Asks the lost hosts, but not those that `--lost` names.
    pub(super) fn returned(&self) -> Vec<Returned> {
        let is_asked = |name: &String| !self.request.lost.contains(name) && !self.fleet.machines.contains_key(name);
        let lost = self.journal.lost.iter().filter(|(name, _)| is_asked(name));
        let machines: Vec<Machine> = lost.filter_map(|(name, host)| self.request.access.lost(name, host)).collect();
        let (topology, journal) = (self.name(), &self.journal);
        let answers = map_waiting(&machines, |machine| {
            machine.run(":", PATIENCE).ok()?;
            let state = HostState::read(machine, topology).ok()?;
            if state.name.as_ref() != Some(&machine.name) || !state.journal.is_some_and(|old| journal.continues(&old)) {
                return Some(Vec::new());
            }
            let script = format!("remains {} {}", quoted(&machine.name), machine.packages);
            Some(call(machine, topology, &script, LIMIT).ok()?.lines().map(str::to_owned).collect())
        });
        let answered = machines.into_iter().zip(answers);
        answered.filter_map(|(machine, remains)| Some(Returned { machine, remains: remains? })).collect()
    }

    /// Removes the members of a host that has returned, and keeps their data.
    pub(super) fn retire(
        &self,
        Returned { machine, remains }: &Returned,
        console: &dyn Console,
    ) -> Result<(), Failure> {
        let (host, names) = (&machine.name, remains.iter().map(|name| quoted(name)).collect::<Vec<_>>().join(" "));
        console.say(&format!("{host}: stop {}", remains.join(", ")));
        let script = if machine.packages {
            format!("systemctl disable --now {names}")
        } else {
            format!("docker stop {names}\ndocker rm {names}")
        };
        call(machine, self.name(), &script, LIMIT * 10).map(drop).map_err(|why| {
            let error = Diagnostic::new("step-failed", format!("the old members on {host} do not stop")).note(why);
            Failure::Stopped(vec![error.help(format!("switch that machine off, or pass --lost {host}"))])
        })
    }
}
