//! The cluster as the planner sees it, with faults and kills of hacc at seeded moments.

use std::collections::BTreeSet;

use hacc::operate::Generation;
use hacc::operate::live::Member;
use hacc::operate::planner::{Health, Hosts, Job, Journal, Kind, Place, Stop, Usage, Wait, Work};

use super::catalogue::{Config, System};
use super::cluster::{Cluster, FIFTH, STORE};
use super::firewall::{Firewall, Firewalls};
use super::shell::Terms;

/// `SplitMix64`.
pub struct Dice(pub u64);

impl Dice {
    pub fn below(&mut self, limit: usize) -> usize {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mixed = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        usize::try_from((mixed ^ (mixed >> 31)) % limit as u64).unwrap()
    }

    pub fn one_in(&mut self, n: usize) -> bool {
        self.below(n) == 0
    }
}

pub const KILLED: &str = "hacc was killed";

pub struct World {
    pub cluster: Cluster,
    pub firewalls: Firewalls,
    pub dice: Dice,
    /// What has happened, for the report of a failure. `None`: nothing is recorded.
    pub log: Option<Vec<String>>,
    /// The topology of each generation, from number 1.
    pub generations: Vec<Config>,
    pub terms: Terms,
    /// The ids of the steps that may be irreversible; `None`: all.
    pub irreversible: Option<BTreeSet<String>>,
    /// The chances for a kill that pass before hacc is killed.
    pub kill_in: Option<usize>,
    /// The same during work on hosts. That takes no time and no other chance, so it changes no history without this.
    pub host_kill_in: Option<usize>,
    /// That count begins at the first step whose id begins like this.
    pub host_kill: Option<(&'static str, usize)>,
    /// Whether the present step is such work.
    pub is_on_host: bool,
    /// The event of the last chance for a kill around its commands.
    pub host_chance: Option<&'static str>,
    /// The chances for a fault that pass before it.
    pub fault_in: Option<usize>,
    /// The members that hacc has begun to change since the last complete generation, or that have had a fault.
    pub touched: BTreeSet<usize>,
    /// The hosts without a journal.
    pub wiped: BTreeSet<String>,
    /// The generations whose files a host has lost.
    pub lost_files: BTreeSet<(usize, &'static str)>,
    /// The commands that have succeeded, each after its host and the name of its marker.
    pub markers: BTreeSet<(String, String, String)>,
    /// Whether a topology without host c was applied while that was down.
    pub has_left: bool,
    /// When the last command ran.
    pub last_command: u64,
    /// The members that the present run has restarted, each with whether it was the primary.
    pub restarted: Vec<(usize, bool)>,
    /// The commands of that run after which the entry did not serve.
    pub unserved: Vec<String>,
}

impl World {
    pub fn note(&mut self, line: impl FnOnce() -> String) {
        let now = self.cluster.now;
        self.log.iter_mut().next().map_or_default(|log| log.push(format!("{now:>5} {}", line())));
    }

    fn may_be_killed(&mut self) -> Result<(), Stop> {
        let left = if self.is_on_host { &mut self.host_kill_in } else { &mut self.kill_in };
        *left = left.map(|n| n.checked_sub(1).ok_or_else(|| KILLED.to_owned())).transpose()?;
        Ok(())
    }

    pub fn health<'p>(&self, places: impl IntoIterator<Item = &'p Place>) -> Health {
        let probe = |of: &Place| (of.clone(), self.cluster.probe(Cluster::find(&of.host, &of.service)));
        Health(places.into_iter().map(probe).collect())
    }

    pub fn lost(&self) -> BTreeSet<String> {
        self.cluster.is_dead.then(|| "c".to_owned()).into_iter().collect()
    }

    fn run_on_host(&mut self, Job { task, commands, .. }: &Job<'_>) -> Result<(), Stop> {
        self.require(&task.host)?;
        for command in *commands {
            let [before, after] = match command.script.as_str() {
                "keep_rules" => ["kill before keep_rules", "kill after keep_rules"],
                "remove_rules" => ["kill before remove_rules", "kill after remove_rules"],
                _ => ["kill before try_rules", "kill after try_rules"],
            };
            self.host_chance = Some(before);
            self.may_be_killed()?;
            self.firewalls.of(&task.host).run(command, &self.cluster);
            self.firewalls.check(&self.cluster);
            self.host_chance = Some(after);
            self.may_be_killed()?;
            self.host_chance = None;
        }
        Ok(())
    }

    fn may_fail(&mut self) {
        if self.fault_in == Some(0) {
            self.fault();
        }
        self.fault_in = self.fault_in.and_then(|n| n.checked_sub(1));
    }

    /// One fault. None takes data that a majority lacks.
    pub fn fault(&mut self) {
        let slots: Vec<usize> =
            (0..self.cluster.slots.len()).filter(|n| *n != FIFTH || !self.cluster.voters.is_empty()).collect();
        let (n, kind) = (slots[self.dice.below(slots.len())], self.dice.below(10));
        let cluster = &mut self.cluster;
        let (host, name) = (cluster.slots[n].host, cluster.slots[n].name);
        let others = STORE.filter(|other| cluster.slots[*other].host != host && cluster.is_healthy(*other)).count();
        let may_lose = others >= cluster.needed().max(2) && cluster.is_reachable(n);
        let (mut hit, may_lead) =
            (vec![n], cluster.system == System::Database && STORE.contains(&n) && cluster.is_healthy(n));
        let what = match (kind, cluster.slots[n].container.as_mut().filter(|_| !cluster.is_dead || host != "c")) {
            (0, Some(container)) => {
                container.since = None;
                "stops"
            }
            (1, Some(container)) if container.since.is_some() => {
                container.hangs = true;
                "hangs"
            }
            (2, Some(container)) if container.since.is_some() => {
                cluster.start(n);
                "crashes, and Docker restarts it"
            }
            (3, Some(_)) => {
                cluster.slots[n].container = None;
                "is removed"
            }
            (4, _) => {
                hit = (0..cluster.slots.len()).filter(|n| cluster.is_reachable(*n)).collect();
                let is_removed = self.dice.one_in(2);
                for slot in &hit {
                    let container = &mut cluster.slots[*slot].container;
                    *container =
                        container.filter(|_| !is_removed).map(|of| super::cluster::Container { since: None, ..of });
                }
                if is_removed { "and all others are removed" } else { "and all others stop" }
            }
            (5, Some(_)) if may_lose && STORE.contains(&n) => {
                (cluster.slots[n].container, cluster.slots[n].disk) = (None, None);
                "loses its volume"
            }
            // A running hacc would lose its lock.
            (6, Some(_)) if may_lose && self.fault_in.is_none() => {
                hit = (0..cluster.slots.len()).filter(|n| cluster.slots[*n].host == host).collect();
                for slot in cluster.slots.iter_mut().filter(|slot| slot.host == host) {
                    (slot.container, slot.disk, slot.files, slot.compose) = (None, None, None, None);
                }
                *self.firewalls.of(host) = Firewall::default();
                self.wiped.insert(host.to_owned());
                self.lost_files.extend((1..=self.generations.len()).map(|generation| (generation, host)));
                self.markers.retain(|(of, ..)| of != host);
                "is on a machine that is reinstalled"
            }
            (7, _) => {
                hit = vec![2];
                self.set_dead(!self.cluster.is_dead);
                if self.cluster.is_dead { "sees host c die" } else { "sees host c return" }
            }
            _ if may_lead => {
                cluster.primary = Some(n);
                hit.clear();
                "becomes the primary"
            }
            _ => return,
        };
        self.touched.extend(hit);
        self.cluster.pass(1);
        self.note(|| format!("FAULT: {name} on {host} {what}"));
    }

    pub fn set_dead(&mut self, is_dead: bool) {
        let was_dead = std::mem::replace(&mut self.cluster.is_dead, is_dead);
        if is_dead {
            self.firewalls.of("c").reboot();
        }
        if was_dead && !is_dead && self.cluster.slots[2].container.is_some_and(|of| of.since.is_some()) {
            self.cluster.start(2);
        }
    }

    fn require(&self, host: &str) -> Result<(), Stop> {
        if self.cluster.is_dead && host == "c" { Err("c does not answer".to_owned().into()) } else { Ok(()) }
    }

    fn place_files(&mut self, host: &str, services: &[String], config: Config) {
        for slot in self.cluster.slots.iter_mut().filter(|slot| slot.host == host && !services.is_empty()) {
            slot.compose = Some(config);
            if services.iter().any(|name| name == slot.name) {
                slot.files = Some(config);
            }
        }
    }
}

impl Hosts for World {
    fn observe(&mut self, places: &[&Place]) -> Result<Vec<Member>, Stop> {
        Ok(places.iter().map(|place| self.cluster.probe(Cluster::find(&place.host, &place.service))).collect())
    }

