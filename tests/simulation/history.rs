//! One history: operators and faults at random, and then an operator who follows hacc's advice until the cluster is healthy.

use std::borrow::Cow;
use std::collections::BTreeSet;

use hacc::operate::planner::{
    Change, Findings, Journal, Kind, Observed, Route, RulesChange, Stop, Task, Wanted, WayOut, drive, preview,
    started_with,
};

use super::catalogue::{CATALOGUES, CRASHING, Catalogue, Config, System};
use super::cluster::{Cluster, STORE};
use super::firewall::{Firewall, Firewalls};
use super::shell::Terms;
use super::world::{Dice, KILLED, World};

/// Runs of `hacc apply` within which a cluster without further faults has to be healthy.
const ATTEMPTS: usize = 12;

/// Higher seeds have the database that votes.
const VOTING: u64 = 1_000_000;

/// Higher seeds have any system, drains, and kills during work on hosts.
pub const HOST_WORK: u64 = 2_000_000;

/// How a run ends.
#[derive(Debug, PartialEq, Eq)]
enum End {
    Idle,
    Applied,
    /// The data do not allow the change.
    NoSteps,
    /// The topology has nodes with steps on the dead host.
    LostHost,
    Stopped(Stop),
}

/// How often each kind of event has occurred.
pub type Counts = std::collections::BTreeMap<&'static str, usize>;

pub struct History {
    pub catalogue: &'static Catalogue,
    has_host_work: bool,
    pub world: World,
    pub journal: Journal,
    /// The runs since the last fault.
    attempts: usize,
    pub counts: Counts,
}

impl History {
    pub fn new(seed: u64, is_logged: bool) -> Self {
        let has_host_work = seed > HOST_WORK;
        let is_voting = seed > VOTING && (!has_host_work || seed.is_multiple_of(3));
        let catalogue = &CATALOGUES[if is_voting { 2 } else { usize::from(seed % 2 == 1) }];
        let world = World {
            cluster: Cluster::empty(catalogue.system),
            firewalls: Firewalls::default(),
            dice: Dice(seed),
            log: is_logged.then(Vec::new),
            generations: Vec::new(),
            terms: Terms {
                target: Config::default(),
                outage: false,
                irreversible: false,
                destroy: false,
                untouched: Vec::new(),
            },
            irreversible: None,
            kill_in: None,
            host_kill_in: None,
            host_kill: None,
            is_on_host: false,
            host_chance: None,
            fault_in: None,
            touched: BTreeSet::new(),
            wiped: BTreeSet::new(),
            lost_files: BTreeSet::new(),
            markers: BTreeSet::new(),
            has_left: false,
            last_command: 0,
            restarted: Vec::new(),
            unserved: Vec::new(),
        };
        Self { catalogue, has_host_work, world, journal: Journal::default(), attempts: 0, counts: Counts::new() }
    }

    pub fn count(&mut self, event: &'static str) {
        *self.counts.entry(event).or_default() += 1;
    }

    fn config(&self, generation: u32) -> Config {
        self.world.generations[generation as usize - 1]
    }

    /// The last topology in use that has the newer release.
    fn upgrade(&self) -> Option<Config> {
        self.journal.in_use().map(|number| self.config(number)).filter(|of| of.image == 1).last()
    }

    /// Any topology; a correct one is not on a dead host.
    fn choose(&mut self, is_correct: bool) -> Config {
        loop {
            let config = self.catalogue.entries[self.world.dice.below(self.catalogue.entries.len())].config;
            // Most changes move no node.
            let is_moved = self.world.cluster.is_dead
                || self.world.generations.last().is_some_and(|of| of.is_moved) != self.world.dice.one_in(5);
            if config.is_correct() || !is_correct {
                return Config { is_moved, ..config };
            }
        }
    }

