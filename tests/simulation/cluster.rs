//! Machines, containers and programs in memory.
//!
//! The database is like the Redis piece: a member is healthy if another one accepts its password, and the hooks let two
//! passwords overlap. Brokers have a list of members, need a majority of it, and convert their data in an upgrade.
//! A database that votes is like etcd: it needs a majority of its list, which a member joins when it starts.

use std::collections::BTreeSet;
use std::fmt;

use hacc::operate::live::{Member, State};

use super::catalogue::{BROKEN, CRASHING, Config, System};

/// Seconds that a program needs to start.
const BOOT: u64 = 15;
/// Seconds for which a failing check counts as a start.
const GRACE: u64 = 60;

const PLACES: [(&str, &str); 8] =
    [("a", "n1"), ("b", "n2"), ("c", "n3"), ("d", "n3"), ("e", "n4"), ("f", "n5"), ("a", "lb1"), ("b", "lb2")];
/// The positions of the nodes of the store in `PLACES`.
pub const STORE: std::ops::Range<usize> = 0..6;
/// The position of the node that only a database that votes has.
pub const FIFTH: usize = 5;

#[derive(Clone, Copy, Debug)]
pub struct Container {
    /// From the compose file, when it was created.
    pub spec: Config,
    /// From its folder, when it started or reloaded.
    pub loaded: Config,
    /// For a broker: with the definitions that it would import.
    pub copied: Config,
    /// `None`: it is stopped.
    pub since: Option<u64>,
    pub hangs: bool,
    /// Whether it was replaced while its host was down.
    pub is_unlisted: bool,
    /// Whether it has run `leave` since its start.
    pub has_left: bool,
}

#[derive(Clone, Debug, Default)]
pub struct Disk {
    /// Which member of its name has written it; 0: it has no data.
    pub incarnation: u32,
    /// The release whose format the data have.
    pub format: u8,
    /// Passwords that work beside that of the container.
    pub passwords: BTreeSet<u8>,
    /// What `configure` has set.
    pub users: Option<u8>,
}

#[derive(Clone, Debug)]
pub struct Slot {
    pub host: &'static str,
    pub name: &'static str,
    pub container: Option<Container>,
    pub disk: Option<Disk>,
    /// Its folder on the host.
    pub files: Option<Config>,
    /// The compose file of its host.
    pub compose: Option<Config>,
}

#[derive(Clone, Debug)]
pub struct Cluster {
    pub system: System,
    pub slots: Vec<Slot>,
    pub now: u64,
    /// Whether host c is down.
    pub is_dead: bool,
    pub primary: Option<usize>,
    /// The members that the brokers list, with their incarnations.
    pub listed: Vec<(&'static str, u32)>,
    /// The password that the brokers have imported.
    pub imported: u8,
    /// The list of a database that votes; else empty.
    pub voters: BTreeSet<usize>,
    incarnations: u32,
}

impl Cluster {
    pub fn empty(system: System) -> Self {
        let slots = PLACES
            .map(|(host, name)| Slot { host, name, container: None, disk: None, files: None, compose: None })
            .into();
        Self {
            system,
            slots,
            now: 0,
            is_dead: false,
            primary: None,
            listed: Vec::new(),
            imported: 0,
            voters: BTreeSet::new(),
            incarnations: 0,
        }
    }

    pub fn find(host: &str, name: &str) -> usize {
        PLACES
            .iter()
            .position(|place| *place == (host, name))
            .unwrap_or_else(|| panic!("{name} on {host} is not the cluster's"))
    }

    pub fn is_reachable(&self, n: usize) -> bool {
        !self.is_dead || self.slots[n].host != "c"
    }

    fn setting(&self, container: &Container) -> u8 {
        if self.system == System::Database { container.loaded.setting } else { container.spec.setting }
    }

    pub fn is_crashing(&self, n: usize) -> bool {
        STORE.contains(&n) && self.slots[n].container.is_some_and(|of| of.since.is_some() && of.spec.image == CRASHING)
    }

    /// The container of a member whose program answers.
    pub fn answering(&self, n: usize) -> Option<&Container> {
        let container = self.slots[n].container.as_ref().filter(|of| !of.hangs && self.is_reachable(n))?;
        let is_bad = STORE.contains(&n) && (container.spec.image == CRASHING || self.setting(container) == BROKEN);
        (container.since? + BOOT <= self.now && !is_bad).then_some(container)
    }

