//! Hosts whose programs run as packages: there, the distribution decides on the release.

use std::collections::BTreeMap;

use crate::syntax::{Node, Prop, Value};

/// The hosts of a topology, each with whether it has `runs="packages"`. Empty if none has it.
#[derive(Clone, Debug, Default)]
pub(crate) struct Hosts<'a>(BTreeMap<&'a str, bool>);

impl<'a> Hosts<'a> {
    /// Those that these nodes of the top level declare.
    pub(crate) fn of(nodes: &[Node<'a>]) -> Self {
        let hosts = nodes.iter().filter(|node| node.name() == "host");
        let host = |node: &Node<'a>| {
            let packages = node.prop("runs").and_then(|prop| prop.value().as_str()) == Some("packages");
            Some((node.arg(0).and_then(Value::as_str)?, packages))
        };
        let all: BTreeMap<&str, bool> = hosts.filter_map(host).collect();
        if all.values().any(|packages| *packages) { Self(all) } else { Self::default() }
    }

    /// The hosts with packages on which a component runs. `None`: there is none.
    pub(crate) fn packaged(&self, component: Node<'_>) -> Option<Vec<&'a str>> {
        let only = (self.0.len() == 1).then_some(*self.0.keys().next()?);
        // A host that is not declared is not the same as none.
        let on = |node: Node<'_>, usual: Option<&'a str>| match node.prop("on").map(Prop::value) {
            Some(host) => host.as_str().and_then(|host| self.0.get_key_value(host)).map(|(host, _)| *host),
            None => usual,
        };
        let usual = on(component, only);
        let mut members = component.children().filter(|node| node.name() == "node").peekable();
        let mut hosts: Vec<&str> = match members.peek() {
            None => usual.into_iter().collect(),
            Some(_) => members.filter_map(|member| on(member, usual)).collect(),
        };
        hosts.retain(|host| self.0.get(host) == Some(&true));
        (!hosts.is_empty()).then_some(hosts)
    }
}