    pub fn play(&mut self) {
        let mut last = self.catalogue.entries[0].config;
        assert_eq!(self.apply(last), End::Applied);
        for _ in 0..=self.world.dice.below(4) {
            if self.has_host_work {
                self.maintain();
            }
            let world = &mut self.world;
            (0..world.dice.below(3)).for_each(|_| world.fault());
            let seconds = world.dice.below(3) as u64 * 40;
            world.cluster.pass(seconds);
            // A second operator frees the lock, which ends a run as a kill does, and applies another topology.
            world.kill_in = world.dice.one_in(2).then(|| world.dice.below(40));
            world.fault_in = world.dice.one_in(3).then(|| world.dice.below(12));
            last = match (self.world.dice.below(5), self.journal.previous()) {
                (0, _) => last,
                (1, Some(generation)) => self.config(generation),
                _ => self.choose(false),
            };
            if self.has_host_work && !self.world.dice.one_in(4) {
                let (verb, most) =
                    [("load-rules", 24), ("final-rules", 24), ("remove-rules", 4)][self.world.dice.below(3)];
                (self.world.kill_in, self.world.host_kill) = (None, Some((verb, self.world.dice.below(most))));
            }
            if matches!(self.apply(last), End::Stopped(stop) if stop.cause == KILLED) {
                self.count("kill");
                if let Some(event) = self.world.host_chance.take() {
                    self.count(event);
                }
            }
            let World { kill_in, host_kill, host_kill_in, fault_in, .. } = &mut self.world;
            (*kill_in, *host_kill, *host_kill_in, *fault_in) = Default::default();
        }
        if self.world.dice.one_in(2) {
            self.world.set_dead(false);
        }
        let target = match (self.world.dice.below(3), self.journal.installed().map(|number| self.config(number))) {
            (0, _) if last.is_correct() => last,
            (1, Some(installed)) => installed,
            _ => self.choose(true),
        };
        self.recover(target);
    }

    /// Applies a correct topology, and does only what hacc advises.
    fn recover(&mut self, mut target: Config) {
        self.world.note(|| "NO MORE FAULTS".to_owned());
        loop {
            self.attempts += 1;
            assert!(self.attempts <= ATTEMPTS, "the cluster has not recovered in {ATTEMPTS} runs");
            self.world.cluster.pass(30);
            let end = self.apply(target);
            let installed = self.journal.installed().map(|number| self.config(number));
            let cluster = &mut self.world.cluster;
            match end {
                End::Idle | End::Applied => return self.require_equal(target),
                // A node is not replaced while all stop together.
                End::NoSteps if target.users.is_some() => {
                    let unfinished = Config { setting: 0, ..self.config(self.journal.in_use().last().unwrap()) };
                    target = if target == unfinished { installed.unwrap() } else { unfinished };
                    self.world.set_dead(false);
                }
                // An upgrade is complete, or has to be completed first.
                End::NoSteps => target = self.upgrade().unwrap(),
                End::LostHost => target.is_moved = true,
                End::Stopped(Stop { way_out: WayOut::Repair { members, lost, removed, is_upgrade }, .. }) => {
                    let mut has_repaired = false;
                    for n in members.iter().map(|place| Cluster::find(&place.host, &place.service)) {
                        if cluster.slots[n].disk.as_ref().is_some_and(|disk| disk.incarnation > 0)
                            && !cluster.has_data(n)
                            && STORE.contains(&n)
                        {
                            (cluster.slots[n].container, cluster.slots[n].disk) = (None, None);
                        } else if cluster.slots[n].container.is_some_and(|of| of.is_unlisted) {
                            cluster.slots[n].container = None;
                        } else if cluster.slots[n].container.is_some_and(|of| of.hangs) {
                            cluster.start(n);
                        } else {
                            continue;
                        }
                        has_repaired = true;
                        self.world.touched.insert(n);
                    }
                    let with_data = STORE.filter(|n| cluster.is_reachable(*n) && cluster.has_data(*n)).count();
                    let stays = |n: &usize| target.places().contains(&(cluster.slots[*n].host, cluster.slots[*n].name));
                    let staying = STORE.filter(|n| stays(n) && cluster.has_data(*n)).count();
                    if has_repaired {
                        self.count("way out: repair a member");
                    } else if !lost.is_empty() && with_data < cluster.needed() {
                        self.world.set_dead(false);
                        self.count("way out: the host returns");
                    } else if is_upgrade && !cluster.is_converted() {
                        self.recover(Config { image: 0, ..target });
                        self.count("way out: upgrade afterwards");
                    } else if !removed.is_empty() {
                        let has = |host: &str| removed.iter().any(|place| place.host == host);
                        let is_moved = has("d") || target.is_moved && !has("c");
                        let has_fourth = has("e") || has("f") || target.has_fourth;
                        let image = cluster.is_converted().into();
                        let balance = has_fourth.into();
                        self.recover(Config {
                            image,
                            balance,
                            has_fourth,
                            is_moved,
                            ..self.catalogue.entries[0].config
                        });
                        self.count("way out: keep the nodes");
                    } else if let Some(installed) = installed.filter(|of| *of != target && staying < cluster.needed()) {
                        // The change removes a node that the others need until they have their data again.
                        self.recover(installed);
                        self.count("way out: roll back first");
                    } else {
                        target.is_moved |= !lost.is_empty();
                    }
                }
                End::Stopped(Stop { way_out: WayOut::Remove(place), .. }) => {
                    let n = Cluster::find(&place.host, &place.service);
                    cluster.slots[n].container = None;
                    self.world.touched.insert(n);
                    self.count("way out: remove a member");
                }
                End::Stopped(Stop { cause, .. }) if cause.starts_with("stale volume on ") => {
                    cluster
                        .slots
                        .iter_mut()
                        .filter(|slot| cause.ends_with(slot.host) && slot.container.is_none())
                        .for_each(|slot| slot.disk = None);
                    self.count("way out: delete stale data");
                }
                End::Stopped(_) => self.count("way out: run it again"),
            }
        }
    }

