//! One member of a VIP, as keepalived evaluates it.

use std::cmp::Ordering;
use std::net::IpAddr;

use crate::system::{Fact, REVERSED, SyncGroup, System, TrackClaim, Value, VrrpClaim};
use crate::values::{Tracked, Version};

/// The priority of the member that owns the address: no weight changes it (`vrrp_set_effective_priority` in keepalived's `vrrp_track.c`).
const OWNER: i64 = 255;

/// What keepalived uses instead of a priority that is out of range.
const USUAL: i64 = 100;

/// keepalived ignores a longer `preempt_delay`, in milliseconds.
const LONGEST_DELAY: u64 = 1_000_000;

/// From this release on, a failed script without a weight is a FAULT for owners of the address and in sync groups too.
/// Older ones forget these scripts (`vrrp_complete_instance` in `vrrp.c`; measured with 2.1.5 and 2.2.7).
const KEEPS_SCRIPTS: Version = Version::new(2, 2, 0);

/// From this release on, keepalived runs an instance with unicast in strict mode. Older ones refuse it (measured with 2.1.5 and 2.2.7).
const TAKES_STRICT_UNICAST: Version = Version::new(2, 2, 5);

/// A member of a VIP, with everything that the election uses.
#[derive(Clone, Copy, Debug)]
pub struct Member<'a> {
    /// Its claim.
    pub claim: &'a VrrpClaim,
    /// The address from which it sends: the higher one wins between equal priorities.
    pub ip: Option<IpAddr>,
    /// Whether it leaves the addresses to a holder with a lower priority. With state MASTER and with priority 255
    /// keepalived clears `nopreempt`.
    pub waits: bool,
    /// Whether everything that the election uses is known and in range: otherwise keepalived uses another number.
    pub is_certain: bool,
    /// `priority`, 1 to 255.
    base: i64,
    /// The sum of its positive weights: added while nothing has failed.
    bonus: i64,
    /// The interface for its adverts, if known.
    own: Option<&'a str>,
    /// Its sync group.
    pub(super) group: Option<&'a SyncGroup>,
    /// The release of its keepalived; `None`: a present one.
    keepalived: Option<Version>,
}

/// What the failure of a tracked thing does.
enum Effect {
    /// The member releases the addresses.
    Fault,
    /// Its priority falls by this.
    Falls(i64),
    Nothing,
}

impl<'a> Member<'a> {
    /// The claim, as keepalived reads it.
    #[must_use]
    pub fn of(system: &'a System, claim: &'a VrrpClaim) -> Self {
        let priority = claim.priority.known().copied().filter(|priority| (1..=OWNER).contains(priority));
        let base = priority.unwrap_or(USUAL);
        let strict = claim.strict.known() == Some(&true);
        // In strict mode, only the owner of the address starts as MASTER.
        let master = claim.state.known().is_some_and(|state| state == "MASTER") && !strict;
        let own = system.units[claim.unit].addresses.iter().map(|id| &system.addresses[*id]);
        let mut own = own.filter(|address| address.segment == claim.segment).filter_map(|address| address.ip.known());
        let mut member = Self {
            claim,
            ip: claim.source.known().or_else(|| own.next()).copied(),
            waits: claim.nopreempt.known() == Some(&true) && base != OWNER && !master,
            is_certain: priority.is_some() && claim.nopreempt.known().is_some(),
            base,
            bonus: 0,
            own: own_interface(system, claim),
            group: claim.synced.map(|id| &system.sync_groups[id]),
            keepalived: None,
        };
        for (n, fact) in member.weights().enumerate() {
            let Some(fact) = fact.filter(|_| !claim.unused.contains(&n)) else { continue };
            let weight = counted(fact);
            member.is_certain &= weight.is_some();
            member.bonus = member.bonus.saturating_add(weight.unwrap_or_default().max(0));
        }
        member
    }

    /// The same, with keepalived of this release.
    pub(super) fn run_by(self, keepalived: Option<Version>) -> Self {
        Self { keepalived, ..self }
    }

    /// Whether its keepalived is older than this.
    fn is_before(&self, version: Version) -> bool {
        self.keepalived.is_some_and(|own| own < version)
    }

    /// Whether keepalived uses this instance. It refuses one without a VRID from 1 to 255.
    pub(super) fn takes_part(&self) -> bool {
        let strict_unicast = self.claim.strict.known() == Some(&true) && !self.claim.peers.is_empty();
        self.claim.vrid.known().is_none_or(|vrid| (1..=255).contains(vrid))
            && !(strict_unicast && self.is_before(TAKES_STRICT_UNICAST))
    }

    /// The weight of each thing that it tracks, in the order of [`VrrpClaim::weights`]. `None`: keepalived drops it, as
    /// it does for the interface of the adverts, or one that may be it: a failure there is a FAULT.
    pub fn weights(&self) -> impl Iterator<Item = Option<&'a Fact<i64>>> + use<'a> {
        let own = self.own;
        let counts = move |track: &TrackClaim| {
            track.what != Tracked::Interface || own.zip(track.name.known()).is_some_and(|(own, name)| own != name)
        };
        let check = self.claim.check.iter().map(|check| Some(&check.weight));
        check.chain(self.claim.tracks.iter().map(move |track| counts(track).then_some(&track.weight)))
    }