    /// Whether a member has the data of the cluster.
    pub fn has_data(&self, n: usize) -> bool {
        let Slot { name, disk, .. } = &self.slots[n];
        disk.as_ref().is_some_and(|disk| {
            disk.incarnation > 0 && (self.system == System::Database || self.listed.contains(&(name, disk.incarnation)))
        })
    }

    /// The other members with data that admit a member.
    fn contacts(&self, n: usize) -> impl Iterator<Item = usize> {
        STORE.filter(move |other| {
            let Some((own, theirs)) = self.answering(n).zip(self.answering(*other)) else { return false };
            let admits = match self.system {
                System::Database => {
                    self.passwords(*other).contains(&own.spec.password)
                        && !own.is_unlisted
                        && !theirs.is_unlisted
                        && own.spec.cookie == theirs.spec.cookie
                }
                System::Brokers => own.loaded.cookie == theirs.loaded.cookie,
            };
            self.slots[*other].name != self.slots[n].name && self.has_data(*other) && admits
        })
    }

    /// The passwords that a member of the database accepts.
    pub fn passwords(&self, n: usize) -> Vec<u8> {
        let Slot { container, disk, .. } = &self.slots[n];
        container
            .iter()
            .map(|of| of.spec.password)
            .chain(disk.iter().flat_map(|of| of.passwords.iter().copied()))
            .collect()
    }

    /// Whether a broker has the newer release, or its format.
    pub fn is_converted(&self) -> bool {
        self.slots.iter().any(|slot| slot.disk.as_ref().is_some_and(|disk| disk.format > 0))
    }

    /// How many healthy nodes the store needs.
    pub fn needed(&self) -> usize {
        if self.system == System::Database { (self.voters.len() / 2 + 1).max(2) } else { self.listed.len() / 2 + 1 }
    }

    pub fn is_healthy(&self, n: usize) -> bool {
        if !STORE.contains(&n) {
            return self.answering(n).is_some();
        }
        // A member also counts those that have connected to it.
        let is_linked = |other: &usize| {
            self.contacts(n).any(|of| of == *other) || self.has_data(*other) && self.contacts(*other).any(|of| of == n)
        };
        let linked = if !self.voters.is_empty() {
            self.contacts(n).filter(|other| self.voters.contains(other) && self.voters.contains(&n)).count()
        } else if self.system == System::Database {
            STORE.filter(is_linked).take(1).count()
        } else {
            self.contacts(n).count()
        };
        self.answering(n).is_some() && self.has_data(n) && linked + 1 >= self.needed()
    }

    pub fn healthy(&self) -> usize {
        STORE.filter(|n| self.is_healthy(*n)).count()
    }

    /// Whether a balancer knows a healthy node of the store.
    pub fn is_serving(&self) -> bool {
        let knows = |balancer: &Container, n: usize| balancer.loaded.places().contains(&PLACES[n]);
        let mut balancers = (STORE.end..PLACES.len()).filter_map(|n| self.answering(n));
        balancers.any(|balancer| STORE.into_iter().any(|n| knows(balancer, n) && self.is_healthy(n)))
    }

    fn is_emptied(&self, n: usize) -> bool {
        let Slot { name, disk, .. } = &self.slots[n];
        self.system == System::Brokers
            && STORE.contains(&n)
            && disk.as_ref().is_some_and(|of| of.incarnation == 0)
            && self.listed.iter().any(|(listed, _)| listed == name)
            && self.contacts(n).next().is_some()
    }