    /// The cluster runs the topology, and the next run has nothing to do.
    fn require_equal(&mut self, target: Config) {
        let cluster = &self.world.cluster;
        for (n, slot) in cluster.slots.iter().enumerate().filter(|(n, _)| cluster.is_reachable(*n)) {
            if !target.places().contains(&(slot.host, slot.name)) {
                assert!(slot.container.is_none(), "{} is left on {}", slot.name, slot.host);
                continue;
            }
            assert!(
                cluster.is_healthy(n) && cluster.runs(n, target),
                "{} does not run the topology: {slot:?}",
                slot.name
            );
            if cluster.system == System::Database && STORE.contains(&n) {
                assert_eq!(cluster.passwords(n), [target.password], "the passwords of {}", slot.name);
                assert_eq!(slot.disk.as_ref().unwrap().users, target.users, "the users of {}", slot.name);
            }
        }
        for slot in cluster.voters.iter().map(|n| &cluster.slots[*n]) {
            assert!(target.places().contains(&(slot.host, slot.name)), "{} still votes", slot.name);
        }
        if cluster.system == System::Brokers {
            assert_eq!(
                (cluster.imported, cluster.listed.len()),
                (target.password, target.places().len() - 2),
                "password and members"
            );
        }
        self.world.firewalls.require(&self.catalogue.entry(target).rules, cluster);
        assert!(self.journal.drained.is_empty() && self.journal.maintenance.is_none(), "a host is left drained");
        assert_eq!(self.apply(target), End::Idle);
    }

    /// What `hacc apply` does around the planner. The operator agrees to all that the plan shows.
    fn apply(&mut self, target: Config) -> End {
        let state = self.world.log.is_some().then(|| self.world.cluster.to_string());
        self.world.note(|| format!("APPLY {target:?} to {}", state.unwrap_or_default()));
        let end = self.run(target);
        self.world.is_on_host = false;
        self.world.note(|| format!("  {end:?}"));
        self.count(match &end {
            End::Idle => "idle",
            End::Applied => "applied",
            End::NoSteps => "no steps",
            End::LostHost => "lost host",
            End::Stopped(_) => "stopped",
        });
        end
    }

