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
    /// Those that run once in only one of the first two topologies. The second tells whether their end is a fault.
    pub(super) converted: BTreeSet<Place>,
    /// Those that have other addresses in a later topology. A primary may know its replicas by either.
    pub(super) readdressed: BTreeSet<Place>,
}

/// The answers of some members.
#[derive(Clone, Debug, Default)]
pub struct Health(pub BTreeMap<Place, live::Member>);

impl Observer {
    pub fn new<'a>(sides: impl IntoIterator<Item = &'a Side>) -> Self {
        let sides = Vec::from_iter(sides);
        let files = sides.iter().flat_map(|side| side.tree.iter()).filter(|file| file.keep != Keep::Foreign);
        let written = files.map(|file| file.path().to_string()).collect();
        let topologies: Vec<_> = sides.into_iter().map(|side| (Arc::clone(&side.checked), members(side))).collect();
        let members = topologies.iter().rev().flat_map(|(_, members)| members.clone()).collect();
        let seeded = Seeded::of(topologies.iter().map(|(checked, _)| &checked.system));
        let mut converted = BTreeSet::new();
        if let [(_, old), (_, new), ..] = topologies.as_slice() {
            let differs = |place: &&Place| new.get(*place).is_some_and(|of| of.runs_once != old[*place].runs_once);
            converted.extend(old.keys().filter(differs).cloned());
        }
        let (mut addresses, mut readdressed) = (BTreeMap::new(), BTreeSet::new());
        for system in topologies.iter().map(|(checked, _)| &checked.system) {
            for (id, unit) in system.units.iter() {
                let own: Vec<_> = unit.addresses.iter().map(|claim| system.addresses[*claim].ip.known()).collect();
                if *addresses.entry(Place::of(system, id)).or_insert_with(|| own.clone()) != own {
                    readdressed.insert(Place::of(system, id));
                }
            }
        }
        Self { topologies, members, written, seeded, converted, readdressed }
    }

    /// Asks the components of these members.
    pub fn ask<'p>(&self, fleet: &Fleet, places: impl IntoIterator<Item = &'p Place>) -> Health {
        let (mut health, mut left) = (Health::default(), Vec::from_iter(places));
        let mut doubtful: Vec<&Place> =
            left.iter().copied().filter(|place| self.readdressed.contains(*place)).collect();
        for (n, (checked, members)) in self.topologies.iter().enumerate() {
            let tells = |place: &Place| n > 0 || !self.converted.contains(place);
            let here = left.extract_if(.., |place| members.contains_key(place) && tells(place));
            let components: BTreeSet<&str> = here.map(|place| members[place].component.as_str()).collect();
            let scope = match Vec::from_iter(components)[..] {
                [] => continue,
                [component] => Scope::Component(component),
                _ => Scope::Members,
            };
            for (place, member) in
                Health::of(&live::probe(fleet, checked, scope)).0.into_iter().filter(|of| tells(&of.0))
            {
                health.0.entry(place).or_insert(member);
            }
        }
        for (checked, members) in self.topologies.iter().skip(1) {
            doubtful.retain(|place| health.state(place) == State::Unhealthy);
            let components = doubtful.iter().filter_map(|place| members.get(*place)).map(|of| of.component.as_str());
            for component in BTreeSet::from_iter(components) {
                let answers = Health::of(&live::probe(fleet, checked, Scope::Component(component))).0.into_iter();
                health.0.extend(answers.filter(|(place, of)| of.state == State::Healthy && doubtful.contains(&place)));
            }
        }
        health
    }
}

impl Health {
    /// The answers of one probe.
    pub fn of(live: &Live) -> Self {
        Self(live.members.iter().map(|(name, member)| (Place::new(&member.host, name), member.clone())).collect())
    }

    /// Unknown without an answer.
    pub fn state(&self, place: &Place) -> State {
        self.0.get(place).map_or(State::Unknown, |member| member.state)
    }

    /// As [`live::Member::turn`].
    pub fn turn(&self, place: &Place) -> Turn {
        self.0.get(place).map_or(Turn::Primary, live::Member::turn)
    }
}
