use std::net::IpAddr;

use rustc_hash::FxHashSet;
use serde::Serialize;

use crate::derive::availability::meeting;
use crate::diagnostic::Diagnostic;
use crate::emit::Emitter;
use crate::emit::grammar::Grammar;
use crate::releases::consul_has;
use crate::secrets::{GOSSIP_KEY_BYTES, gossip_key_bytes};
use crate::source::Spanned;
use crate::system::{Fact, Id, Unit};
use crate::values::{LOOPBACK, MEMBER_FILES, Version};

/// The variables of consul.json.
#[derive(Clone, Serialize)]
pub(super) struct Conf {
    pub(super) node_name: String,
    datacenter: String,
    bootstrap_expect: i64,
    data_dir: &'static str,
    /// Its address for the others.
    bind: String,
    /// The addresses of its API and DNS, separated by blanks.
    client: String,
    pub(super) ports: Ports,
    /// Whether the release supports `ports.grpc_tls`, and would open it by default.
    grpc_tls: bool,
    /// Whether the release refuses to start after 7 days without `server_rejoin_age_max`.
    rejoin_age: bool,
    /// The others.
    retry_join: Vec<String>,
    encrypt: Option<String>,
    /// In a stage on the way to the gossip key: whether it sends with the key already.
    gossip_stage_sends: Option<bool>,
    tls: Option<Tls>,
    /// Whether Prometheus reads its metrics.
    metrics: bool,
    acl: Option<super::acl::Settings>,
    /// The path of acl.json where the server runs, if there are ACLs.
    acl_file: Option<&'static str>,
}

/// TLS between the servers.
#[derive(Clone, Serialize)]
struct Tls {
    /// Whether the release has the block `tls`.
    has_block: bool,
    verify_incoming: bool,
    verify_outgoing: bool,
    ca_file: String,
    cert_file: String,
    key_file: String,
}

/// Consul's own names for its ports.
#[derive(Clone, Serialize)]
pub(super) struct Ports {
    pub(super) http: i64,
    dns: i64,
    server: i64,
    serf_lan: i64,
    serf_wan: i64,
}

impl Conf {
    /// For a file that is not private.
    pub(super) fn without_secrets(&self) -> Self {
        Self { encrypt: None, acl: None, ..self.clone() }
    }
}

impl Emitter<'_> {
    pub(super) fn consul_conf(
        &self,
        version: Version,
        unit: Id<Unit>,
        servers: &[(Id<Unit>, IpAddr)],
        encrypt: Option<String>,
    ) -> Option<Conf> {
        let claim = &self.system.consuls[*self.consul_of.get(&unit)?];
        let (_, bind) = servers.iter().find(|(server, _)| *server == unit)?;
        let listens = self.system.units[unit].listens.iter().map(|listen| &self.system.listens[*listen]);
        let port = |name: &str| listens.clone().find(|listen| listen.name == name)?.port.known().copied();
        let addresses = self.system.units[unit].addresses.iter();
        let addresses = addresses.filter_map(|claim| self.system.addresses[*claim].ip.known().copied());
        let mut seen = FxHashSet::default();
        let client = std::iter::once(LOOPBACK).chain(addresses).filter(|ip| seen.insert(*ip));
        let acl_file = if self.system.is_packaged(unit) { "/etc/consul.d/hacc.acl" } else { "/etc/hacc/acl.json" };
        let stage = self.system.consul_stages.get(&claim.cluster).map(|stage| stage.value);
        Some(Conf {
            node_name: claim.node.known()?.clone(),
            datacenter: claim.datacenter.known()?.clone(),
            bootstrap_expect: *claim.bootstrap_expect.known()?,
            data_dir: if self.system.is_packaged(unit) { "/var/lib/consul" } else { "/consul/data" },
            bind: bind.to_string(),
            client: match self.binds_of(unit, "http") {
                [any] if any.is_unspecified() => any.to_string(),
                _ => client.map(|ip| ip.to_string()).collect::<Vec<_>>().join(" "),
            },
            ports: Ports {
                http: port("http")?,
                dns: port("dns")?,
                server: port("server")?,
                serf_lan: port("serf")?,
                serf_wan: port("serf-wan")?,
            },
            grpc_tls: consul_has("grpc-tls", version),
            rejoin_age: consul_has("server-rejoin-age-max", version),
            retry_join: self
                .listed(servers)
                .iter()
                .filter(|(server, _)| *server != unit)
                .map(|(_, ip)| ip.to_string())
                .collect(),
            encrypt,
            gossip_stage_sends: stage.filter(|stage| stage.gossip).map(|stage| stage.sends),
            tls: self.system.member_tls.contains_key(&claim.cluster).then(|| {
                let place = if self.system.is_packaged(unit) { "/etc/consul.d/hacc-" } else { "/run/hacc/" };
                let [ca_file, cert_file, key_file] = MEMBER_FILES.map(|(_, name)| format!("{place}{name}"));
                let stage = stage.filter(|stage| stage.tls);
                let (verify_incoming, verify_outgoing) = (stage.is_none(), stage.is_none_or(|stage| stage.sends));
                let has_block = consul_has("tls-block", version);
                Tls { has_block, verify_incoming, verify_outgoing, ca_file, cert_file, key_file }
            }),
            acl: self.acl_settings(version, unit),
            acl_file: claim.acl.secret().map(|_| acl_file),
            metrics: self.derived.monitored.as_ref().is_some_and(|monitored| monitored.is_scraped(claim.cluster)),
        })
    }

    /// The address of each server on the first network that all of them share; if there is none, its first address.
    pub(in crate::emit) fn common_addresses(&self, servers: &[Id<Unit>]) -> Vec<(Id<Unit>, IpAddr)> {
        let claims = |unit: Id<Unit>| {
            let claims = self.system.units[unit].addresses.iter().map(|claim| &self.system.addresses[*claim]);
            claims.filter_map(|claim| Some((claim.segment, *claim.ip.known()?)))
        };
        let common = meeting(self.system, servers);
        let address = |unit: Id<Unit>| {
            let there = claims(unit).find(|(segment, _)| Some(*segment) == common);
            there.or_else(|| claims(unit).next()).map(|(_, ip)| (unit, ip))
        };
        servers.iter().filter_map(|unit| address(*unit)).collect()
    }

    /// The value of a gossip key. A value from outside is checked here for the first time; the rule `gossip-key-form`
    /// checks the others.
    pub(super) fn gossip_key(&mut self, fact: &Fact<String>) -> Option<String> {
        let declared = &self.system.secrets[fact.secret()?];
        let reference = Spanned::new(declared.name.value.clone(), fact.span());
        let key = self.secret(Grammar::Json, &reference, "a gossip key");
        let known = self.secrets.get(&reference.value).is_some_and(|value| value.known);
        if !known || !declared.source.is_opaque() {
            return Some(key);
        }
        let is = match gossip_key_bytes(&key) {
            Some(bytes) if GOSSIP_KEY_BYTES.contains(&bytes) => return Some(key),
            Some(bytes) => format!("it is the base64 of {bytes} bytes"),
            None => "it is not base64".to_owned(),
        };
        self.problems.push(
            Diagnostic::new("cannot-be-written", format!("secret `{}` is not a gossip key", reference.value))
                .label(reference.span, is)
                .label(declared.span, "declared here")
                .note("Consul servers start only with 16, 24 or 32 bytes in base64")
                .help("write generate=32 as=\"base64\", or use the output of `consul keygen` as value"),
        );
        Some(key)
    }
}