    fn routes(&self, generation: u32, target: Config) -> Vec<(u32, Cow<'static, Route>)> {
        let numbers = self.journal.distinct_in_use();
        let route = |(n, number): (usize, &u32)| {
            let (from, to) = (self.catalogue.find(self.config(*number)), self.catalogue.find(target));
            let started = (n > 0).then(|| started_with(&self.journal, *number)).flatten();
            let mut route = Cow::Borrowed(self.catalogue.route(from, to, started.as_ref()));
            for (_, host) in self.world.lost_files.iter().filter(|(of, _)| *of == *number as usize) {
                route.to_mut().unknown_on.insert((*host).to_owned());
            }
            (*number, route)
        };
        if numbers.is_empty() { vec![route((0, &generation))] } else { numbers.iter().enumerate().map(route).collect() }
    }

    /// The steps for the firewalls of the hosts that answer.
    fn rule_steps(&mut self, target: Config, has_steps: bool) -> Vec<Task> {
        let (catalogue, lost_files) = (self.catalogue, &self.world.lost_files);
        let numbers = self.journal.distinct_in_use();
        let configs: Vec<Config> = numbers.iter().map(|number| self.config(*number)).collect();
        let rules = |(number, config): (&u32, &Config)| {
            catalogue.entry(*config).rules(|host| !lost_files.iter().any(|of| *of == (*number as usize, host)))
        };
        let (in_use, last) =
            (Vec::from_iter(numbers.iter().zip(&configs).map(rules)), catalogue.entry(target).rules(|_| true));
        let change = RulesChange::new("shop", &in_use, &last, has_steps);
        let hosts: BTreeSet<&str> =
            configs.iter().chain([&target]).flat_map(|of| of.places()).map(|(host, _)| host).collect();
        let World { cluster, firewalls, .. } = &mut self.world;
        let hosts = hosts.into_iter().filter(|host| !cluster.is_dead || *host != "c");
        hosts.flat_map(|host| change.steps(host, &firewalls.of(host).observe(cluster.now))).collect()
    }

