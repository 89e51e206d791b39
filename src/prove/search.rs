//! The search for the smallest sets of failures that cut clients off from one entry.

use std::collections::{BTreeMap, BTreeSet};

use rustc_hash::FxHashMap;

use crate::derive::availability::{Availability, Failure, Touched};
use crate::system::{Component, Id, ListenClaim, System, Unit, VrrpClaim};

use super::cause::{self, Reason};
use super::downtime::Downtime;
use super::entries::Entry;
use super::fault::{Fault, Thing};
use super::parts::{Class, classes};
use super::queues::losses;
use super::times::Times;
use super::trial::{Broken, Trial};
use super::{Breaking, Case, Loss, Proved, Question};

/// One thing with its fault.
pub(super) type Failed = (Thing, Fault);

/// The question about one entry, ready to be answered.
#[derive(Debug)]
pub(super) struct Search<'t, 'a> {
    pub of: &'t Availability<'a>,
    pub times: &'t Times<'a>,
    pub question: &'t Question,
    pub touched: Touched,
    classes: Vec<Class>,
    /// The VRRP instances of each unit, with their groups.
    pub instances: FxHashMap<Id<Unit>, Vec<(usize, Id<VrrpClaim>)>>,
    /// The ports that forward to each unit.
    pub before: FxHashMap<Id<Unit>, Vec<Id<ListenClaim>>>,
}

/// What is found on the way.
#[derive(Default)]
struct Found {
    cases: Vec<Case>,
    breaking: Vec<Breaking>,
    /// The classes of each set of [`Self::breaking`], in order.
    keys: Vec<Vec<u64>>,
    downtime: Downtime,
    slowest: Option<String>,
    losses: Vec<Loss>,
    complete: bool,
}

/// Things that cut clients off alone, for one reason. The story tells of the first.
struct Point {
    first: Thing,
    faults: Vec<Failed>,
    broken: Broken,
    things: BTreeSet<Thing>,
}

impl Point {
    const fn of(first: Thing, broken: Broken) -> Self {
        Self { first, faults: Vec::new(), broken, things: BTreeSet::new() }
    }
}

impl<'t, 'a> Search<'t, 'a> {
    pub fn new(of: &'t Availability<'a>, times: &'t Times<'a>, entry: &Entry, question: &'t Question) -> Self {
        let system = of.system();
        let touched = of.touched(&entry.ways);
        let classes = classes(of, entry, &touched);
        let mut instances: FxHashMap<_, Vec<_>> = FxHashMap::default();
        for group in &touched.groups {
            for id in &of.derived().vrrp_groups[*group].members {
                instances.entry(system.vrrps[*id].unit).or_default().push((*group, *id));
            }
        }
        let mut before: FxHashMap<_, Vec<_>> = FxHashMap::default();
        for (from, to, _) in touched.hops.iter().filter(|(_, _, by_vip)| !by_vip) {
            before.entry(system.listens[*to].unit).or_default().push(*from);
        }
        Self { of, times, question, touched, classes, instances, before }
    }

