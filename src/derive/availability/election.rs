//! Which member holds a VIP: VRRP's election as keepalived runs it (RFC 5798, 6.4; `vrrp_scheduler.c`), once it has
//! settled.

use std::cmp::Reverse;
use std::net::IpAddr;

use rustc_hash::{FxHashMap, FxHashSet};

use crate::system::{Id, System, VrrpClaim};
use crate::values::Version;

use super::hearing::Hearing;
use super::{Failures, Member};

/// After this many rounds an election counts as settled.
const ROUNDS: usize = 16;

/// The members with the same addresses.
#[derive(Clone, Debug)]
pub struct Election<'a> {
    system: &'a System,
    keepalived: Option<Version>,
    /// In order of priority, while all are healthy.
    members: Vec<Member<'a>>,
    /// Their claims.
    ids: Vec<Id<VrrpClaim>>,
    /// The first two that do not wait.
    bold: Vec<usize>,
    /// Those that wait only because another instance of their sync group has no higher priority while all are healthy.
    tied: Vec<usize>,
    hearing: Hearing,
}

/// A member that can hold the addresses.
struct Candidate {
    priority: i64,
    ip: Option<IpAddr>,
    /// Its place among all members.
    place: usize,
    /// Whether it holds the addresses now.
    holds: bool,
}

impl<'a> Election<'a> {
    /// The election between `members`, whose keepalived is of this release; `None`: not known, and treated as an old
    /// one, which is the worse case if members list different addresses.
    #[must_use]
    pub fn of(system: &'a System, members: &[Id<VrrpClaim>], keepalived: Option<Version>) -> Self {
        let member = |id: &Id<VrrpClaim>| Member::of(system, &system.vrrps[*id]).run_by(keepalived);
        let mut ranked: Vec<(Member<'a>, Id<VrrpClaim>)> = members.iter().map(|id| (member(id), *id)).collect();
        ranked.sort_by_key(|(member, _)| Reverse((member.well(), member.ip)));
        let (mut members, ids): (Vec<Member<'a>>, Vec<Id<VrrpClaim>>) = ranked.into_iter().unzip();
        let mut tied = Vec::new();
        for n in 1..members.len() {
            // A sync group takes over only if each of its instances can.
            if !members[n - 1].waits && !outranks(system, &members[n - 1], &members[n], |_, of| of.well()) {
                members[n - 1].waits = true;
                tied.push(n - 1);
            }
        }
        let bold = (0..members.len()).filter(|place| !members[*place].waits).take(2).collect();
        let hearing = Hearing::of(system, &members, keepalived);
        Self { system, keepalived, members, ids, bold, tied, hearing }
    }

    /// Its members, in order of priority while all are healthy.
    #[must_use]
    pub fn members(&self) -> &[Member<'a>] {
        &self.members
    }

    /// The claim of the member with the highest priority.
    #[must_use]
    pub fn best(&self) -> Option<Id<VrrpClaim>> {
        self.ids.first().copied()
    }

    /// The members that can keep the addresses while all are healthy: the one with the highest priority, and lower ones
    /// if all above them wait.
    #[must_use]
    pub fn resting(&self) -> &[Member<'a>] {
        let bold = self.bold.first().map(|place| self.members[*place].well());
        let end = self.members.partition_point(|member| bold.is_none_or(|bold| member.well() >= bold));
        self.members.get(..end).unwrap_or_default()
    }

    /// The member that takes the addresses over from a running holder with this priority, while all others are healthy;
    /// `holder`: its place among the [members](Self::members).
    #[must_use]
    pub fn challenger(&self, holder: usize, priority: i64) -> Option<&Member<'a>> {
        let failed = self.members.get(holder)?;
        // The other instances of the holder fall too if they have the same weight.
        let now = |_: Id<VrrpClaim>, of: &Member<'_>| {
            let mut weights = of.weights().flatten().filter_map(|weight| weight.known().copied());
            let weight =
                weights.find(|weight| of.claim.unit == failed.claim.unit && failed.without(*weight) == priority);
            weight.map_or(of.well(), |weight| of.without(weight))
        };
        let tied = self.tied.iter().take(2).filter(|place| outranks(self.system, &self.members[**place], failed, now));
        let best = self.bold.iter().chain(tied).filter(|place| **place != holder).min()?;
        Some(&self.members[*best]).filter(|best| best.well() > priority)
    }

    /// The members that hold the addresses after these failures, when every timer has run out, in order of priority.
    /// `before`: the previous holders, which decide if members wait or are equal; empty if all start at once. More than
    /// one: they get no adverts from each other, and all hold the addresses.
    #[must_use]
    pub fn masters(&self, failures: &Failures<'_>, before: &[Id<VrrpClaim>]) -> Vec<Id<VrrpClaim>> {
        let before: FxHashSet<Id<VrrpClaim>> = before.iter().copied().collect();
        let able = self.members.iter().zip(&self.ids).enumerate().filter_map(|(place, (member, id))| {
            let priority = failures.priority(*id, member).filter(|_| member.takes_part())?;
            if self.is_held_back(member, *id, failures) {
                return None;
            }
            Some(Candidate { priority, ip: member.ip, place, holds: before.contains(id) })
        });
        let mut able: Vec<Candidate> = able.collect();
        // Only failed members have another rank than before.
        able.sort_by_key(|one| Reverse((one.priority, one.ip)));
        let held: Vec<bool> = able.iter().map(|one| one.holds).collect();
        // If all members of a camp hear each other, the first round settles it.
        let rounds = if self.hearing.is_whole() && !failures.cut_off() { 1 } else { ROUNDS };
        for _ in 0..rounds {
            let masters = self.round(&able, failures);
            let settled = able.iter().zip(&masters).all(|(one, master)| one.holds == *master);
            able.iter_mut().zip(masters).for_each(|(one, master)| one.holds = master);
            if settled {
                break;
            }
        }
        self.silence(&mut able, &held, failures);
        able.iter().filter(|one| one.holds).map(|one| self.ids[one.place]).collect()
    }

