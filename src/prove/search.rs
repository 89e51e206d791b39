//! The search for the smallest sets of failures that cut clients off from one entry.

use std::collections::{BTreeMap, BTreeSet};

use rustc_hash::{FxHashMap, FxHashSet};

use crate::derive::availability::{Availability, Failure, Failures, Stop, Touched};
use crate::system::{Avoids, Component, Doubt, ForwardClaim, Id, Part, System, Unit, VrrpClaim};

use super::cause::{self, Reason};
use super::parts::{Class, classes};
use super::times::Times;
use super::trial::{Broken, Trial};
use super::{
    Breaking, Case, Cause, Downtime, Entry, Fault, Loss, Proved, Prover, Question, Thing, Verdict, names, queues,
    routes, services,
};

/// One thing with its fault.
pub(super) type Failed = (Thing, Fault);

/// The question about one entry, ready to be answered.
#[derive(Debug)]
pub(super) struct Search<'t, 'a> {
    pub of: &'t Availability<'a>,
    pub times: &'t Times<'a>,
    pub question: &'t Question,
    pub touched: Touched,
    pub classes: Vec<Class>,
    /// The gaps and errors on the path.
    causes: Vec<(Part, Cause)>,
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
    cases: Vec<Case>,
    pub breaking: Vec<Breaking>,
    /// The classes of each set of [`Self::breaking`], in order.
    pub keys: Vec<Vec<u64>>,
    downtime: Downtime,
    slowest: Option<String>,
    losses: Vec<Loss>,
    /// [`Loss::what`] of these.
    at_risk: FxHashSet<String>,
    causes: Vec<Cause>,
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
        let causes = prover.causes.on(of, &touched);
        Self { of, times, question, touched, classes, causes, backups, instances, before }
    }

    pub const fn system(&self) -> &'a System {
        self.of.system()
    }

    /// Answers the question.
    pub fn run(&self, entry: Entry) -> Proved {
        let trial = Trial::new(self.of, &entry.ways, &self.touched);
        let mut found = Found { complete: true, proven: self.question.failures, ..Found::default() };
        if let Some(broken) = trial.breaks(&[]) {
            self.fails_at_once(&trial, &entry, &broken, &mut found);
        } else {
            let alone = self.singles(&trial, &entry, &mut found);
            for size in 2..=self.question.failures {
                self.sets(&trial, &entry, size, &alone, &mut found);
            }
        }
        self.conclude(entry, found)
    }

    /// Clients are cut off although nothing has failed.
    fn fails_at_once(&self, trial: &Trial<'_, 'a>, entry: &Entry, broken: &Broken, found: &mut Found) {
        let reason = cause::reason(self, trial, &[], broken);
        let verdict = if self.is_doubtful(&[], reason, found) { Verdict::Unknown } else { Verdict::No };
        let breaking = cause::story(self, entry, &[], reason, broken);
        let is_partial = broken.outage.is_some_and(|outage| outage.is_partial || outage.dependency.is_some());
        if verdict == Verdict::No && !is_partial {
            found.breaking.push(breaking);
        } else {
            let (text, at) = breaking.cause;
            let doubt = (verdict == Verdict::Unknown).then_some(Doubt::Survival);
            found.causes.push(Cause { at, text, doubt, rule: None });
        }
        found.proven = 0;
        for class in &self.classes {
            let case = |fault: &Fault| Case { fault: *fault, things: class.things.clone(), verdict, downtime: None };
            found.cases.extend(class.faults.iter().filter(|fault| self.is_asked(**fault)).map(case));
        }
    }

    /// Whether something that hacc does not see may keep the entry working after these failures.
    pub fn is_doubtful(&self, set: &[Failed], reason: Reason, found: &mut Found) -> bool {
        let system = self.system();
        for (thing, _) in set.iter().filter(|_| !matches!(reason, Reason::Route(Stop::NotAvoided(..)))) {
            if let Thing::Server(server) = thing
                && server.host.is_none()
            {
                let name = server.name(system);
                let text = format!("`{}` runs elsewhere, and hacc cannot see whether it is redundant", name.value);
                found.causes.push(Cause::gap(text, name.span, Doubt::Verdict));
                return true;
            }
        }
        let failures = Failures::of(system, set.iter().map(|(thing, fault)| fault.of(*thing)));
        let helps = |unit| failures.runs(unit) && reason != Reason::OneHost;
        self.causes.iter().filter(|(_, cause)| cause.doubt == Some(Doubt::Verdict)).any(|(part, _)| match part {
            Part::All => true,
            _ if reason == Reason::Entry => false,
            Part::Unit(unit) => helps(*unit),
            Part::Port(listen) => helps(system.listens[*listen].unit),
            // Further members may exist.
            Part::Component(_) | Part::Keepalived(_) => true,
        })
    }

    /// The verdicts: what the search has found, and what the gaps and errors on the path leave of it.
    fn conclude(&self, entry: Entry, found: Found) -> Proved {
        let Found { mut cases, breaking, downtime, slowest, losses, mut causes, proven, complete, .. } = found;
        let is_open = self.causes.iter().any(|(_, cause)| cause.concerns(Doubt::Survival));
        causes.extend(self.causes.iter().map(|(_, cause)| cause.clone()).chain(routes::gaps(self, &entry)));
        if !complete {
            let text = "there are too many sets of failures to try all".to_owned();
            causes.push(Cause::gap(text, entry.at, Doubt::Survival));
        }
        causes.sort_unstable();
        causes.dedup_by(|later, first| (later.at, &later.text) == (first.at, &first.text));
        let (errors, gaps): (Vec<Cause>, _) = causes.into_iter().partition(|cause| cause.doubt.is_none());
        let at_best = if errors.is_empty() { Verdict::Unknown } else { Verdict::No };
        for case in cases.iter_mut().filter(|_| is_open) {
            (case.verdict, case.downtime) = (case.verdict.min(at_best), None);
        }
        let proven = if is_open { 0 } else { proven };
        let verdict = match breaking[..] {
            [] if proven == self.question.failures => Verdict::Yes,
            [] => at_best,
            _ => Verdict::No,
        };
        let survives = breaking.first().is_none_or(|first| first.size > 0).then_some(proven);
        let unknown = self.causes.iter().filter_map(|(part, cause)| match part {
            Part::Component(id) if cause.doubt == Some(Doubt::Data) => Some(*id),
            _ => None,
        });
        let unknown = unknown.collect::<BTreeSet<_>>().into_iter().collect();
        let (restart, assumptions) = (self.cold_start(), routes::assumptions(self));
        Proved {
            entry,
            verdict,
            survives,
            errors,
            gaps,
            cases,
            breaking,
            downtime,
            slowest,
            restart,
            losses,
            unknown,
            complete,
            assumptions,
        }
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

    pub fn is_asked(&self, fault: Fault) -> bool {
        self.question.kind.is_none_or(|kind| fault.kind() == kind)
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
            Thing::Segment(_) | Thing::Server(_) => 0,
        }
    }

    pub fn lose(&self, set: &[Failed], found: &mut Found) {
        let losses = queues::losses(self, set).into_iter().chain(services::losses(self, set));
        found.losses.extend(losses.filter(|loss| found.at_risk.insert(loss.what.clone())));
    }

    pub fn slow(&self, downtime: Downtime, set: &[Failed], found: &mut Found) {
        if downtime.worst > found.downtime.worst {
            found.slowest = Some(names::failures(self.system(), set));
        }
        found.downtime = found.downtime.with(downtime);
    }
}
