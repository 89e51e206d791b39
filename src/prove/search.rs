//! The search for the smallest sets of failures that cut clients off from one entry.

use std::cell::OnceCell;
use std::collections::{BTreeMap, BTreeSet};

use rustc_hash::{FxHashMap, FxHashSet};

use crate::derive::availability::{Availability, Failure, Touched};
use crate::system::{Avoids, Component, Doubt, ForwardClaim, Id, Part, System, Unit, VrrpClaim};

use super::affected::Affected;
use super::cause::{self, Reason};
use super::parts::{Class, classes};
use super::times::Times;
use super::trial::{Broken, Trial};
use super::{
    Breaking, Case, Cause, Downtime, Entry, Fault, Loss, Proved, Prover, Question, Thing, Verdict, names, queues,
    services, stores,
};

/// One thing with its fault.
pub(super) type Failed = (Thing, Fault);

type ByKey = (FxHashMap<u64, BTreeSet<Thing>>, FxHashMap<Thing, u64>);

/// The question about one entry, ready to be answered.
#[derive(Debug)]
pub(super) struct Search<'t, 'a> {
    pub of: &'t Availability<'a>,
    pub times: &'t Times<'a>,
    pub question: &'t Question,
    pub touched: Touched,
    pub affected: Affected,
    pub classes: Vec<Class>,
    /// The things with each [`Class::key`], in their order, and the key of each thing.
    by_key: OnceCell<ByKey>,
    /// The gaps and errors on the path; first those that can hide redundancy.
    pub causes: Vec<(Part, Cause)>,
    /// What is a backup server of a proxy.
    pub backups: FxHashSet<Thing>,
    /// The VRRP instances of each unit, with their groups.
    pub instances: FxHashMap<Id<Unit>, Vec<(usize, Id<VrrpClaim>)>>,
    /// The forwards to each server, and after which failures they avoid it.
    pub before: FxHashMap<Thing, Vec<(Id<ForwardClaim>, Avoids)>>,
}

/// What is found on the way.
#[derive(Default)]
pub(super) struct Found {
    pub cases: Vec<Case>,
    pub breaking: Vec<Breaking>,
    /// The classes of each set of [`Self::breaking`], in order.
    pub keys: Vec<Vec<u64>>,
    pub downtime: Downtime,
    pub slowest: Option<String>,
    pub losses: Vec<Loss>,
    /// [`Loss::what`] of these.
    at_risk: FxHashSet<String>,
    pub causes: Vec<Cause>,
    /// The size up to which every set of failures is survived.
    pub proven: usize,
    pub complete: bool,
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
    pub fn new(prover: &'t Prover<'a>, entry: &Entry, question: &'t Question) -> Self {
        let (of, times) = (&prover.availability, &prover.times);
        let system = of.system();
        let touched = of.touched(&entry.ways);
        let classes = classes(of, times, entry, &touched);
        let mut instances: FxHashMap<_, Vec<_>> = FxHashMap::default();
        for group in &touched.groups {
            for id in &of.derived().vrrp_groups[*group].members {
                instances.entry(system.vrrps[*id].unit).or_default().push((*group, *id));
            }
        }
        let mut before: FxHashMap<_, Vec<_>> = FxHashMap::default();
        let mut backups = FxHashSet::default();
        for forward in &touched.forwards {
            for server in of.servers(*forward) {
                let Some(thing) = Thing::at(system, server.to) else { continue };
                before.entry(thing).or_default().push((*forward, server.avoids));
                backups.extend(server.is_backup.then_some(thing));
            }
        }
        let mut causes = prover.causes.on(of, &touched);
        causes.sort_by_key(|(_, cause)| cause.doubt != Some(Doubt::Verdict));
        Self {
            of,
            times,
            question,
            affected: Affected::of(of, &touched),
            by_key: OnceCell::new(),
            touched,
            classes,
            causes,
            backups,
            instances,
            before,
        }
    }

