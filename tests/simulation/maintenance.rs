//! An operator drains and undrains hosts, and hacc is killed meanwhile.

use std::collections::BTreeSet;

use hacc::operate::planner::{Consent, Goal, Hosts as _, Observed, Stop, drive, preview};

use super::history::History;
use super::world::KILLED;

impl History {
    /// Some commands between two changes. The operator undrains only what hacc calls drained.
    pub fn maintain(&mut self) {
        let Some(installed) = self.journal.installed().filter(|_| self.journal.runs.is_empty()) else { return };
        let terms = &mut self.world.terms;
        (terms.target, terms.outage, terms.untouched) =
            (self.world.generations[installed as usize - 1], false, Vec::new());
        let running = self.running();
        let hosts = self.world.terms.target.places().into_iter().map(|(host, _)| host);
        let hosts: Vec<&str> = hosts.filter(|host| !self.world.cluster.is_dead || *host != "c").collect();
        for _ in 0..=self.world.dice.below(3) {
            let host = hosts[self.world.dice.below(hosts.len())];
            let is_drain = !self.world.dice.one_in(4);
            self.command(host, is_drain, &running);
        }
        for host in self.journal.drained.clone() {
            self.command(&host, false, &running);
        }
    }

    fn running(&self) -> BTreeSet<usize> {
        let cluster = &self.world.cluster;
        let runs =
            |n: &usize| cluster.is_reachable(*n) && cluster.slots[*n].container.is_some_and(|of| of.since.is_some());
        (0..cluster.slots.len()).filter(runs).collect()
    }

    /// One command. If it succeeds, each host is drained or has all members that were `running`.
    fn command(&mut self, host: &str, is_drain: bool, running: &BTreeSet<usize>) {
        self.world.note(|| format!("{} {host}", if is_drain { "DRAIN" } else { "UNDRAIN" }));
        self.world.kill_in = self.world.dice.one_in(2).then(|| self.world.dice.below(12));
        let result = self.reach(host, is_drain);
        self.world.note(|| format!("  {result:?}"));
        self.world.kill_in = None;
        if result.as_ref().is_err_and(|stop| stop.cause == KILLED) {
            self.count(if is_drain { "kill in drain" } else { "kill in undrain" });
        }
        let now = self.running();
        self.world.touched.extend(running ^ &now);
        for n in running {
            let slot = &self.world.cluster.slots[*n];
            if self.journal.drained.contains(slot.host) {
                assert!(!now.contains(n), "{} runs on a drained host", slot.name);
            } else {
                assert!(now.contains(n) || result.is_err(), "{} is left half drained", slot.host);
            }
        }
    }

    /// What `Cluster::maintain` does around the planner.
    fn reach(&mut self, host: &str, is_drain: bool) -> Result<(), Stop> {
        let members = &self.catalogue.entry(self.world.terms.target).members;
        let (health, lost) = (self.world.health(members.keys()), self.world.lost());
        let goal =
            if is_drain { Goal::drain(host, members, &health, true) } else { Goal::undrain(host, members, &health) };
        let wanted = goal.wanted(members, &lost, &self.journal, &health);
        let observed = Observed::of(&wanted, &health);
        let tasks = preview(&wanted, observed.clone())?.tasks;
        if tasks.iter().any(|task| task.id.starts_with("resume/")) {
            self.count("a half drained host returns");
        }
        goal.begin(tasks.len(), &mut self.journal);
        drive(&wanted, observed, &Consent::default(), &mut self.journal, &mut self.world)?;
        goal.complete(&mut self.journal);
        self.world.save(&mut self.journal)
    }
}