    fn run(&mut self, target: Config) -> End {
        let generation = self.journal.number_of(|number| self.config(number) == target).unwrap_or_else(|| {
            self.world.generations.push(target);
            u32::try_from(self.world.generations.len()).unwrap()
        });
        let (before, routes) = (self.journal.clone(), self.routes(generation, target));
        let is_rollback =
            before.installed() == Some(generation) && before.runs.iter().any(|run| run.generation != generation);
        let world = &mut self.world;
        // hacc removes the old members of a host that has left the cluster while it was lost.
        let uses_c = routes.iter().any(|(_, route)| route.members.keys().any(|place| place.host == "c"));
        let has_returned =
            world.has_left && !world.cluster.is_dead && (!uses_c || !before.forgotten_on("c").is_empty());
        let members = &self.catalogue.entry(target).members;
        let places =
            routes.iter().flat_map(|(_, route)| route.members.keys()).chain(members.keys()).collect::<BTreeSet<_>>();
        let (health, lost) = (world.health(places), world.lost());
        let routes: Vec<(u32, &Route)> = routes.iter().map(|(number, route)| (*number, route.as_ref())).collect();
        let change = Change {
            journal: &before,
            generation,
            members,
            routes: &routes,
            lost: &lost,
            wiped: &world.wiped,
            health: &health,
            findings: &Findings::default(),
        };
        let Ok(mut wanted) = Wanted::change(&change) else { return End::NoSteps };
        if !target.is_moved
            && wanted.steps.iter().any(|step| lost.contains(&step.task.host) && !wanted.is_done(&step.task))
        {
            return End::LostHost;
        }
        wanted.leave_out(|task| lost.contains(&task.host));
        world.terms.destroy = world.dice.one_in(2);
        for (task, _) in
            routes[0].1.deletions.iter().filter(|(task, _)| world.terms.destroy && !lost.contains(&task.host))
        {
            wanted.push(task.clone());
        }
        for task in self.rule_steps(target, wanted.has_steps()) {
            wanted.push(task);
        }
        let world = &mut self.world;
        assert!(wanted.abandoned().is_empty());
        let left = wanted.steps.iter().filter(|step| !wanted.is_done(&step.task));
        world.note(|| left.fold("PLAN".to_owned(), |all, step| format!("{all} {}@{}", step.task.id, step.task.host)));
        let observed = Observed::of(&wanted, &health);
        let preview = match preview(&wanted, observed.clone()) {
            Ok(preview) => preview,
            Err(stop) => return End::Stopped(stop),
        };
        let consent = preview.consent(world.dice.one_in(2), None);

        if has_returned {
            world.cluster.slots[2].container = None;
            if !uses_c && target.is_moved {
                *world.firewalls.of("c") = Firewall::default();
            }
        }
        world.firewalls.is_c_behind |= world.cluster.is_dead;
        world.has_left = world.cluster.is_dead && target.is_moved && (uses_c || world.has_left);
        let is_calm = world.fault_in.is_none()
            && before.runs.is_empty()
            && health.0.iter().all(|(place, _)| {
                !routes[0].1.members.contains_key(place)
                    || world.cluster.is_healthy(Cluster::find(&place.host, &place.service))
            });
        world.terms.target = target;
        world.terms.outage = !preview.outages.is_empty()
            || wanted.outages.iter().any(|outage| outage.contains("cookie") || outage.contains("PROTOCOL"));
        world.terms.untouched = (0..world.cluster.slots.len())
            .filter(|n| is_rollback && !world.terms.outage && !world.touched.contains(n))
            .collect();
        world.irreversible.clone_from(&consent.irreversible);
        world.lost_files.retain(|(of, _)| *of != generation as usize);
        world.wiped.clear();
        (world.restarted, world.unserved) = Default::default();
        self.journal.serial += 1;
        preview.begin(&wanted, &mut self.journal);
        let result = drive(&wanted, observed, &consent, &mut self.journal, world);

        if is_calm {
            self.require_orderly(target, &result);
            self.require_downtime(
                routes[0].1,
                result.is_ok() && before.installed().is_some() && before.drained.is_empty(),
            );
        }
        if let Err(stop) = result {
            return End::Stopped(stop);
        }
        self.world.markers.clear();
        for (event, has_occurred) in
            [("rollback", is_rollback), ("mixed generations", routes.len() > 2), ("with a lost host", !lost.is_empty())]
        {
            if has_occurred {
                self.count(event);
            }
        }
        let is_idle = preview.tasks.iter().all(|task| task.kind == Kind::Destroy) && before.runs.is_empty();
        if is_idle { End::Idle } else { End::Applied }
    }

    /// In a whole change of a healthy cluster, the entry fails if the plan says so, and only then.
    fn require_downtime(&mut self, route: &Route, is_whole_change: bool) {
        if is_whole_change {
            let (said, seen) = (&route.unserved, &self.world.unserved);
            assert_eq!(
                said.is_empty(),
                seen.is_empty(),
                "the plan says {said:?}, and the entry has failed after {seen:?}"
            );
            self.count(if said.is_empty() { "no downtime, as the plan says" } else { "downtime, as the plan says" });
        }
    }

    /// What holds for a run without a fault, on a healthy cluster.
    fn require_orderly(&self, target: Config, result: &Result<(), Stop>) {
        let world = &self.world;
        if result.as_ref().is_err_and(|stop| stop.cause != KILLED) {
            let is_stale = result.as_ref().is_err_and(|stop| stop.cause.starts_with("stale volume"));
            assert!(!target.is_correct() || is_stale, "a correct change of a healthy cluster has failed: {result:?}");
            assert!(
                target.image != CRASHING || world.cluster.now - world.last_command <= 20,
                "a crash loop is noticed late"
            );
        }
        if !target.is_moved && world.generations.iter().all(|of| !of.is_moved) {
            let store: Vec<_> = world.restarted.iter().filter(|(n, _)| STORE.contains(n)).collect();
            assert!(store.iter().rev().skip(1).all(|(_, is_primary)| !is_primary), "the primary does not restart last");
        }
    }
}
