//! The network of an instance whose addresses no other machine lists: often one of them is mistyped.

use rustc_hash::FxHashMap;

use super::networks::Speaker;
use crate::readers::machines::stem;
use crate::suggest::is_one_step;
use crate::system::{Fact, Id, Segment, System, VrrpClaim};

/// Instances of one VRID that are compared at most.
const MOST: usize = 255;

/// The row of a machine, whether the addresses are of IPv6, and the VRID.
type Key = (usize, bool, i64);

/// Instances whose network is known.
#[derive(Default)]
pub(super) struct Partners<'f>(FxHashMap<Key, Vec<Speaker<'f>>>);

impl<'f> Partners<'f> {
    pub(super) fn add(&mut self, system: &System, speaker: Speaker<'f>) {
        let Some(key) = key(system, &system.vrrps[speaker.claim]) else { return };
        let others = self.0.entry(key).or_default();
        if others.len() < MOST {
            others.push(speaker);
        }
    }

    /// The network of an instance with the same VRID on a machine beside this one, if they hear each other.
    pub(super) fn of(&self, system: &System, speaker: &Speaker<'_>) -> Option<Id<Segment>> {
        let others = self.0.get(&key(system, &system.vrrps[speaker.claim])?)?;
        let other = others.iter().find(|other| are_partners(system, speaker, other))?;
        Some(system.vrrps[other.claim].segment)
    }
}

fn key(system: &System, claim: &VrrpClaim) -> Option<Key> {
    Some((system.hosts[system.units[claim.unit].host].row, claim.is_ipv6(), *claim.vrid.known()?))
}

fn are_partners(system: &System, one: &Speaker<'_>, other: &Speaker<'_>) -> bool {
    let (here, there) = (&system.vrrps[one.claim], &system.vrrps[other.claim]);
    let (host, other_host) = (system.units[here.unit].host, system.units[there.unit].host);
    let vip = |claim: &VrrpClaim| claim.vips.first().and_then(Fact::known).map(ToString::to_string);
    let (Some(vip), Some(other_vip)) = (vip(here), vip(there)) else { return false };
    if host == other_host || vip == other_vip {
        return false;
    }
    let sends = |from: &VrrpClaim, to: &VrrpClaim| {
        to.source.known().is_some_and(|ip| from.peers.iter().any(|peer| peer.known() == Some(ip)))
    };
    // The first machines of two sites can have the same settings; the members of a pair have different priorities.
    let is_pair = || {
        stem(&system.hosts[host].name.value) == stem(&system.hosts[other_host].name.value)
            && here.priority.known() != there.priority.known()
    };
    let is_near = (one.network.is_some() && one.network == other.network)
        || (one.template.is_some() && one.template == other.template)
        || is_one_step(&vip, &other_vip);
    sends(here, there) || sends(there, here) || (is_near && is_pair())
}
