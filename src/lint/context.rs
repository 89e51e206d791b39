//! What rules read: the claims, what follows from them, and tables that several rules need.

use std::collections::BTreeMap;
use std::sync::OnceLock;

use rustc_hash::{FxHashMap, FxHashSet};

use crate::derive::availability::Clusters;
use crate::derive::{BrokerConf, Derived, Group};
use crate::system::{Component, Coverage, Id, ProcessClaim, System, Unit, VrrpClaim};

use super::chains::{Chain, chains};
use super::clients::Clients;
use super::proxies::{self, Forwarding, Likely};
use super::settings::Settings;
use super::{brokers, servers};

/// Everything that rules may read.
#[derive(Clone, Copy)]
pub struct Context<'a> {
    /// What is claimed.
    pub system: &'a System,
    /// What follows.
    pub derived: &'a Derived,
    pub(super) tables: &'a Tables<'a>,
}

/// Each table is made by the first rule that asks for it. That must not use [`crate::threads`]: a thread that waits there
/// runs other rules, which may ask for the same table.
#[derive(Default)]
pub(super) struct Tables<'a> {
    broker_clusters: OnceLock<Vec<brokers::Cluster<'a>>>,
    consul_clusters: OnceLock<Vec<servers::Cluster<'a>>>,
    availability: OnceLock<Clusters<'a>>,
    settings: OnceLock<Settings<'a>>,
    confs: OnceLock<BTreeMap<Id<Component>, BrokerConf<'a>>>,
    chains: OnceLock<Vec<Chain<'a>>>,
    clients: OnceLock<Clients<'a>>,
    forwarding: OnceLock<Forwarding<'a>>,
    likely: OnceLock<Likely<'a>>,
    processes: OnceLock<FxHashMap<Id<Unit>, &'a ProcessClaim>>,
}

impl<'a> Context<'a> {
    /// Whether every part of the cluster was read. A rule that concludes from a missing part asks this first; `tests/partial.rs`
    /// finds one that does not.
    pub fn is_complete(&self) -> bool {
        self.system.coverage == Coverage::Closed
    }

    /// VRRP groups in which each unit occurs once. A unit with two instances for one address is reported by
    /// `vip-declared-twice`; comparing these two as peers would only repeat that.
    pub fn groups(&self) -> impl Iterator<Item = &'a Group<VrrpClaim>> {
        let system = self.system;
        let mut seen = FxHashSet::default();
        self.derived.vrrp_groups.iter().filter(move |group| {
            seen.clear();
            group.members.iter().all(|id| seen.insert(system.vrrps[*id].unit))
        })
    }

    /// All clusters of brokers, in the order of declaration.
    pub(super) fn broker_clusters(&self) -> &'a [brokers::Cluster<'a>] {
        self.tables.broker_clusters.get_or_init(|| brokers::clusters(self.system))
    }

    /// All clusters of Consul servers, in the order of declaration.
    pub(super) fn consul_clusters(&self) -> &'a [servers::Cluster<'a>] {
        self.tables.consul_clusters.get_or_init(|| servers::clusters(self))
    }

    /// What each cluster needs in order to serve.
    pub(super) fn availability(&self) -> &'a Clusters<'a> {
        self.tables.availability.get_or_init(|| Clusters::of(self.system))
    }

    /// The certificates that programs of the topology verify.
    pub(super) fn chains(&self) -> &'a [Chain<'a>] {
        self.tables.chains.get_or_init(|| chains(self))
    }

    /// The lines of `rabbitmq.conf` that count.
    pub(super) fn settings(&self) -> &'a Settings<'a> {
        self.tables.settings.get_or_init(|| Settings::of(self.system))
    }

    /// What the brokers of each cluster run with.
    pub(super) fn confs(&self) -> &'a BTreeMap<Id<Component>, BrokerConf<'a>> {
        self.tables.confs.get_or_init(|| BrokerConf::all(self.system))
    }

    /// Which ports clients can reach.
    pub(super) fn clients(&self) -> &'a Clients<'a> {
        self.tables.clients.get_or_init(|| Clients::of(self))
    }

    /// The proxy of each port that has only one.
    pub(super) fn forwarding(&self) -> &'a Forwarding<'a> {
        self.tables.forwarding.get_or_init(|| proxies::forwarding(self.system))
    }

    /// The servers outside of what is described that are likely brokers.
    pub(super) fn likely_brokers(&self) -> &'a Likely<'a> {
        self.tables.likely.get_or_init(|| Likely::of(self.system))
    }

    /// The process of each unit that is a proxy.
    pub(super) fn process_by_unit(&self) -> &'a FxHashMap<Id<Unit>, &'a ProcessClaim> {
        self.tables.processes.get_or_init(|| proxies::process_by_unit(self.system))
    }
}
