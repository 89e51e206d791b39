//! A template of the user must not silently drop a protection.

use crate::system::Program;
use crate::values::ANY_NAME;

use super::templates::Templates;
use super::{Emitter, native};

/// The variable of `consul.json` for the stages of a gossip key.
const GOSSIP: &str = "gossip_stage_sends";

impl Emitter<'_> {
    /// Reports each template that lacks the variable of a protection which the topology has.
    pub(super) fn check_protection_templates(&mut self, templates: &Templates) {
        let system = self.tables.system;
        let members = |program| {
            let mut clusters = system.member_tls.keys().map(|id| &system.components[*id]);
            clusters.find(|of| of.program == program).map(|of| of.name.span)
        };
        let mut sent = system.proxies.values().filter_map(|proxy| proxy.send_tls.as_ref());
        let named = sent.find(|tls| tls.names.iter().any(|name| name != ANY_NAME)).map(|tls| tls.span);
        let gossip = system.consul_stages.values().find(|stage| stage.value.gossip).map(|stage| stage.span);
        for (name, text) in templates.replaced() {
            let (variable, place) = match name {
                "consul/consul.json" if gossip.is_some() && !text.contains(GOSSIP) => (GOSSIP, gossip),
                "consul/consul.json" => ("tls.verify_incoming", members(Program::Consul)),
                "consul/start" => ("has_tls", members(Program::Consul)),
                "rabbitmq/start" => ("inter_node_tls", members(Program::Rabbitmq)),
                "rabbitmq/inter-node.config" => ("{{ files }}", members(Program::Rabbitmq)),
                "haproxy/haproxy.cfg" => ("send_tls.server_name", named),
                "application/start" => ("secrets", system.applications.values().find_map(|of| of.own.hides_secrets)),
                _ => continue,
            };
            self.problems
                .extend(place.filter(|_| !text.contains(variable)).map(|at| native::dropped(system, name, at)));
        }
    }
}
