//! Shared by rules about shovels and federations of a topology: which exchanges and queues a virtual host gets from another.

use std::collections::BTreeMap;

use rustc_hash::FxHashMap;

use crate::system::{ALL_UPSTREAMS, Component, Id, ParameterClaim, System, UPSTREAM};
use crate::values::PolicyValue;

use super::patterns::NameSet;

/// A virtual host: the cluster, and its name.
pub(super) type VhostName<'a> = (Id<Component>, &'a str);

/// What policies federate.
#[derive(Clone, Debug, Default)]
pub(super) struct Federated {
    pub(super) exchanges: NameSet,
    pub(super) queues: NameSet,
}

/// What one virtual host gets from another.
pub(super) struct Federation<'a> {
    pub(super) home: VhostName<'a>,
    pub(super) other: VhostName<'a>,
    /// The first upstream between them.
    pub(super) upstream: &'a ParameterClaim,
    pub(super) what: Federated,
}

/// What is federated from each upstream, by its name, and from [`ALL_UPSTREAMS`] of them.
pub(super) fn federated(system: &System) -> FxHashMap<(VhostName<'_>, &str), Federated> {
    let mut found: FxHashMap<_, Federated> = FxHashMap::default();
    for policy in system.policies.values() {
        let named = policy.definition.iter().find_map(|(key, value)| match (key.value.as_str(), &value.value) {
            ("federation-upstream", PolicyValue::Text(name)) => Some(name.as_str()),
            ("federation-upstream-set", PolicyValue::Text(name)) if name == ALL_UPSTREAMS => Some(ALL_UPSTREAMS),
            // Which ones match is not known.
            ("federation-upstream-pattern", _) => Some(ALL_UPSTREAMS),
            _ => None,
        });
        let Some(name) = named else { continue };
        let what = found.entry(((policy.cluster, system.vhost(policy.vhost)), name)).or_default();
        let pattern = policy.pattern.known().map(String::as_str);
        let to = policy.apply_to.known().map(String::as_str);
        if matches!(to, None | Some("all" | "exchanges")) {
            what.exchanges.add(pattern);
        }
        if to != Some("exchanges") {
            what.queues.add(pattern);
        }
    }
    found
}

/// Every pair of declared virtual hosts of which one gets something from the other.
pub(super) fn federations(system: &System) -> Vec<Federation<'_>> {
    let federated = federated(system);
    let mut pairs: BTreeMap<(VhostName<'_>, VhostName<'_>), Federation<'_>> = BTreeMap::new();
    for upstream in system.parameters.values().filter(|claim| claim.component.value == UPSTREAM) {
        let home = (upstream.cluster, upstream.vhost.value.as_str());
        let Some(link) = upstream.link.as_deref() else { continue };
        let Some(other) = link.other.map(|cluster| (cluster, link.vhost.value.as_str())) else { continue };
        let pair = pairs.entry((home, other)).or_insert_with(|| {
            let what = federated.get(&(home, ALL_UPSTREAMS)).cloned().unwrap_or_default();
            Federation { home, other, upstream, what }
        });
        if let Some(own) = federated.get(&(home, upstream.name.value.as_str())) {
            pair.what.exchanges.extend(&own.exchanges);
            pair.what.queues.extend(&own.queues);
        }
    }
    pairs.into_values().collect()
}

/// Whether a policy uses an upstream.
pub(super) fn is_used(federated: &FxHashMap<(VhostName<'_>, &str), Federated>, upstream: &ParameterClaim) -> bool {
    let home = (upstream.cluster, upstream.vhost.value.as_str());
    federated.contains_key(&(home, upstream.name.value.as_str())) || federated.contains_key(&(home, ALL_UPSTREAMS))
}