    /// Lets the programs do what they do unasked.
    pub fn pass(&mut self, seconds: u64) {
        self.now += seconds;
        for n in STORE {
            if self.slots[n].disk.as_ref().is_none_or(|disk| disk.incarnation > 0) || self.answering(n).is_none() {
                continue;
            }
            let (name, is_first) = (self.slots[n].name, self.incarnations == 0);
            let may_join = match self.system {
                System::Database => self.contacts(n).next().is_some(),
                System::Brokers => {
                    self.listed.iter().all(|(of, _)| *of != name)
                        && self.contacts(n).any(|other| self.is_healthy(other))
                }
            };
            if is_first || may_join {
                self.incarnations += 1;
                self.slots[n].disk.as_mut().unwrap().incarnation = self.incarnations;
                self.listed.push((name, self.incarnations));
            }
        }
        for n in STORE {
            if self.voters.contains(&n) || self.answering(n).is_none_or(|of| of.has_left || of.spec.users.is_none()) {
                continue;
            }
            if self.voters.len() < 2 || self.contacts(n).any(|other| self.is_healthy(other)) {
                self.voters.retain(|other| PLACES[*other].1 != PLACES[n].1);
                self.voters.insert(n);
            }
        }
        if self.system == System::Database && self.primary.is_none_or(|n| !self.is_healthy(n)) {
            self.primary = STORE.rev().find(|n| self.is_healthy(*n));
        }
    }

    /// Starts the program of an existing container with the files of its folder.
    pub fn start(&mut self, n: usize) {
        let slot = &mut self.slots[n];
        let (container, files) = (slot.container.as_mut().unwrap(), slot.files.unwrap());
        (container.loaded, container.copied, container.since, container.hangs) = (files, files, Some(self.now), false);
        container.has_left = false;
        let disk = slot.disk.get_or_insert_default();
        if self.system == System::Brokers && STORE.contains(&n) {
            assert!(
                disk.format <= container.spec.image,
                "{} has started an older release on converted data",
                slot.name
            );
            disk.format = container.spec.image;
        }
    }

    /// What a probe finds.
    pub fn probe(&self, n: usize) -> Member {
        let Some(container) = self.slots[n].container.filter(|_| self.is_reachable(n)) else {
            return Member {
                state: if self.is_reachable(n) { State::Absent } else { State::Unknown },
                ..Member::default()
            };
        };
        let Some(since) = container.since else { return Member { state: State::Stopped, ..Member::default() } };
        let (age, is_restarting) = (self.now - since, self.is_crashing(n));
        let state = match () {
            () if is_restarting => State::Stopped,
            () if self.is_healthy(n) => State::Healthy,
            () if age < GRACE => State::Starting,
            () => State::Unhealthy,
        };
        // Docker doubles its pause, up to a minute.
        let restarts = if is_restarting { (age * 10 + 1).ilog2().min(9) + u32::try_from(age / 60).unwrap() } else { 0 };
        let started = (if is_restarting { self.now } else { since }).to_string();
        let is_emptied = state != State::Healthy && self.is_emptied(n);
        Member {
            state,
            is_restarting,
            restarts,
            started,
            is_emptied,
            is_primary: self.primary == Some(n),
            ..Member::default()
        }
    }

    /// Whether a member runs all that a topology says of it.
    pub fn runs(&self, n: usize, wanted: Config) -> bool {
        let Some(Container { spec, loaded, .. }) = self.slots[n].container else { return false };
        let nodes = |of: Config| (of.has_fourth, of.is_moved);
        match self.system {
            _ if !STORE.contains(&n) => (loaded.balance, nodes(loaded)) == (wanted.balance, nodes(wanted)),
            System::Database => {
                (spec.image, spec.cookie, spec.password, nodes(spec), loaded.setting)
                    == (wanted.image, wanted.cookie, wanted.password, nodes(wanted), wanted.setting)
            }
            System::Brokers => {
                (spec.image, spec.setting, loaded.cookie, nodes(loaded))
                    == (wanted.image, wanted.setting, wanted.cookie, nodes(wanted))
            }
        }
    }
}

/// The nodes of the store, for the report of a failure.
impl fmt::Display for Cluster {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (n, Slot { host, name, container, disk, .. }) in self.slots[STORE].iter().enumerate() {
            if container.is_none() && disk.is_none() {
                continue;
            }
            write!(f, "{name}@{host} {}{}", self.probe(n).state, if self.has_data(n) { "" } else { " empty" })?;
            if let Some(Container { spec, loaded, .. }) = container {
                write!(f, " i{} s{} p{} c{}", spec.image, spec.setting, spec.password, loaded.cookie)?;
            }
            f.write_str(", ")?;
        }
        write!(f, "voters: {:?}, ", self.voters)?;
        write!(f, "listed: {}", self.listed.iter().map(|(name, _)| *name).collect::<Vec<_>>().join(" "))
    }
}
