use super::node::{Node, number};
use super::{Writer, said, usual};
use crate::system::{Component, ConsulClaim, Form, Id};

impl Writer<'_> {
    pub(super) fn consul(&mut self, id: Id<Component>) -> Node {
        let system = self.system;
        let (mut node, shared) = self.head(id);
        let units = &system.components[id].units;

        let claims: Vec<Option<&ConsulClaim>> = units.iter().map(|unit| self.consuls.get(unit).copied()).collect();
        let keys: Vec<Option<String>> =
            claims.iter().map(|claim| claim.and_then(|claim| self.secret(&claim.gossip, "gossip"))).collect();
        // What one server does not have cannot be taken from it again.
        let key = usual(keys.iter().cloned()).flatten().filter(|_| keys.iter().all(Option::is_some));
        node.maybe("encrypt", key.clone());
        node.maybe("acl", claims.iter().flatten().find_map(|claim| self.secret(&claim.acl, "acl")));
        let is_spread = units
            .iter()
            .any(|id| system.units[*id].on_host_network || system.units[*id].host != system.units[units[0]].host);
        let is_open =
            claims.iter().flatten().any(|claim| claim.acl.secret().is_none() || claim.gossip.secret().is_none());
        node.maybe("generate-secrets", (is_spread && is_open).then_some(false));
        node.maybe("stage", system.consul_stages.get(&id).map(|stage| stage.value.word()));
        let datacenters: Vec<_> = claims.iter().map(|claim| claim.and_then(|claim| said(&claim.datacenter))).collect();
        let datacenter =
            usual(datacenters.iter().copied()).flatten().filter(|_| datacenters.iter().all(Option::is_some));
        node.maybe("datacenter", datacenter.map(String::as_str));
        // It is enough that one server has the number; hacc would give the others its own.
        let expected = usual(claims.iter().flatten().filter_map(|claim| said(&claim.bootstrap_expect)));
        let expected = expected.filter(|_| system.form == Form::Files);
        for ((unit, claim), own) in units.iter().zip(claims).zip(keys) {
            let mut member = self.member("node", *unit, &shared);
            member.maybe("encrypt", own.filter(|own| Some(own) != key.as_ref()));
            if let Some(claim) = claim {
                let own = said(&claim.datacenter).filter(|own| Some(*own) != datacenter);
                member.maybe("datacenter", own.map(String::as_str));
                member.maybe("bootstrap-expect", said(&claim.bootstrap_expect).or(expected).map(number));
            }
            node.add(member);
        }
        node
    }
}