    fn usage(&mut self, _: &[(&Place, bool)]) -> Result<Usage, Stop> {
        Ok(Usage::Used)
    }

    fn announce(&mut self, work: &Work<'_>, _: Option<[usize; 2]>) {
        let task = &work.step.task;
        self.is_on_host = task.around.is_some();
        if let Some((_, chances)) = self.host_kill.take_if(|(verb, _)| task.id.starts_with(*verb)) {
            self.host_kill_in = Some(chances);
        }
        self.note(|| format!("  {} on {}", task.id, task.host));
        if task.kind == Kind::Restart && !task.is_repair {
            let n = Cluster::find(&task.host, task.services.first().unwrap());
            self.restarted.push((n, self.cluster.primary == Some(n)));
        }
    }

    fn run(&mut self, jobs: &[Job<'_>]) -> Result<(), Stop> {
        if self.is_on_host {
            return jobs.iter().try_for_each(|job| self.run_on_host(job));
        }
        for Job { task, commands, once } in jobs {
            self.terms.irreversible = self.irreversible.as_ref().is_none_or(|ids| ids.contains(&task.id));
            self.terms.untouched.retain(|n| !self.touched.contains(n));
            for command in *commands {
                self.require(&task.host)?;
                let config =
                    command.generation.map_or(self.terms.target, |number| self.generations[number as usize - 1]);
                self.place_files(&task.host, &command.files, config);
                self.may_be_killed()?;
                let marker = once
                    .clone()
                    .filter(|_| !command.is_repeated())
                    .map(|once| (task.host.clone(), once, command.script.clone()));
                if marker.as_ref().is_some_and(|marker| self.markers.contains(marker)) {
                    continue;
                }
                self.note(|| format!("      {}", command.script.chars().take(90).collect::<String>()));
                let outcome = self.cluster.execute(&task.host, &command.script, &self.terms);
                self.firewalls.check(&self.cluster);
                self.unserved.extend((!self.cluster.is_serving()).then(|| command.script.clone()));
                if command
                    .or_else
                    .as_ref()
                    .is_none_or(|other| outcome.is_ok() || !self.cluster.is_done(&task.host, other))
                {
                    outcome?;
                }
                self.markers.extend(marker);
                self.may_be_killed()?;
            }
        }
        self.last_command = self.cluster.now;
        // The gate has just passed, and no observation lies between the checks of a step and its change.
        if jobs.iter().any(|job| job.commands.iter().any(|command| command.check.is_none())) {
            self.cluster.pass(1);
            self.may_fail();
        }
        Ok(())
    }

    fn pause(&mut self, wait: &Wait, waited: u64) -> Result<u64, Stop> {
        self.is_on_host = false;
        let seconds = if waited < 60 { 15 } else { waited };
        self.note(|| format!("      {:?}: {}", wait.kind, wait.cause));
        self.may_be_killed()?;
        self.may_fail();
        self.cluster.pass(seconds);
        Ok(seconds)
    }

    fn save(&mut self, journal: &mut Journal) -> Result<(), Stop> {
        journal.serial += 1;
        // From here on, hacc has to assume that the commands have run.
        for task in journal.runs.last().map_or_default(|run| &run.tasks[run.done..run.begun]) {
            let services = task.commands.iter().flat_map(|command| command.starts.iter().chain(&command.stops));
            let mut begun: Vec<usize> = services.map(|name| Cluster::find(&task.host, name)).collect();
            begun
                .extend(task.subjects.iter().filter(|_| task.forgets()).map(|of| Cluster::find(&of.host, &of.service)));
            self.touched.extend(begun.into_iter().filter(|n| !self.terms.untouched.contains(n)));
        }
        self.may_be_killed()
    }

    fn commit(&mut self, journal: &mut Journal, number: u32) -> Result<(), Stop> {
        self.is_on_host = false;
        let target = self.terms.target;
        for (host, name) in
            target.places().into_iter().filter(|(host, _)| !self.cluster.is_dead || *host != "c").collect::<Vec<_>>()
        {
            self.place_files(host, &[name.to_owned()], target);
        }
        self.may_be_killed()?;
        journal.complete(Generation {
            number,
            time: String::new(),
            operator: String::new(),
            summary: String::new(),
            changes: Vec::new(),
        });
        self.touched.clear();
        self.firewalls.is_c_behind &= self.cluster.is_dead || self.has_left;
        self.note(|| format!("  generation {number} is installed"));
        self.save(journal)
    }
}
