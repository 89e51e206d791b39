//! How much a cluster serves its clients while some of its members are down.

use std::ops::{Add, Div};

use rustc_hash::{FxHashMap, FxHashSet};

use crate::releases::rabbitmq_has;
use crate::system::{Component, Id, Program, Segment, System, Unit};
use crate::values::{PolicyValue, Version};

/// How much clients get, in ascending order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Served {
    /// No client is served.
    Nothing,
    /// Clients connect, publish and consume, if the running brokers have the queue. Everything that would change the
    /// metadata fails: declaring, binding or deleting, or setting a policy.
    Existing,
    /// Everything, like the complete cluster.
    Everything,
}

/// What a RabbitMQ broker does without a majority of its cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Minority {
    /// Khepri has the metadata, and changes nothing without a majority. RabbitMQ does not stop, and partition handling
    /// has no effect (rabbitmq.com/docs/metadata-store/failure-recovery; `cluster_minority_SUITE` of RabbitMQ).
    Reads,
    /// Mnesia has the metadata, and `pause_minority` stops RabbitMQ until there is a majority again
    /// (rabbitmq.com/docs/partitions). `pause_if_all_down` may do the same: it depends on which broker is left, and the
    /// worst case counts here.
    Pauses,
    /// Mnesia has the metadata, and the broker continues as its own cluster: `autoheal`, `ignore`.
    GoesOn,
}

/// The key of rabbitmq.conf that decides what a minority does.
const PARTITIONS: &str = "cluster_partition_handling";

/// How many of `size` members are a majority.
#[must_use]
pub fn majority<N: From<u8> + Add<Output = N> + Div<Output = N>>(size: N) -> N {
    size / N::from(2) + N::from(1)
}

/// How many members of `size` a broker has to be connected with, itself included, before its membership check lets
/// clients in. Of two, one is enough: [`Minority`] decides what it does alone.
#[must_use]
pub fn enough(size: usize) -> usize {
    if size == 2 { 1 } else { majority(size) }
}

/// Whether `cluster_partition_handling` has an effect. With Khepri it has none: new clusters use that from 4.2 on, and upgraded ones as
/// soon as all feature flags are enabled.
#[must_use]
pub fn heeds_partitions(version: Version) -> bool {
    rabbitmq_has("cluster-partition-handling", version) && !rabbitmq_has("khepri-by-default", version)
}

/// The first network on which all of these units have an address: the members of a cluster connect there.
#[must_use]
pub fn meeting(system: &System, units: &[Id<Unit>]) -> Option<Id<Segment>> {
    let networks = |unit: Id<Unit>| {
        let claims = system.units[unit].addresses.iter().map(|claim| &system.addresses[*claim]);
        claims.filter(|claim| claim.ip.known().is_some()).map(|claim| claim.segment)
    };
    let mut on: FxHashMap<Id<Segment>, usize> = FxHashMap::default();
    for unit in units {
        for segment in networks(*unit).collect::<FxHashSet<_>>() {
            *on.entry(segment).or_default() += 1;
        }
    }
    networks(*units.first()?).find(|segment| on.get(segment) == Some(&units.len()))
}

/// How each component copes with the loss of members.
#[derive(Clone, Debug)]
pub struct Clusters<'a> {
    system: &'a System,
    /// The value of [`PARTITIONS`] in the topology.
    written: FxHashMap<Id<Component>, &'a PolicyValue>,
    /// How many members services need that need more than one.
    needs: FxHashMap<Id<Component>, usize>,
    /// The service of each witness.
    witnessed: FxHashMap<Id<Component>, Id<Component>>,
    /// The nodes and witnesses of the services in which witnesses count.
    voters: FxHashMap<Id<Component>, Vec<Id<Unit>>>,
}

