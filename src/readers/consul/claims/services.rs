//! The services that the files of agents register: their checks, and their names in DNS.

use std::collections::BTreeSet;

use super::Node;
use super::clusters::host_and_port;
use crate::readers::claims::Builder;
use crate::readers::json::Value;
use crate::source::{Span, Spanned};
use crate::suggest::is_one_step;
use crate::system::{Consequence, Endpoint, NameKind, ScopeClaim};

static CRITICAL: Consequence = Consequence {
    is_fatal: false,
    effect: "the check always fails: Consul leaves the service out of its DNS answers",
    help: "write the address and the port on which the service listens",
};
static SERVICE: NameKind = NameKind {
    noun: "service",
    scope: "the files of Consul",
    consequence: Consequence {
        is_fatal: false,
        effect: "Consul has no address for this name, unless a program registers it",
        help: "write the same name here and in the definition of the service",
    },
};

/// Unused services with which a name is compared.
const MAX_UNUSED: usize = 20;

impl Builder<'_> {
    pub(super) fn consul_services(&mut self, nodes: &[Node<'_>]) {
        let mut registered = BTreeSet::new();
        for node in nodes {
            for root in node.agent.files.iter().map(|tree| tree.root()) {
                let services = || root.each("service").chain(root.each("services"));
                registered.extend(services().filter_map(|one| Some(one.get("name")?.as_str()?.to_lowercase())));
                let checks = services().chain([root]).flat_map(|one| one.each("check").chain(one.each("checks")));
                self.endpoints.extend(checks.filter_map(|check| endpoint(node, check)));
            }
        }
        self.service_names(&registered);
    }

    /// Programs can register more services, so a name counts only if it resembles one that nothing asks for.
    fn service_names(&mut self, registered: &BTreeSet<String>) {
        let hosts =
            self.system.lookups.values().map(|claim| &claim.name).chain(self.endpoints.iter().map(|to| &to.host));
        let names = hosts.filter_map(|host| {
            let name = host.value.strip_suffix(".service.consul")?.rsplit('.').next()?;
            Some(Spanned::new(name.to_lowercase(), host.span))
        });
        let (known, mut used): (Vec<_>, Vec<_>) =
            names.partition(|name| name.value == "consul" || registered.contains(&name.value));
        let known: BTreeSet<String> = known.into_iter().map(|name| name.value).collect();
        let unused = registered.difference(&known).take(MAX_UNUSED);
        let defined: Vec<_> = unused.map(|name| Spanned::new(name.clone(), Span::NONE)).collect();
        used.retain(|name| defined.iter().any(|other| resembles(&name.value, &other.value)));
        if !used.is_empty() {
            self.system.scopes.push(ScopeClaim { kind: &SERVICE, defined, used });
        }
    }
}

/// `web1` and `web2` differ on purpose.
fn resembles(asked: &str, registered: &str) -> bool {
    let [asked, registered] = [asked, registered].map(|name| name.trim_end_matches(|c: char| c.is_ascii_digit()));
    asked != registered && (is_one_step(asked, registered) || registered.split(['-', '_']).any(|part| part == asked))
}

/// Where an HTTP or TCP check connects to.
fn endpoint(node: &Node<'_>, check: Value<'_>) -> Option<Endpoint> {
    let target = check.get("http").or_else(|| check.get("tcp"))?;
    let text = target.as_str()?;
    let address = text.split_once("://").map_or(text, |(_, rest)| rest).split(['/', '?']).next()?;
    let (host, port) = host_and_port(address);
    let is_literal = host.chars().all(|c| matches!(c, 'a'..='z' | '0'..='9' | '.' | '-' | '_'));
    (is_literal && !host.is_empty()).then(|| Endpoint {
        from: node.unit,
        host: Spanned::new(host.to_owned(), target.span()),
        port: port.map(|port| Spanned::new(port, target.span())),
        consequence: &CRITICAL,
    })
}
