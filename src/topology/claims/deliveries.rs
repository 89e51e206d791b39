//! From RabbitMQ 4.0, a quorum queue drops a message after 20 deliveries. hacc lifts that limit with policies of its own.

use crate::releases::{Kinds, rabbitmq_has};
use crate::source::Spanned;
use crate::system::{Component, Fact, Id, PolicyClaim};
use crate::values::PolicyValue;

use super::Builder;

/// The name of the policy for all other queues, and the start of the names of the copies.
const NAME: &str = "hacc-no-delivery-limit";
const LIMIT: &str = "delivery-limit";

impl Builder<'_> {
    /// Adds these policies for a cluster, whose vhosts and policies are the last ones from these numbers.
    pub(super) fn keep_deliveries(&mut self, cluster: Id<Component>, [vhosts, policies]: [usize; 2]) {
        let Some(version) = self.system.components[cluster].release.version.known().copied() else { return };
        if self.topology.has_earlier_defaults || !rabbitmq_has("default-delivery-limit", version) {
            return;
        }
        // During an upgrade, a broker of 3.13 would take -1 as the number, and drop each message that returns.
        let none = if rabbitmq_has("never-beside-3", version) { -1 } else { i64::from(i32::MAX) };
        let of_quorum = |claim: &&PolicyClaim| claim.applies(Kinds::QUORUM);
        let mut written: Vec<&PolicyClaim> = self.system.policies.values().skip(policies).filter(of_quorum).collect();
        written.sort_by_key(|claim| claim.vhost);
        let (mut added, mut is_everywhere) = (Vec::new(), true);
        for (vhost, claim) in self.system.vhosts.iter().skip(vhosts) {
            let (at, first) = (claim.name.span, written.partition_point(|of| of.vhost < vhost));
            let own = &written[first..written.partition_point(|of| of.vhost <= vhost)];
            let priority = |claim: &PolicyClaim| claim.priority.known().copied().unwrap_or_default();
            let least = own.iter().map(|of| priority(of)).fold(0, i64::min);
            let has_choice = |claim: &PolicyClaim| claim.get(LIMIT).or(claim.get("dead-letter-exchange")).is_some();
            let limit = (Spanned::new(LIMIT.to_owned(), at), Spanned::new(PolicyValue::Integer(none), at));
            let for_all = PolicyClaim {
                cluster,
                vhost,
                policy: Spanned::new(NAME.to_owned(), at),
                pattern: Fact::chosen(".*".to_owned(), at),
                apply_to: Fact::chosen("quorum_queues".to_owned(), at),
                priority: Fact::chosen(least.saturating_sub(1), at),
                definition: vec![limit.clone()],
                span: at,
            };
            // Only one policy applies to a queue, and a classic queue skips one with this key. So each gets a copy for quorum
            // queues, one step above it.
            if own.iter().any(|claim| claim.policy.value == NAME) {
                is_everywhere = false;
                continue;
            } else if !own.iter().all(|claim| has_choice(claim)) {
                added.extend(own.iter().map(|claim| PolicyClaim {
                    policy: claim.policy.clone().map(|name| format!("{NAME}-{name}")),
                    apply_to: for_all.apply_to.clone(),
                    priority: Fact::chosen(priority(claim).saturating_add(1), at),
                    definition:
                        claim.definition.iter().chain((!has_choice(claim)).then_some(&limit)).cloned().collect(),
                    ..(*claim).clone()
                }));
            }
            added.push(for_all);
        }
        self.system.added_policies.extend(added);
        self.system.components[cluster].defaults.lifts_delivery_limit = is_everywhere;
    }
}