    pub const fn system(&self) -> &'a System {
        self.of.system()
    }

    /// Answers the question.
    pub fn run(&self, entry: Entry) -> Proved {
        let trial = Trial::new(self.of, &entry.ways, &self.touched);
        let mut found = Found { complete: true, ..Found::default() };
        if let Some(broken) = trial.breaks(&[]) {
            let reason = cause::reason(self, &trial, &[], &broken);
            found.breaking.push(cause::story(self, &entry, &[], reason, &broken));
        } else {
            let alone = self.singles(&trial, &entry, &mut found);
            for size in 2..=self.question.failures {
                self.sets(&trial, &entry, size, &alone, &mut found);
            }
        }
        let Found { cases, breaking, downtime, slowest, losses, complete, .. } = found;
        let restart = self.cold_start();
        let unknown = self.touched.ends.iter().copied().filter(|id| self.times.with_data.contains(id)).collect();
        Proved { entry, cases, breaking, downtime, slowest, restart, losses, unknown, complete }
    }

    /// Tries every single failure. Returns those that cut clients off, if only for a while, by class.
    fn singles(&self, trial: &Trial<'_, 'a>, entry: &Entry, found: &mut Found) -> BTreeSet<(usize, Fault)> {
        let mut alone = BTreeSet::new();
        // Classes that differ only in their hosts are one point.
        let mut first: FxHashMap<u64, usize> = FxHashMap::default();
        let mut points: BTreeMap<(usize, Reason), Point> = BTreeMap::new();
        for (n, class) in self.classes.iter().enumerate() {
            let Some(thing) = class.things.first().copied() else { continue };
            for fault in class.faults.iter().copied().filter(|fault| self.is_asked(*fault)) {
                let set = [(thing, fault)];
                let broken = self.broken(trial, &set);
                self.lose(&set, found);
                let downtime =
                    if broken.is_some() { self.restarts(trial, &set) } else { Some(self.downtime(trial, &set)) };
                found.cases.push(Case { fault, things: class.things.clone(), downtime });
                if broken.is_some() {
                    alone.insert((n, fault));
                }
                match (downtime, broken) {
                    (Some(downtime), _) => self.slow(downtime, &set, found),
                    (None, Some(broken)) => {
                        let reason = cause::reason(self, trial, &set, &broken);
                        let key = (*first.entry(class.key).or_insert(n), reason);
                        let point = points.entry(key).or_insert_with(|| Point::of(thing, broken));
                        point.things.extend(&class.things);
                        if point.first == thing {
                            point.faults.extend(set);
                        }
                    }
                    (None, None) => {}
                }
            }
        }
        let mut points: Vec<_> = points.into_iter().collect();
        // Machines and networks fail less often than what runs on them, and connections to networks hardly ever.
        points.sort_by_key(|((n, reason), _)| (self.classes[*n].things.first().map(|thing| thing.rank()), *reason, *n));
        for ((n, reason), point) in points {
            let mut breaking = cause::story(self, entry, &point.faults, reason, &point.broken);
            breaking.things = point.things.into_iter().collect();
            found.breaking.push(breaking);
            found.keys.push(vec![self.classes[n].key]);
        }
        alone
    }

    /// Tries sets of `size` things, without those that cut clients off alone.
    fn sets(
        &self,
        trial: &Trial<'_, 'a>,
        entry: &Entry,
        size: usize,
        alone: &BTreeSet<(usize, Fault)>,
        found: &mut Found,
    ) {
        let mut parts: Vec<(u64, Failed)> = Vec::new();
        for (n, class) in self.classes.iter().enumerate() {
            let faults = class.faults.iter().copied();
            let faults = faults.filter(|fault| self.is_asked(*fault) && !alone.contains(&(n, *fault)));
            let faults: Vec<Fault> = faults.filter(|fault| self.counts(&class.things, *fault)).collect();
            for thing in class.things.iter().take(size) {
                parts.extend(faults.iter().map(|fault| (class.key, (*thing, *fault))));
            }
        }
        if parts.len() < size {
            return;
        }
        let mut tried = 0;
        let mut picked: Vec<usize> = (0..size).collect();
        while picked.last().is_some_and(|last| *last < parts.len()) {
            let set: Vec<Failed> = picked.iter().map(|n| parts[*n].1).collect();
            let mut key: Vec<u64> = picked.iter().map(|n| parts[*n].0).collect();
            key.sort_unstable();
            next(&mut picked, parts.len());
            if !self.are_apart(&set)
                || found.keys.iter().any(|small| (2..size).contains(&small.len()) && holds(&key, small))
            {
                continue;
            }
            tried += 1;
            if tried > self.question.inputs.sets {
                found.complete = false;
                break;
            }
            self.lose(&set, found);
            match self.broken(trial, &set) {
                None => self.slow(self.downtime(trial, &set), &set, found),
                Some(_) if let Some(downtime) = self.restarts(trial, &set) => self.slow(downtime, &set, found),
                Some(_) if found.keys.contains(&key) => {}
                Some(broken) => {
                    let reason = cause::reason(self, trial, &set, &broken);
                    let mut breaking = cause::story(self, entry, &set, reason, &broken);
                    breaking.things = self.alike(&key);
                    found.breaking.push(breaking);
                    found.keys.push(key);
                }
            }
        }
        self.without_hosts(size, found);
    }

    /// All things of these classes.
    pub fn alike(&self, keys: &[u64]) -> Vec<Thing> {
        let classes = self.classes.iter().filter(|of| keys.contains(&of.key));
        let all: BTreeSet<Thing> = classes.flat_map(|of| of.things.iter().copied()).collect();
        all.into_iter().collect()
    }

    /// All things that are like this one, on whichever host.
    pub fn like(&self, thing: Thing) -> Vec<Thing> {
        let class = self.classes.iter().find(|of| of.things.contains(&thing));
        class.map_or_else(Vec::new, |class| self.alike(&[class.key]))
    }

    /// Leaves out sets with a host if something that runs on it is enough, unless one kind of failure was asked for.
    fn without_hosts(&self, size: usize, found: &mut Found) {
        if self.question.kind.is_some() {
            return;
        }
        let units = |breaking: &Breaking| breaking.things.iter().all(|thing| matches!(thing, Thing::Unit(_)));
        let small: Vec<Vec<Thing>> =
            found.breaking.iter().filter(|of| of.size == size && units(of)).map(|of| of.things.clone()).collect();
        let covers = |outer: &Thing, inner: &Thing| outer == inner || self.is_on(*inner, *outer);
        let is_repeated = |breaking: &Breaking| {
            let each = |set: &Vec<Thing>| breaking.things.iter().all(|of| set.iter().any(|inner| covers(of, inner)));
            breaking.size == size && !units(breaking) && small.iter().any(each)
        };
        let keep: Vec<bool> = found.breaking.iter().map(|breaking| !is_repeated(breaking)).collect();
        let mut kept = keep.iter().copied();
        found.breaking.retain(|_| kept.next().unwrap_or(true));
        let mut kept = keep.iter().copied();
        found.keys.retain(|_| kept.next().unwrap_or(true));
    }

    fn is_on(&self, inner: Thing, outer: Thing) -> bool {
        match (inner, outer) {
            (Thing::Unit(unit), Thing::Host(host)) => self.system().units[unit].host == host,
            (Thing::Segment(segment), Thing::Host(host)) => self.system().segments[segment].host() == Some(host),
            _ => false,
        }
    }

    /// Whether no thing is on another one of the set.
    fn are_apart(&self, set: &[Failed]) -> bool {
        let covered = |(n, (inner, _)): (usize, &Failed)| {
            set.iter().enumerate().any(|(m, (outer, _))| n != m && (inner == outer || self.is_on(*inner, *outer)))
        };
        !set.iter().enumerate().any(covered)
    }

    fn is_asked(&self, fault: Fault) -> bool {
        self.question.kind.is_none_or(|kind| fault.kind() == kind)
    }

    /// Whether a fault is tried together with others: of those with one effect, one is enough.
    fn counts(&self, things: &[Thing], fault: Fault) -> bool {
        let holds = |thing: &Thing| matches!(thing, Thing::Unit(unit) if self.instances.contains_key(unit));
        match fault {
            Fault::Stops | Fault::Lost | Fault::Network | Fault::Disk => true,
            Fault::Exits => self.question.kind.is_some() || things.first().is_some_and(holds),
            _ => self.question.kind.is_some(),
        }
    }

    /// The state in which clients are cut off after these failures.
    pub fn broken(&self, trial: &Trial<'_, 'a>, set: &[Failed]) -> Option<Broken> {
        let failures: Vec<Failure> = set.iter().map(|(thing, fault)| fault.of(*thing)).collect();
        trial.breaks(&failures).or_else(|| self.queue(set).map(|_| Broken::well(trial)))
    }

    /// How many members of a cluster are lost with these things. A thing can be there with several faults.
    pub fn lost(&self, cluster: Id<Component>, set: &[Failed]) -> usize {
        let is_first = |n: usize, thing: Thing| !set[..n].iter().any(|(other, _)| *other == thing);
        let things = set.iter().enumerate().filter(|(n, (thing, _))| is_first(*n, *thing));
        things.map(|(_, (thing, fault))| self.down(cluster, *thing, *fault)).sum()
    }

    /// How many members of a cluster are lost with a thing.
    pub fn down(&self, cluster: Id<Component>, thing: Thing, fault: Fault) -> usize {
        let system = self.system();
        match thing {
            Thing::Unit(unit) => usize::from(system.units[unit].component == cluster && fault != Fault::Keepalived),
            Thing::Host(host) => {
                system.components[cluster].units.iter().filter(|unit| system.units[**unit].host == host).count()
            }
            Thing::Segment(_) => 0,
        }
    }

    fn lose(&self, set: &[Failed], found: &mut Found) {
        for loss in losses(self, set) {
            if !found.losses.iter().any(|known| known.what == loss.what) {
                found.losses.push(loss);
            }
        }
    }

    fn slow(&self, downtime: Downtime, set: &[Failed], found: &mut Found) {
        if downtime > found.downtime {
            found.downtime = downtime;
            let fails = set.iter().map(|(thing, fault)| thing.fails(*fault, self.system()));
            found.slowest = Some(fails.collect::<Vec<_>>().join(", and "));
        }
    }
}

/// Whether a sorted list has everything of another one.
fn holds(all: &[u64], some: &[u64]) -> bool {
    let mut all = all.iter();
    some.iter().all(|one| all.any(|other| other == one))
}

/// The next choice of places below `end`, in order. After the last one, the last place is `end`.
fn next(picked: &mut [usize], end: usize) {
    let size = picked.len();
    for n in (0..size).rev() {
        if picked[n] + size - n < end {
            picked[n] += 1;
            for m in n + 1..size {
                picked[m] = picked[m - 1] + 1;
            }
            return;
        }
    }
    if let Some(last) = picked.last_mut() {
        *last = end;
    }
}
