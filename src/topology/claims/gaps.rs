//! What a topology says of its containers, and `hacc prove` cannot follow.

use std::net::SocketAddr;

use rustc_hash::FxHashMap;

use crate::system::{Component, Gap, Id, Needed, Part};
use crate::topology::VariableValue;

use super::Builder;

/// Beginnings of the variables that RabbitMQ, Erlang, Consul and the dynamic linker read.
const SETTINGS: [&str; 4] = ["RABBITMQ_", "ERL_", "CONSUL_", "LD_"];

/// Beginnings of the URLs of databases and brokers.
const SCHEMES: [&str; 9] = ["amqp", "jdbc", "kafka", "mariadb", "mongodb", "mysql", "nats", "postgres", "redis"];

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
            let has_failover =
                self.applications.get(declared.name.value.as_str()).is_some_and(|of| of.failover.is_some());
            for variable in container.env.iter().filter(|variable| variable.needed != Needed::Never) {
                let (VariableValue::Text(text), name) = (&variable.value, &variable.name.value) else { continue };
                if has_failover && let Some(option) = unknown_option(&text.value) {
                    gaps.push(Gap::keyword(part, text.span, option));
                } else if names_server(name, &text.value, |host| nodes.get(host).is_some_and(|of| *of != Some(id))) {
                    let cause = format!("`{name}` names a server: write to=\"component/port\", or needed=\"never\"");
                    gaps.push(Gap::new(part, variable.name.span, cause));
                }
            }
            if !container.env.iter().any(|variable| matches!(variable.value, VariableValue::To(..))) {
                for after in &container.after {
                    let cause = format!(
                        "`{}` starts after `{}`, and no `env` with to= tells whether it needs it",
                        declared.name.value, after.value
                    );
                    gaps.push(Gap::new(part, after.span, cause));
                }
            }
        }
        drop(nodes);
        self.system.gaps.append(&mut gaps);
    }
}

/// The name of the first option in a text that may change the declared failover.
fn unknown_option(text: &str) -> Option<&str> {
    let mut names =
        text.split_whitespace().filter(|word| word.starts_with("--")).filter_map(|word| word.split('=').next());
    names.find(|name| !TUNING.split(' ').any(|part| name.replace('_', "-").contains(part)))
}

/// Whether a variable has the address of another node, or of a database or broker anywhere.
fn names_server(name: &str, value: &str, is_node: impl Fn(&str) -> bool) -> bool {
    let is_remote = |address: SocketAddr| !address.ip().is_unspecified() && !address.ip().is_loopback();
    let is_store = value.contains("://") && SCHEMES.iter().any(|scheme| value.starts_with(scheme));
    let is_address = value.contains([':', '.']) || ["HOST", "ADDR", "SERVER"].iter().any(|word| name.contains(word));
    is_store
        || value.parse().is_ok_and(is_remote)
        || is_address && value.split([':', '/', '@', ',', '=', ' ']).any(is_node)
}
