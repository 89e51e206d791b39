//! How HAProxy checks its servers.

use super::node::{Node, duration, number};
use super::{Writer, said};
use crate::system::{Form, ProbeClaim};
use crate::values::CheckKind;

impl Writer<'_> {
    pub(super) fn check(&mut self, check: &ProbeClaim, to_brokers: bool) -> Node {
        let mut node = Node::new("check");
        let files = self.system.form == Form::Files;
        // Without its login, the request of a check would fail.
        let is_whole = !files || (check.kind.known().is_some() && check.user.stated().is_none());
        let kind = match check.kind.known().filter(|_| is_whole) {
            _ if !files => said(&check.kind),
            Some(CheckKind::Http) => Some(&CheckKind::Http),
            // hacc checks more of a broker than whether its port is open.
            _ if to_brokers && check.asks.steps.is_empty() => None,
            _ => Some(&CheckKind::Tcp),
        };
        let kind = kind.map(|kind| match kind {
            CheckKind::Member => "member",
            CheckKind::Tcp => "tcp",
            CheckKind::Http => "http",
        });
        node.maybe("kind", kind);
        for (word, fact) in
            [("every", &check.every), ("fast", &check.fast), ("down", &check.down), ("timeout", &check.timeout)]
        {
            node.maybe(word, said(fact).map(duration));
        }
        node.maybe("rise", said(&check.rise).map(number));
        node.maybe("fall", said(&check.fall).map(number));
        let sends = !files || kind == Some("http");
        for (word, fact) in [("path", &check.path), ("host", &check.host), ("user", &check.user)] {
            node.maybe(word, said(fact).filter(|_| sends).map(String::as_str));
        }
        let password = self.secret(&check.password, "check");
        node.maybe("password", password);
        if is_whole && (!files || kind.is_some()) {
            self.asks(&check.asks, &mut node);
        }
        node
    }
}

/// A check of the port alone. With HTTP, hacc would ask for `/`, which servers may refuse.
pub(super) fn tcp_check() -> Node {
    let mut node = Node::new("check");
    node.set("kind", "tcp");
    node
}