    /// The masters of camps whose adverts are [never sent](Hearing::silencer). Only a new master sends one, and a better
    /// one answers it: the best member gets the addresses, and of several that held them before, each keeps them.
    fn silence(&self, able: &mut [Candidate], held: &[bool], failures: &Failures<'_>) {
        let masters: FxHashSet<usize> = able.iter().filter(|one| one.holds).map(|one| one.place).collect();
        let unit = |place: usize| self.members[place].claim.unit;
        // The camps that were seen, and whether their best member held the addresses.
        let mut best: FxHashMap<usize, bool> = FxHashMap::default();
        for (one, held) in able.iter_mut().zip(held) {
            let silencer = self.hearing.silencer(one.place).filter(|by| masters.contains(by));
            if silencer.is_none_or(|by| failures.apart(unit(by), unit(one.place))) {
                continue;
            }
            let mut is_first = false;
            let stays = *best.entry(self.hearing.camp(one.place)).or_insert_with(|| {
                is_first = true;
                *held
            });
            one.holds = is_first || stays && *held;
        }
    }

    /// Whether another instance of its sync group is in FAULT.
    fn is_held_back(&self, member: &Member<'_>, id: Id<VrrpClaim>, failures: &Failures<'_>) -> bool {
        let others = member.group.iter().flat_map(|group| &group.members).filter(|other| **other != id);
        others.copied().any(|other| {
            let partner = Member::of(self.system, &self.system.vrrps[other]).run_by(self.keepalived);
            failures.priority(other, &partner).is_none()
        })
    }

    /// Whether the failures of a holder let all instances of a [tied](Self::tied) member take over.
    fn is_untied(&self, place: usize, holder: usize, failures: &Failures<'_>) -> bool {
        let now = |id: Id<VrrpClaim>, of: &Member<'_>| failures.priority(id, &of.run_by(self.keepalived)).unwrap_or(0);
        self.tied.binary_search(&place).is_ok()
            && outranks(self.system, &self.members[place], &self.members[holder], now)
    }

    /// The masters after one round: in order of priority, members that hear no higher one take the addresses, and
    /// members that hear one release them.
    fn round(&self, able: &[Candidate], failures: &Failures<'_>) -> Vec<bool> {
        let mut old = Adverts::new(self);
        able.iter().filter(|one| one.holds).for_each(|one| old.send(self, one));
        let mut new = Adverts::new(self);
        let master = |one: &Candidate| {
            let better = new.best(self, one, failures).is_some();
            let stays = !one.holds
                && old.best(self, one, failures).is_some_and(|(priority, from)| {
                    let is_freed = || priority < self.members[from].well() && self.is_untied(one.place, from, failures);
                    // A backup treats an advert with its own priority as a higher one.
                    self.members[one.place].waits && !is_freed() || priority >= one.priority
                });
            let master = !better && !stays;
            if master {
                new.send(self, one);
            }
            master
        };
        able.iter().map(master).collect()
    }
}

/// Whether each instance of a sync group has a higher priority than the one with the same VRID at `other`.
fn outranks(
    system: &System,
    member: &Member<'_>,
    other: &Member<'_>,
    priority: impl Fn(Id<VrrpClaim>, &Member<'_>) -> i64,
) -> bool {
    let (Some(own), Some(others)) = (member.group, other.group) else { return true };
    let of = |id: Id<VrrpClaim>| priority(id, &Member::of(system, &system.vrrps[id]));
    let priorities: FxHashMap<Option<&i64>, i64> =
        others.members.iter().map(|id| (system.vrrps[*id].vrid.known(), of(*id))).collect();
    own.members.iter().all(|id| {
        let claim = &system.vrrps[*id];
        std::ptr::eq(claim, member.claim) || priorities.get(&claim.vrid.known()).is_none_or(|theirs| of(*id) > *theirs)
    })
}

/// Sent adverts, of masters in the order of their ranks.
struct Adverts {
    /// Of members that send to all of their camp: place and priority, by camp.
    all: Vec<Vec<(usize, i64)>>,
    /// Of the others: senders and priorities, by receiver.
    some: Vec<Vec<(usize, i64)>>,
}

impl Adverts {
    fn new(election: &Election<'_>) -> Self {
        let some = if election.hearing.is_whole() { 0 } else { election.members.len() };
        Self { all: vec![Vec::new(); election.hearing.camps], some: vec![Vec::new(); some] }
    }

    fn send(&mut self, election: &Election<'_>, from: &Candidate) {
        let advert = (from.place, from.priority);
        match election.hearing.told(from.place) {
            None => self.all[election.hearing.camp(from.place)].push(advert),
            Some(peers) => peers.iter().for_each(|peer| self.some[*peer].push(advert)),
        }
    }

    /// The highest priority that a member hears from another one, and the place of that one.
    fn best(&self, election: &Election<'_>, to: &Candidate, failures: &Failures<'_>) -> Option<(i64, usize)> {
        let unit = |place: usize| election.members[place].claim.unit;
        let arrives = |(from, _): &&(usize, i64)| *from != to.place && !failures.apart(unit(*from), unit(to.place));
        let all = self.all[election.hearing.camp(to.place)].iter().find(arrives);
        let some = self.some.get(to.place).and_then(|adverts| adverts.iter().find(arrives));
        all.into_iter().chain(some).map(|(from, priority)| (*priority, *from)).max()
    }
}
