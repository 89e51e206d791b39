//! The health of members during a change, when they belong to several generations.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::live::{self, Live, Scope, State};
use super::member::{Members, Place, members};
use super::seeded::Seeded;
use crate::check::Checked;
use crate::diff::{Side, Turn};
use crate::emit::Keep;
use crate::remote::Fleet;

/// The members of all topologies that take part in a change.
#[derive(Default)]
pub struct Observer {
    topologies: Vec<(Arc<Checked>, Members)>,
    /// Each as the first topology that has it says.
    pub members: Members,
    /// The paths of the files that hacc writes for them. It deletes no others.
    pub written: BTreeSet<String>,
    pub(super) seeded: Seeded,
}

/// The answers of some members.
#[derive(Default)]
pub struct Health(pub BTreeMap<Place, live::Member>);

impl Observer {
    pub fn new<'a>(sides: impl IntoIterator<Item = &'a Side>) -> Self {
        let sides = Vec::from_iter(sides);
        let files = sides.iter().flat_map(|side| side.tree.iter()).filter(|file| file.keep != Keep::Foreign);
        let written = files.map(|file| file.path().to_string()).collect();
        let topologies: Vec<_> = sides.into_iter().map(|side| (Arc::clone(&side.checked), members(side))).collect();
        let members = topologies.iter().rev().flat_map(|(_, members)| members.clone()).collect();
        let seeded = Seeded::of(topologies.iter().map(|(checked, _)| &checked.system));
        Self { topologies, members, written, seeded }
    }

    /// The first topology that has a member.
    pub fn topology(&self, place: &Place) -> Option<&Checked> {
        self.topologies.iter().find(|(_, members)| members.contains_key(place)).map(|(checked, _)| &**checked)
    }

    /// Asks the components of these members.
    pub fn ask<'p>(&self, fleet: &Fleet, places: impl IntoIterator<Item = &'p Place>) -> Health {
        let mut health = Health::default();
        for place in places {
            let found = self.topologies.iter().find_map(|(checked, members)| Some((checked, members.get(place)?)));
            if let Some((checked, member)) = found.filter(|_| !health.0.contains_key(place)) {
                health.0.extend(Health::of(&live::probe(fleet, checked, Scope::Component(&member.component))).0);
            }
        }
        health
    }

    /// The nodes of a member's component among some places.
    pub fn peers<'p>(&self, place: &Place, among: impl IntoIterator<Item = &'p Place>) -> BTreeSet<Place> {
        let is_peer =
            |other: &&Place| self.members.get(place).zip(self.members.get(other)).is_some_and(|(a, b)| a.is_peer(b));
        among.into_iter().filter(is_peer).cloned().collect()
    }

    /// Whether a member's component, with the nodes among some places, has as many healthy ones as it needs.
    pub fn serves(&self, place: &Place, among: &BTreeSet<Place>, health: &Health) -> bool {
        let peers = self.peers(place, among);
        self.members.get(place).is_some_and(|member| health.healthy(&peers) >= member.needed(peers.len()))
    }
}

impl Health {
    pub fn of(live: &Live) -> Self {
        Self(live.members.iter().map(|(name, member)| (Place::new(&member.host, name), member.clone())).collect())
    }

    pub fn state(&self, place: &Place) -> State {
        self.0.get(place).map_or(State::Unknown, |member| member.state)
    }

    /// Whether it is known that no process of a member runs.
    pub fn is_down(&self, place: &Place) -> bool {
        matches!(self.state(place), State::Absent | State::Stopped)
    }

    /// How many of these are healthy.
    pub fn healthy(&self, places: &BTreeSet<Place>) -> usize {
        places.iter().filter(|place| self.state(place) == State::Healthy).count()
    }

    pub fn turn(&self, place: &Place) -> Turn {
        match self.0.get(place).filter(|member| member.state == State::Healthy) {
            Some(member) if member.is_primary || !member.vips.is_empty() => Turn::Primary,
            Some(_) => Turn::Ordinary,
            // It may be the primary.
            None if self.state(place) == State::Unknown => Turn::Primary,
            None => Turn::Unhealthy,
        }
    }

    /// The states of those that are not healthy, and the cause for the first one.
    pub fn faults<'p>(&self, places: impl IntoIterator<Item = &'p Place>) -> String {
        let fault = |(n, place): (usize, &Place)| {
            let detail = self.0.get(place).map(|member| &member.detail).filter(|detail| n == 0 && !detail.is_empty());
            let detail = detail.map(|detail| format!(" ({detail})")).unwrap_or_default();
            format!("{} is {}{detail}", place.service, self.state(place))
        };
        let failing = places.into_iter().filter(|place| self.state(place) != State::Healthy);
        failing.enumerate().map(fault).collect::<Vec<_>>().join(", ")
    }
}
