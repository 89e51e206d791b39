use crate::releases::consul_has;
use crate::system::{ConsulClaim, Fact};
use crate::topology::Ref;
use crate::values::SecretForm;

use super::defaults::DATACENTER;
use super::{Builder, written_or};

impl Builder<'_> {
    /// What every Consul server claims.
    pub(super) fn consuls(&mut self) {
        for consul in &self.topology.consuls {
            let Some(cluster) = self.components.get(&consul.name.value) else { continue };
            let all = &consul.settings;
            let mut units = self.system.components[cluster].units.iter();
            let is_on_lan = units.any(|unit| self.system.units[*unit].on_host_network);
            let by_default =
                !self.topology.has_earlier_defaults && is_on_lan || self.has_member_tls(cluster, [None; 2]);
            let generates = consul.generate_secrets.map_or(by_default, |written| written.value);
            let mut secret = |written: Option<&Ref>, is_wanted: bool, ending: &str, form| match written {
                Some(secret) => self.secret_fact(secret),
                None if is_wanted => {
                    self.implied_secret(format!("{}-{ending}", consul.name.value), form, consul.name.span)
                }
                None => Fact::absent(),
            };
            let has_acls = generates && consul_has("chosen-tokens", consul.version.value);
            let acl = secret(consul.acl.as_ref(), has_acls, "acl", SecretForm::Text);
            let has_no_key = consul.nodes.iter().all(|node| node.server.settings.encrypt.is_none());
            let key = secret(all.encrypt.as_ref(), generates && has_no_key, "gossip", SecretForm::Base64);
            self.system.consul_stages.extend(consul.stage.map(|stage| (cluster, stage)));
            if consul.stage.is_some_and(|stage| stage.value.tls)
                || self.has_member_tls(cluster, [consul.inter_node_tls, None])
            {
                let written = consul
                    .nodes
                    .iter()
                    .map(|node| node.server.settings.datacenter.as_ref().or(all.datacenter.as_ref()));
                // The name that `verify_server_hostname` expects.
                let names = written.map(|of| format!("server.{}.consul", of.map_or(&*DATACENTER, |of| &of.value)));
                self.issue_to_members(cluster, names.collect());
            }
            let count = i64::try_from(consul.nodes.len()).unwrap_or(i64::MAX);
            for node in &consul.nodes {
                let Some(unit) = self.nodes.get(&node.name.value) else { continue };
                let at = node.name.span;
                let own = &node.server.settings;
                let gossip = own.encrypt.as_ref().map_or_else(|| key.clone(), |secret| self.secret_fact(secret));
                let datacenter = own.datacenter.as_ref().or(all.datacenter.as_ref());
                self.system.consuls.push(ConsulClaim {
                    is_closed: true,
                    unit,
                    cluster,
                    node: Fact::chosen(node.name.value.clone(), at),
                    datacenter: written_or(datacenter, DATACENTER.clone(), at),
                    bootstrap_expect: written_or(node.server.bootstrap_expect.as_ref(), count, at),
                    gossip,
                    acl: acl.clone(),
                });
            }
        }
    }
}