impl<'a> Clusters<'a> {
    /// Reads every setting once.
    #[must_use]
    pub fn of(system: &'a System) -> Self {
        // Of a property and a line, or of two lines, the last counts.
        let lines = system.settings.values().filter(|claim| claim.key.value == PARTITIONS);
        let needs = system.applications.values().map(|claim| (claim.application, claim.own.needed()));
        let (mut witnessed, mut voters) = (FxHashMap::default(), FxHashMap::default());
        for claim in system.applications.values() {
            let id = claim.application;
            witnessed.extend(claim.own.witness_of.map(|of| (id, of.value)));
            for witness in system.witnesses(id).filter(|_| !claim.own.waits_for_copies()) {
                let all: &mut Vec<_> = voters.entry(id).or_insert_with(|| system.components[id].units.clone());
                all.extend_from_slice(&system.components[witness].units);
            }
        }
        Self {
            witnessed,
            voters,
            needs: needs.filter(|(_, needed)| *needed > 1).collect(),
            system,
            written: lines.map(|claim| (claim.cluster, &claim.value.value)).collect(),
        }
    }

    /// The service of a witness; for any other component, itself.
    #[must_use]
    pub fn cluster_of(&self, component: Id<Component>) -> Id<Component> {
        self.witnessed.get(&component).copied().unwrap_or(component)
    }

    /// The units that count for [`Self::needs`] in the [cluster](Self::cluster_of) of a component: its nodes, then its witnesses.
    /// Witnesses do not count if a write waits until that many nodes have stored it.
    #[must_use]
    pub fn voters(&self, component: Id<Component>) -> &[Id<Unit>] {
        let id = self.cluster_of(component);
        self.voters.get(&id).unwrap_or(&self.system.components[id].units)
    }

    /// Those of the [`Self::voters`] that have no data.
    #[must_use]
    pub fn witnesses(&self, component: Id<Component>) -> &[Id<Unit>] {
        &self.voters(component)[self.system.components[self.cluster_of(component)].units.len()..]
    }

    /// What brokers of this cluster do without a majority.
    #[must_use]
    pub fn minority(&self, cluster: Id<Component>) -> Minority {
        let component = &self.system.components[cluster];
        if component.release.version.known().is_some_and(|version| !heeds_partitions(*version)) {
            return Minority::Reads;
        }
        let written = self.written.get(&cluster).map(|value| value.line());
        match written.as_deref().or(component.defaults.partition_handling.known().copied()) {
            Some("pause_minority" | "pause_if_all_down") => Minority::Pauses,
            _ => Minority::GoesOn,
        }
    }

    /// How many [voters](Self::voters) of a component have to run and to be connected, so that it serves in full.
    #[must_use]
    pub fn needs(&self, component: Id<Component>) -> usize {
        let of = &self.system.components[component];
        if of.program.is_store() { majority(of.units.len()) } else { self.needs.get(&component).copied().unwrap_or(1) }
    }

    /// Whether a member alone cannot serve.
    #[must_use]
    pub fn needs_others(&self, component: Id<Component>) -> bool {
        self.system.components[component].program.is_store() || self.needs.contains_key(&component)
    }

    /// How much clients get while `left` of `size` members run and are connected. The membership check of brokers
    /// refuses clients in a minority, except for [the remaining one of two](enough).
    #[must_use]
    pub fn serves(&self, component: Id<Component>, size: usize, left: usize) -> Served {
        let is_refused = self.system.components[component].defaults.has_membership_check && left < enough(size);
        if is_refused { Served::Nothing } else { self.gives(component, size, left) }
    }

    /// The same, for a client that connects to a member itself, past the membership check.
    #[must_use]
    pub fn gives(&self, component: Id<Component>, size: usize, left: usize) -> Served {
        let program = self.system.components[component].program;
        if left == 0 {
            return Served::Nothing;
        }
        if let Some(needs) = self.needs.get(&component) {
            return if left >= *needs { Served::Everything } else { Served::Nothing };
        }
        if !program.is_store() || left >= majority(size) {
            return Served::Everything;
        }
        match self.minority(component) {
            Minority::Reads if program == Program::Rabbitmq => Served::Existing,
            Minority::GoesOn if program == Program::Rabbitmq => Served::Everything,
            // Without a leader, a Consul server writes nothing, and reads only for clients that accept stale answers.
            _ => Served::Nothing,
        }
    }
}
