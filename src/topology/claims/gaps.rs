//! What a topology says of its containers, and `hacc prove` cannot follow.

use std::net::SocketAddr;

use rustc_hash::{FxHashMap, FxHashSet};

use crate::readers::claims::references;
use crate::source::Spanned;
use crate::system::{Component, ForwardClaim, Gap, Id, ListenClaim, Needed, Part, PortProtocol, System};
use crate::topology::{Listen, Port, Role, VariableValue};

use super::Builder;

/// Beginnings of the variables that RabbitMQ, Erlang, Consul and the dynamic linker read.
pub(super) const SETTINGS: [&str; 4] = ["RABBITMQ_", "ERL_", "CONSUL_", "LD_"];

/// Parts of the names of database options without an effect on a failover: sizes, logs and the dialect of SQL.
const TUNING: &str = "-size cache threads capacity max-connections max-allowed-packet open-files character-set collation sql-mode \
    isolation table-names per-table name-resolve wait-timeout interactive-timeout query general-log log-warnings performance-schema \
    time-zone sync-wait";

impl Builder<'_> {
    /// Adds the gaps of all containers.
    pub(super) fn gaps(&mut self) {
        let mut gaps = Vec::new();
        let system = &self.system;
        let nodes = std::cell::LazyCell::new(|| {
            let names = system.units.values().map(|unit| (unit.name.value.clone(), Some(unit.component)));
            let own = system.addresses.values().map(|claim| &claim.ip);
            let vips = system.vrrps.values().flat_map(|claim| &claim.vips);
            let addresses = own.chain(vips).filter_map(|ip| Some((ip.known()?.to_string(), None)));
            names.chain(addresses).collect::<FxHashMap<String, Option<Id<Component>>>>()
        });
        let clients = std::cell::LazyCell::new(|| clients(system));
        for declared in self.topology.components() {
            let Some(id) = self.components.get(&declared.name.value) else { continue };
            let (container, program, part) = (&declared.container, system.components[id].program, Part::Component(id));
            if !program.is_foreign() {
                let names = container.env.iter().map(|variable| &variable.name);
                let read = names.filter(|name| SETTINGS.iter().any(|prefix| name.value.starts_with(prefix)));
                gaps.extend(read.map(|name| Gap::keyword(part, name.span, &name.value)));
                let mounts = container.files.iter().filter_map(|files| files.at.as_ref());
                let inside =
                    mounts.filter(|at| at.value.contains(program.word()) && !at.value.starts_with("/usr/share/"));
                gaps.extend(
                    inside.map(|at| Gap::new(part, at.span, "hacc does not read these files, and the program may")),
                );
                gaps.extend(
                    container.recipe.iter().map(|of| Gap::new(part, of.span, "hacc does not read this Dockerfile")),
                );
                continue;
            }
            let is_other = |host: &str| nodes.get(host).is_some_and(|of| *of != Some(id));
            let has_failover =
                self.applications.get(declared.name.value.as_str()).is_some_and(|of| of.failover.is_some());
            for variable in container.env.iter().filter(|variable| variable.needed != Needed::Never) {
                let (VariableValue::Text(text), name) = (&variable.value, &variable.name.value) else { continue };
                if has_failover && let Some(option) = unknown_option(&text.value) {
                    gaps.push(Gap::keyword(part, text.span, option));
                } else if names_server(name, text, is_other) {
                    let cause = format!("`{name}` names a server: write to=\"component/port\", or needed=\"never\"");
                    gaps.push(Gap::new(part, variable.name.span, cause));
                }
            }
            let application = self.applications.get(declared.name.value.as_str());
            for text in application
                .iter()
                .flat_map(|of| of.start.iter().chain(&of.command))
                .filter(|text| names_server("", text, is_other))
            {
                gaps.push(Gap::new(part, text.span, "this command names a server: pass it with `env` and to="));
            }
            for after in &container.after {
                let leads = |from: &Id<Component>| {
                    clients.get(from).zip(self.components.get(&after.value)).is_some_and(|(all, to)| all.contains(&to))
                };
                // Directly, or through a proxy.
                if !leads(&id) && !clients.get(&id).into_iter().flatten().any(leads) {
                    let cause = format!(
                        "`{}` starts after `{}`, and no `env` with to= tells whether it needs it",
                        declared.name.value, after.value
                    );
                    gaps.push(Gap::new(part, after.span, cause));
                }
            }
        }
        drop((nodes, clients));
        self.system.gaps.append(&mut gaps);
    }
}

/// Pages of Patroni that a cluster with a primary and a replica answers with 200.
const PATRONI_PAGES: [&str; 5] = ["/leader", "/primary", "/read-only", "/read-write", "/replica"];

/// A check of a listen that replaces the `role` of its port: maybe no node passes it.
pub(super) fn of_check(
    system: &System,
    id: Id<ListenClaim>,
    listen: &Listen,
    port: Option<&Port>,
    forward: Id<ForwardClaim>,
) -> Option<Gap> {
    let (check, role) = (listen.check.as_ref().filter(|check| check.role.is_written())?, port?.role.as_ref()?);
    let server = &system.listens[system.forwards[forward].targets.first()?.listen];
    // Without a declared protocol, the names of the pages tell.
    let protocol = system.checked_port(server, role.port.as_ref()).and_then(|asked| system.declared_protocol(asked));
    let is_role_page =
        |path: &str| protocol.is_none_or(|of| of.value == PortProtocol::Patroni) && PATRONI_PAGES.contains(&path);
    let asks = |role: &Role| {
        let path = role
            .path
            .as_ref()
            .map(|path| if is_role_page(&path.value) { PATRONI_PAGES[0] } else { &path.value }.to_owned());
        (
            role.kind.map(|of| of.value),
            role.port.clone().map(|of| of.value),
            role.status.map_or(200, |of| of.value),
            path,
        )
    };
    let is_known = asks(&check.role) == asks(role) && role.steps.is_empty();
    (!is_known).then(|| {
        Gap::new(Part::Port(id), check.span.unwrap_or(listen.span), "hacc does not know which nodes pass this check")
    })
}

/// The name of the first option in a text that may change the declared failover.
fn unknown_option(text: &str) -> Option<&str> {
    let mut names =
        text.split_whitespace().filter(|word| word.starts_with("--")).filter_map(|word| word.split('=').next());
    names.find(|name| !TUNING.split(' ').any(|part| name.replace('_', "-").contains(part)))
}

/// Whether a text names another node, a remote address and port, or a database or broker anywhere.
pub(super) fn names_server(name: &str, text: &Spanned<String>, is_node: impl Fn(&str) -> bool) -> bool {
    let is_remote = |address: SocketAddr| !address.ip().is_unspecified() && !address.ip().is_loopback();
    text.value.parse().is_ok_and(is_remote)
        || references(name, &text.value, None, text.span)
            .any(|of| of.is_store || of.hosts.iter().any(|(host, _)| is_node(host)))
}

/// For each component, those that its forwards lead to.
fn clients(system: &System) -> FxHashMap<Id<Component>, FxHashSet<Id<Component>>> {
    let mut all: FxHashMap<_, FxHashSet<_>> = FxHashMap::default();
    for claim in system.forwards.values() {
        let to = claim.targets.first().map(|to| system.units[system.listens[to.listen].unit].component);
        all.entry(system.units[claim.unit].component).or_default().extend(to);
    }
    all
}
