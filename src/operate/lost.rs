//! Hosts that left the topology while they were down. If one returns, it still has its old members.

use std::net::IpAddr;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::build::used_hosts;
use super::firewall::Observed;
use super::state::{HostState, LIMIT, call};
use super::{Cluster, Console, Failure};
use crate::commands::{HostAction, ROOT_SHELL, host_script};
use crate::diagnostic::Diagnostic;
use crate::remote::{Machine, quoted};
use crate::system::{Host, Program};
use crate::threads::map_waiting;

/// How long a command waits for a lost host. Most never answer.
const PATIENCE: Duration = Duration::from_secs(5);

/// The way to a lost host.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LostHost {
    pub name: String,
    /// The `serial` of the journal when it left. A machine with a later one is part of the cluster.
    serial: u64,
    pub ssh: Option<String>,
    pub address: Option<IpAddr>,
    pub packages: bool,
}

/// A lost host that answers, with its old journal.
pub struct Returned {
    pub host: LostHost,
    machine: Machine,
    /// The containers or units of this cluster that it has.
    pub remains: Vec<String>,
    /// Whether it has rules of the firewall that no step removes.
    pub has_rules: bool,
}

impl Returned {
    pub fn message(&self) -> String {
        let all = self.remains.iter().map(String::as_str).chain(self.has_rules.then_some("the rules of the firewall"));
        format!("the lost host {} answers again, and still has {}", self.machine.name, Vec::from_iter(all).join(", "))
    }
}

impl Cluster<'_> {
    /// The lost hosts after the change to the target: those that `--lost` removes, and those that an empty machine replaces.
    pub(super) fn lost_hosts(&self) -> Vec<LostHost> {
        let way = |host: &Host| LostHost {
            name: host.name.value.clone(),
            serial: self.journal.serial,
            ssh: host.ssh.as_ref().map(|ssh| ssh.value.clone()),
            address: host.address.known().copied(),
            packages: host.packages.is_some(),
        };
        let has = |all: &[LostHost], host: &LostHost| {
            all.iter().any(|of| (&of.name, &of.ssh, of.address) == (&host.name, &host.ssh, host.address))
        };
        let mut all = self.journal.lost.clone();
        let builds = self.journal.in_use().filter_map(|number| self.builds.get(&number));
        for host in builds.flat_map(|of| used_hosts(of.system())).map(way) {
            let is_replaced = host.serial > 0 && self.hosts.get(&host.name).is_some_and(|now| now.journal.is_none());
            if is_replaced || self.request.lost.contains(&host.name) {
                // A new entry has the present serial: the host may have returned in between, and got a later journal.
                all.retain(|known| !has(std::slice::from_ref(known), &host));
                all.push(host);
            }
        }
        let wanted: Vec<LostHost> = used_hosts(self.target.system()).into_iter().map(way).collect();
        all.retain(|host| !has(&wanted, host));
        all
    }

    /// Asks the lost hosts, but not those that `--lost` names. Where an unfinished change still has members, it decides
    /// about all but the brokers that it has forgotten.
    pub(super) fn returned(&self) -> Vec<Returned> {
        let in_use = || self.journal.in_use().filter_map(|number| self.builds.get(&number));
        let is_used = |host: &LostHost| {
            let journal = self.hosts.get(&host.name).and_then(|of| of.journal.as_ref());
            journal.is_some_and(|of| of.serial <= host.serial)
                && in_use().flat_map(|of| used_hosts(of.system())).any(|of| of.name.value == host.name)
        };
        let is_wanted = |host: &LostHost| {
            used_hosts(self.target.system()).iter().any(|of| of.address.known().copied() == host.address)
        };
        let is_forgotten = |host: &LostHost, remain: &str| {
            let unit = Program::Rabbitmq.info().package.service;
            let mut brokers = self.journal.forgotten_on(&host.name).into_iter();
            brokers.any(|broker| remain == unit || remain == format!("{}-{broker}", self.name()))
        };
        let lost = self.journal.lost.iter().filter(|host| !self.request.lost.contains(&host.name));
        let lost = lost.filter(|host| !is_used(host) || !self.journal.forgotten_on(&host.name).is_empty());
        let machines: Vec<(&LostHost, Machine)> =
            lost.filter_map(|host| Some((host, self.request.access.lost(host)?))).collect();
        let (topology, journal) = (self.name(), &self.journal);
        let answers = map_waiting(&machines, |(host, machine)| {
            machine.run(":", PATIENCE).ok()?;
            let state = HostState::read(machine, topology).ok().filter(|of| of.name.as_ref() == Some(&host.name))?;
            state.journal.filter(|old| old.serial <= host.serial && journal.continues(old))?;
            let script = format!("remains {} {}", quoted(&host.name), host.packages);
            Some(call(machine, topology, &script, LIMIT).ok()?.lines().map(str::to_owned).collect::<Vec<_>>())
        });
        let answered = machines.into_iter().zip(answers);
        answered
            .filter_map(|((host, machine), remains)| {
                let remains = remains?.into_iter().filter(|name| !is_used(host) || is_forgotten(host, name)).collect();
                let has_left = !is_used(host) && !is_wanted(host);
                let has_rules = has_left && Observed::of(&machine, topology).is_ok_and(|of| of.rules.is_from_hacc());
                Some(Returned { host: host.clone(), machine, remains, has_rules })
            })
            .collect()
    }

    /// Drops lost hosts from the journal in memory.
    pub(super) fn forget(&mut self, hosts: &[String], console: &dyn Console) {
        // No error: a repeated command has to work.
        for name in hosts.iter().filter(|name| self.lost_hosts().iter().all(|of| of.name != **name)) {
            console.say(&format!("warning: --forget names {name}, which is not a lost host"));
        }
        self.journal.lost.retain(|host| !hosts.contains(&host.name));
    }

    /// Removes the members and rules of a host that has returned, and keeps their data.
    pub(super) fn retire(
        &self,
        Returned { machine, remains, has_rules, .. }: &Returned,
        console: &dyn Console,
    ) -> Result<(), Failure> {
        let (host, names) = (&machine.name, remains.iter().map(|name| quoted(name)).collect::<Vec<_>>().join(" "));
        let mut script = String::new();
        if !remains.is_empty() {
            console.say(&format!("{host}: stop {}", remains.join(", ")));
            script = if machine.packages {
                format!("systemctl disable --now {names}\n")
            } else {
                format!("docker stop {names}\ndocker rm {names}\n")
            };
        }
        if *has_rules {
            script += &(host_script(self.name(), &HostAction::RemoveRules.call(), "") + ROOT_SHELL);
        }
        call(machine, self.name(), &script, LIMIT * 10).map(drop).map_err(|why| {
            let error = Diagnostic::new("step-failed", format!("the old members on {host} do not stop")).note(why);
            Failure::Stopped(vec![error.help(format!("switch that machine off, or pass --forget {host}"))])
        })
    }
}
