//! The hooks, logins, TLS and witnesses of a service.

use super::node::Node;
use super::{Writer, tls};
use crate::system::ApplicationClaim;

impl Writer<'_> {
    /// `variables` are the `env` nodes of `configure`.
    pub(super) fn database(&mut self, claim: &ApplicationClaim, variables: Vec<Node>, node: &mut Node) {
        let (system, own) = (self.system, &claim.own);
        node.maybe("witness-of", own.witness_of.map(|of| self.names.component(of.value)));
        for (word, command) in own.hooks.commands().filter(|(word, _)| *word != "configure") {
            node.add(Node::named(word, &command.value));
        }
        if let Some(configure) = &own.hooks.configure {
            let mut block = Node::named("configure", &configure.command.value);
            for variable in variables {
                block.add(variable);
            }
            for data in &configure.data {
                let mut child = Node::named("data", &data.name.value);
                child.set("drop", data.drop.value.as_str());
                block.add(child);
            }
            node.add(block);
        }
        for (name, value) in &own.settings {
            let mut child = Node::named("setting", &name.value);
            child.arg(value.value.as_str());
            node.add(child);
        }
        for rule in &own.on_change {
            let mut child = Node::named("on-change", &rule.condition.value);
            child.set("effect", rule.effect.word());
            child.set("says", rule.says.as_str());
            node.add(child);
        }
        for name in &own.exclusive {
            node.add(Node::named("exclusive", &name.value));
        }
        let Some(operations) = system.operations.get(&claim.application) else { return };
        for login in &operations.logins {
            let mut child = Node::named("login", &login.user.value);
            child.maybe("secret", self.secret(&login.password, &login.user.value));
            child.maybe("database", login.database.as_ref().map(|name| name.value.as_str()));
            child.maybe("access", login.access.map(|access| access.value.word()));
            child.maybe("administrator", login.administrator.map(|_| true));
            child.maybe("overlaps", login.overlaps.then_some(true));
            child.maybe("second", login.second.map(crate::system::Second::word));
            node.add(child);
        }
        if let Some(claim) = &operations.tls {
            let mut child = tls::node("tls", claim);
            child.maybe("addresses", operations.compares_addresses.map(|_| true));
            node.add(child);
        }
    }
}
