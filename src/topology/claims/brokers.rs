use std::collections::BTreeSet;

use crate::system::{BrokerClaim, CookieClaim, Fact, Known, PluginClaim, TlsClaim};
use crate::topology::{Node, Tls};
use crate::values::QueueKind;

use super::defaults::{NODE_KIND, VERIFY_CLIENTS, choose_size_hint};
use super::proxies::tls_claim;
use super::{Builder, written_or};

impl Builder<'_> {
    /// Cookies, memberships, plugins, and what the brokers hold.
    pub(super) fn brokers(&mut self) {
        for rabbitmq in &self.topology.rabbitmqs {
            let Some(cluster) = self.components.get(&rabbitmq.name.value) else { continue };
            let cookie = self.secret_fact(&rabbitmq.cookie);
            for node in &rabbitmq.nodes {
                let Some(unit) = self.nodes.get(&node.name.value) else { continue };
                let cookie = match &node.cookie {
                    Some(own) => self.secret_fact(own),
                    None => cookie.clone(),
                };
                self.system.cookies.push(CookieClaim { unit, cookie });
                let name = format!("rabbit@{}", node.name.value);
                let kind = written_or(node.kind.as_ref(), *NODE_KIND, node.name.span);
                self.system.brokers.push(BrokerClaim {
                    unit,
                    node: Fact::chosen(name, node.name.span),
                    cluster,
                    kind,
                    tls: rabbitmq.tls.as_ref().map(|all| Box::new(tls_of(all, node))),
                    release: self.system.components[cluster].release.version.clone(),
                    known: Known::ALL,
                });
            }
            for plugin in &rabbitmq.plugins {
                self.system.plugins.push(PluginClaim { cluster, name: plugin.clone(), unit: None });
            }
            let before = self.system.queues.len();
            let first = [self.system.vhosts.len(), self.system.policies.len()];
            self.definitions(rabbitmq, cluster);
            self.keep_deliveries(cluster, first);
            let (tls, inter_node) = (rabbitmq.tls.as_ref(), rabbitmq.tls.as_ref().and_then(|tls| tls.inter_node));
            let demanded = inter_node.or(rabbitmq.inter_node_tls).filter(|written| written.value);
            self.system.member_tls_written.extend(demanded.map(|written| (cluster, written.span)));
            let has_own = inter_node.is_some() && tls.is_some_and(|tls| tls.files.issued_name().is_none());
            if !has_own && self.has_member_tls(cluster, [inter_node, rabbitmq.inter_node_tls]) {
                self.issue_to_members(cluster, BTreeSet::new());
            }
            let has_streams =
                self.system.queues.values().skip(before).any(|of| of.kind.known() == Some(&QueueKind::Stream));
            choose_size_hint(&mut self.system.components[cluster], has_streams);
        }
    }
}

/// How a broker uses TLS: with its own files, if it has any.
fn tls_of(all: &Tls, node: &Node) -> TlsClaim {
    let claim = tls_claim(all, *VERIFY_CLIENTS);
    let inter_node = written_or(all.inter_node.as_ref(), false, all.word);
    let operator = written_or(all.operator.as_ref(), true, all.word);
    TlsClaim { files: all.files_of(node), inter_node, operator, ..claim }
}
