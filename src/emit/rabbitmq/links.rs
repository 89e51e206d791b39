//! Shovels and upstreams in definitions.json: their keys, and the addresses of the other cluster with the login.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::net::IpAddr;

use rustc_hash::{FxHashMap, FxHashSet};

use crate::releases::rabbitmq_has;
use crate::system::{ForwardClaim, Id, LinkClaim, ParameterClaim, SHOVEL};
use crate::values::{ANY_NAME, IN_CONTAINER, encoded};

use super::super::Emitter;
use super::super::grammar::Grammar;
use super::OwnFile;
use super::definitions::{Json, ParameterEntry, json};

/// Milliseconds that an attempt to connect may take. RabbitMQ's default of 60 s delays the next address when a host is
/// dead.
const CONNECT: u32 = 10_000;

/// The addresses and ports of other places.
pub(super) type Known = FxHashMap<Id<ForwardClaim>, Vec<(IpAddr, i64)>>;

impl Emitter<'_> {
    /// A shovel or an upstream that hacc configures. `known` has the addresses of other places, each by the first
    /// connection there.
    pub(super) fn parameter(&mut self, claim: &ParameterClaim, known: &mut Known) -> Option<ParameterEntry> {
        let link = claim.link.as_deref()?;
        let servers = known.entry(*link.forwards.first()?).or_insert_with(|| {
            // Every broker of the cluster may run the link, and try each address that one of them can reach.
            let all = link.forwards.iter().flat_map(|forward| self.servers_of(*forward));
            let mut seen = FxHashSet::default();
            all.map(|server| (server.ip, server.port)).filter(|server| seen.insert(*server)).collect()
        });
        let password = self.secret_of(Grammar::Json, &link.password, "a password");
        // A placeholder for a password is shown as it is.
        let secret = link.password.secret().map(|id| &self.system.secrets[id].name.value);
        let is_known = secret.and_then(|name| self.secrets.get(name)).is_none_or(|value| value.known);
        let login = format!("{}:{}", encoded(&link.user.value), if is_known { encoded(&password) } else { password });
        let (scheme, options) = if link.tls { ("amqps", self.verified(claim, link)) } else { ("amqp", String::new()) };
        let vhost = encoded(&link.vhost.value);
        let uri = |(ip, port): (IpAddr, i64)| {
            let host = if ip.is_ipv6() { format!("[{ip}]") } else { ip.to_string() };
            format!("{scheme}://{login}@{host}:{port}/{vhost}?connection_timeout={CONNECT}{options}")
        };
        let far = Json::List(servers.iter().copied().map(uri).collect());
        let mut value: BTreeMap<String, Json> =
            claim.definition.iter().map(|(key, value)| (key.value.clone(), json(&value.value))).collect();
        if claim.component.value == SHOVEL {
            // Without a host, the broker connects to itself, and needs no password.
            let home = link.home.as_deref().map_or_default(encoded);
            let home = Json::Text(format!("amqp://{home}@/{}", encoded(&claim.vhost.value)));
            let (from, to) = if link.inward { (far, home) } else { (home, far) };
            value.insert("src-uri".to_owned(), from);
            value.insert("dest-uri".to_owned(), to);
            value.extend(
                [("src", link.inward), ("dest", !link.inward)]
                    .into_iter()
                    .filter_map(|end| self.declared_end(claim, link, end)),
            );
        } else {
            value.insert("uri".to_owned(), far);
        }
        Some(ParameterEntry {
            vhost: claim.vhost.value.clone(),
            component: claim.component.value.clone(),
            name: claim.name.value.clone(),
            value,
        })
    }

    /// The key that keeps a shovel from creating a declared queue with another type: RabbitMQ imports shovels before
    /// queues, and never changes a queue.
    fn declared_end(
        &self,
        claim: &ParameterClaim,
        link: &LinkClaim,
        (end, is_far): (&str, bool),
    ) -> Option<(String, Json)> {
        let (cluster, vhost) = if is_far { (link.other?, &link.vhost) } else { (claim.cluster, &claim.vhost) };
        let name = claim.get(&format!("{end}-queue"))?.value.line();
        let queue = self.tables.queues.get(&(cluster, vhost.value.as_str(), name.as_str()))?;
        let version = *self.system.components[claim.cluster].release.version.known()?;
        if rabbitmq_has("shovel-predeclared", version) {
            return Some((format!("{end}-predeclared"), Json::Bool(true)));
        }
        // Only the type: these releases do not boot with an argument here that they cannot validate.
        let kind = queue.kind.known().filter(|_| rabbitmq_has("shovel-queue-arguments", version))?;
        Some((format!("{end}-queue-args"), Json::Object([("x-queue-type", kind.word())].into())))
    }

    /// The options with which a broker verifies the other side, and shows its own certificate if it has one. Without a
    /// name, Erlang compares the address.
    fn verified(&self, claim: &ParameterClaim, link: &LinkClaim) -> String {
        let units = self.system.components[claim.cluster].units.iter();
        let tls = units.filter_map(|unit| self.broker_of.get(unit)?.tls.as_deref());
        let files: Vec<_> = tls.map(|tls| &tls.files).collect();
        let name = link.server_name.as_deref().map(|name| if name == ANY_NAME { "disable" } else { name });
        let mut options = "&verify=verify_peer".to_owned();
        options.extend(name.map(|name| format!("&server_name_indication={}", encoded(name))));
        for (part, key, path) in IN_CONTAINER {
            let has = files.iter().any(|files| files.file(part).is_some());
            if let Some(file) = OwnFile::of(&format!("ssl_options.{key}"), path).filter(|_| has) {
                // Writing into a String cannot fail.
                let _ = write!(options, "&{key}={}", file.target);
            }
        }
        options
    }
}