    pub const fn system(&self) -> &'a System {
        self.of.system()
    }

    /// See [`Proved::is_of_cluster`].
    pub fn is_of_cluster(&self, entry: &Entry) -> bool {
        let (system, touched) = (self.system(), &self.touched);
        let has_several = |unit: &Id<Unit>| system.components[system.units[*unit].component].units.len() > 1;
        let is_redundant = !touched.groups.is_empty()
            || touched.units.iter().any(has_several)
            || touched.forwards.iter().any(|forward| self.of.servers(*forward).nth(1).is_some())
            || touched.forwards.iter().filter_map(|forward| self.of.proxy(*forward)).any(|of| of.servers.len() > 1);
        system.form == crate::system::Form::Topology || is_redundant && !entry.at.is_among(&system.aside)
    }

    /// Answers the question.
    pub fn run(&self, entry: Entry) -> Proved {
        self.run_for(entry, |_| true)
    }

    /// The gaps of the answer for single failures. Only the loss of a server outside of the files can add one.
    pub fn gaps(&self, entry: Entry) -> Vec<Cause> {
        self.run_for(entry, |thing| matches!(thing, Thing::Server(_))).gaps
    }

    /// `is_tried`: the things that fail alone.
    fn run_for(&self, entry: Entry, is_tried: fn(Thing) -> bool) -> Proved {
        let trial = Trial::new(self.of, &entry.ways, &self.touched);
        let mut found = Found { complete: true, proven: self.question.failures, ..Found::default() };
        if let Some(broken) = trial.breaks(&[], None) {
            self.fails_at_once(&trial, &entry, &broken, &mut found);
        } else {
            let alone = self.singles(&trial, &entry, is_tried, &mut found);
            for size in 2..=self.question.failures {
                self.sets(&trial, &entry, size, &alone, &mut found);
            }
            if let Some((count, cause)) = services::without_standby(self).filter(|of| self.question.failures > of.0) {
                found.proven = found.proven.min(count);
                found.causes.push(cause);
            }
        }
        self.conclude(entry, found)
    }

    /// Tries every single failure. Returns those that cut clients off, if only for a while, by class.
    fn singles(
        &self,
        trial: &Trial<'_, 'a>,
        entry: &Entry,
        is_tried: fn(Thing) -> bool,
        found: &mut Found,
    ) -> BTreeSet<(usize, Fault)> {
        let mut alone = BTreeSet::new();
        // Classes that differ only in their hosts are one point.
        let mut first: FxHashMap<u64, usize> = FxHashMap::default();
        let mut points: BTreeMap<(usize, Reason), Point> = BTreeMap::new();
        for (n, class) in self.classes.iter().enumerate() {
            let Some(thing) = class.things.first().copied().filter(|thing| is_tried(*thing)) else { continue };
            for fault in class.faults.iter().copied().filter(|fault| self.is_asked(*fault)) {
                let set = [(thing, fault)];
                let broken = self.broken(trial, &set);
                self.lose(&set, found);
                let downtime =
                    if broken.is_some() { self.restarts(trial, &set) } else { Some(self.downtime(trial, &set)) };
                if broken.is_some() {
                    alone.insert((n, fault));
                }
                let mut verdict = Verdict::Yes;
                if let Some(downtime) = downtime {
                    self.slow(downtime, &set, found);
                } else if let Some(broken) = broken {
                    let reason = cause::reason(self, trial, &set, &broken);
                    found.proven = 0;
                    verdict = if self.is_doubtful(&set, reason, found) { Verdict::Unknown } else { Verdict::No };
                    if verdict == Verdict::No {
                        let key = (*first.entry(class.key).or_insert(n), reason);
                        let point = points.entry(key).or_insert_with(|| Point::of(thing, broken));
                        point.things.extend(&class.things);
                        if point.first == thing {
                            point.faults.extend(set);
                        }
                    }
                }
                found.cases.push(Case { fault, things: class.things.clone(), verdict, downtime });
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

    fn by_key(&self) -> &ByKey {
        self.by_key.get_or_init(|| {
            let mut index = ByKey::default();
            for class in &self.classes {
                index.0.entry(class.key).or_default().extend(&class.things);
                index.1.extend(class.things.iter().map(|thing| (*thing, class.key)));
            }
            index
        })
    }

    /// All things of these classes.
    pub fn alike(&self, keys: &[u64]) -> Vec<Thing> {
        let all: BTreeSet<Thing> = keys.iter().filter_map(|key| self.by_key().0.get(key)).flatten().copied().collect();
        all.into_iter().collect()
    }

    /// All things that are like this one, on whichever host.
    pub fn like(&self, thing: Thing) -> Vec<Thing> {
        self.alike(self.by_key().1.get(&thing).copied().as_slice())
    }

    pub fn is_asked(&self, fault: Fault) -> bool {
        self.question.kind.is_none_or(|kind| fault.kind() == kind)
    }

    /// The state in which clients are cut off after these failures.
    pub fn broken(&self, trial: &Trial<'_, 'a>, set: &[Failed]) -> Option<Broken> {
        let failures: Vec<Failure> = set.iter().map(|(thing, fault)| fault.of(*thing)).collect();
        trial.breaks(&failures, self.routes(set).as_ref()).or_else(|| self.queue(set).map(|_| Broken::well(trial)))
    }

    /// How many members of a cluster are lost with these things. A thing can be there with several faults.
    pub fn lost(&self, cluster: Id<Component>, set: &[Failed]) -> usize {
        let is_first = |n: usize, thing: Thing| !set[..n].iter().any(|(other, _)| *other == thing);
        let things = set.iter().enumerate().filter(|(n, (thing, _))| is_first(*n, *thing));
        things.map(|(_, (thing, fault))| self.down(cluster, *thing, *fault)).sum()
    }

    /// How many members of a cluster are lost with a thing.
    fn down(&self, cluster: Id<Component>, thing: Thing, fault: Fault) -> usize {
        let system = self.system();
        match thing {
            Thing::Unit(unit) => usize::from(
                system.units[unit].component == cluster && !matches!(fault, Fault::Keepalived | Fault::Check(..)),
            ),
            Thing::Host(host) => self.of.members_on(host, cluster),
            Thing::Zone(host) => system.zone_of(host).iter().map(|host| self.of.members_on(*host, cluster)).sum(),
            Thing::Segment(_) | Thing::Server(_) => 0,
        }
    }

    pub fn lose(&self, set: &[Failed], found: &mut Found) {
        let losses = queues::losses(self, set).into_iter().chain(stores::losses(self, set));
        found.losses.extend(losses.filter(|loss| found.at_risk.insert(loss.what.clone())));
    }

    pub fn slow(&self, downtime: Downtime, set: &[Failed], found: &mut Found) {
        if downtime.worst > found.downtime.worst {
            found.slowest = Some(names::failures(self.system(), set));
        }
        found.downtime = found.downtime.with(downtime);
    }
}