    /// For how many milliseconds it leaves the addresses to a holder with a lower priority. The time begins with the first
    /// such advert (`vrrp_state_backup` in `vrrp.c`); with state MASTER and in strict mode, keepalived ignores it.
    #[must_use]
    pub fn preempt_delay(&self) -> u64 {
        let claim = self.claim;
        let ignored = claim.state.known().is_some_and(|state| state == "MASTER") || claim.strict.known() == Some(&true);
        claim.preempt_delay.known().copied().filter(|delay| !ignored && *delay <= LONGEST_DELAY).unwrap_or_default()
    }

    /// Whether it [waits](Self::waits) by its own setting, and not only for the other instances of its sync group.
    #[must_use]
    pub fn has_nopreempt(&self) -> bool {
        self.waits && self.claim.nopreempt.known() == Some(&true)
    }

    /// Its priority while nothing has failed.
    #[must_use]
    pub fn well(&self) -> i64 {
        self.effective(self.bonus)
    }

    /// Its priority while one tracked thing of this weight fails. (With weight 0 there is none: a failure is a FAULT.)
    #[must_use]
    pub fn without(&self, weight: i64) -> i64 {
        self.effective(self.bonus.saturating_sub(weight.saturating_abs()))
    }

    /// Its priority while the things fail for which `fails` is true, by their numbers in [`weights`](Self::weights).
    /// `None`: FAULT, it releases the addresses.
    pub fn priority(&self, fails: impl Fn(usize) -> bool) -> Option<i64> {
        let mut sum = self.bonus;
        let kinds = self.claim.tracked().map(|(what, ..)| what);
        let failed = |n: &usize| fails(*n) && !self.claim.unused.contains(n);
        for (_, (weight, what)) in self.weights().zip(kinds).enumerate().filter(|(n, _)| failed(n)) {
            match self.effect(what, weight) {
                Effect::Fault => return None,
                Effect::Falls(by) => sum = sum.saturating_sub(by),
                Effect::Nothing => {}
            }
        }
        Some(self.effective(sum))
    }

    /// What a failure does to it; `weight` as in [`weights`](Self::weights).
    fn effect(&self, what: Tracked, weight: Option<&Fact<i64>>) -> Effect {
        let Some(fact) = weight else { return Effect::Fault };
        let is_owner = self.base == OWNER;
        let weight = counted(fact);
        // Only the weights of what the group itself tracks are known there, and they count (measured with 2.2.7).
        let is_of_group = what == Tracked::Script && weight.is_some_and(|weight| weight != 0);
        if is_owner || self.group.is_some_and(|group| !group.weighs && !is_of_group) {
            return match what {
                Tracked::Script | Tracked::Interface if self.is_before(KEEPS_SCRIPTS) => Effect::Nothing,
                // In a sync group, keepalived takes the interface as if it had no weight.
                Tracked::Interface if !is_owner => Effect::Fault,
                Tracked::Script | Tracked::Interface if weight != Some(0) => Effect::Nothing,
                _ => Effect::Fault,
            };
        }
        match weight {
            // A failure raises its priority, or ends a FAULT.
            None if is_reversed(fact) => Effect::Nothing,
            None | Some(0) => Effect::Fault,
            Some(weight) => Effect::Falls(weight.saturating_abs()),
        }
    }

    /// keepalived keeps a priority that weights change within 1 and 254.
    fn effective(&self, sum: i64) -> i64 {
        if self.base == OWNER { OWNER } else { self.base.saturating_add(sum).clamp(1, OWNER - 1) }
    }

    /// Whether `other` wins every election against this one: by its priority, or by its address if the priorities are
    /// equal. With a weight, neither is certain.
    #[must_use]
    pub fn is_outranked(&self, other: &Self) -> bool {
        let rank = |member: &Self| {
            let in_range = member.claim.priority.known() == Some(&member.base) && member.base != OWNER;
            let fixed = member.weights().flatten().all(|weight| weight.known().is_none_or(|weight| *weight == 0));
            (in_range && fixed).then_some((member.base, *member.claim.source.known()?))
        };
        rank(self).zip(rank(other)).is_some_and(|(own, other)| own < other)
    }
}

/// Whether a weight is written with `reverse`.
#[must_use]
pub fn is_reversed(weight: &Fact<i64>) -> bool {
    matches!(&weight.value, Value::Unresolved(text) if ***text == *REVERSED)
}

/// A weight that keepalived accepts.
fn counted(fact: &Fact<i64>) -> Option<i64> {
    fact.known().copied().filter(|weight| (-253..=253).contains(weight))
}

/// The interface for the adverts of a member, if known: the written one, or the only one of a container.
#[must_use]
pub fn own_interface<'a>(system: &System, claim: &'a VrrpClaim) -> Option<&'a str> {
    let unit = &system.units[claim.unit];
    match claim.interface.known() {
        Some(written) => Some(written),
        None => (!unit.on_host_network && unit.addresses.len() == 1).then_some("eth0"),
    }
}

/// The member that holds the addresses while all are healthy. `None` if the files do not decide that: two have the
/// highest priority, or keepalived uses another number than the written one.
pub fn preferred<'a>(members: impl IntoIterator<Item = Member<'a>>) -> Option<Member<'a>> {
    let (mut best, mut tied): (Option<Member<'a>>, bool) = (None, false);
    for member in members {
        if !member.is_certain {
            return None;
        }
        match best.map(|best| member.well().cmp(&best.well())) {
            Some(Ordering::Less) => {}
            Some(Ordering::Equal) => tied = true,
            Some(Ordering::Greater) | None => (best, tied) = (Some(member), false),
        }
    }
    best.filter(|_| !tied)
}
