//! Checks of the ports of services that speak TLS, while the bytes of clients pass through.

use std::collections::BTreeMap;

use crate::derive::monitoring::Probe;
use crate::emit::draft::Draft;
use crate::emit::templates::Templates;
use crate::emit::{Emitter, native};
use crate::system::{Component, Fact, Id, ProxyClaim, TlsClaim, Unit};
use crate::values::{ANY_NAME, AUTHORITY_FILE, Part, Verify};

use super::cfg::Encryption;

/// Begins the names of the files.
const PREFIX: &str = "check-";

/// A service, and the name of its port that a check asks.
type Asked<'a> = (Id<Component>, &'a str);

impl<'a> Emitter<'a> {
    pub(super) fn asked_by_listen(&self, proxy: &ProxyClaim) -> Option<Asked<'a>> {
        self.tables.system.asked_by(proxy)
    }

    pub(in crate::emit) fn asked_by_probe(&self, probe: &Probe) -> Option<Asked<'a>> {
        let system = self.tables.system;
        let service = system.units[probe.servers.first()?.0].component;
        Some((service, system.operations.get(&service)?.metrics.as_ref()?.port.value.as_str()))
    }

    /// HAProxy's side of the connection, after the name of its files; `None`: plain text.
    fn as_client(&self, (service, port): Asked<'_>) -> Option<(String, TlsClaim)> {
        let operations = self.system.operations.get(&service)?;
        let mut tls = operations.handshake_at(port)?.clone();
        tls.names = Vec::from_iter(tls.checked_name());
        if !operations.demands_certificate(port) {
            (tls.files.certificate, tls.files.key) = (None, None);
        }
        // Otherwise the authority may be only that of the clients.
        let is_verified = tls.inter_node.known() == Some(&true)
            || match tls.files.issued_name() {
                Some(_) => tls.files.authority.as_ref().is_some_and(|file| file.value == AUTHORITY_FILE),
                None => tls.files.authority.is_some() && tls.names.iter().any(|name| name != ANY_NAME),
            };
        tls.files.authority.take_if(|_| !is_verified);
        tls.verify = Fact::chosen(if is_verified { Verify::Required } else { Verify::None }, tls.span);
        Some((format!("{}.{port}", self.system.components[service].name.value), tls))
    }

    pub(in crate::emit) fn check_encryption(&self, unit: Id<Unit>, asked: Option<Asked<'_>>) -> Option<Encryption> {
        let (name, tls) = self.as_client(asked?)?;
        Some(Encryption::of(&tls, self.home(unit), PREFIX, &name))
    }

    /// The certificates and authorities for all checks of a balancer.
    pub(super) fn check_files(&self, unit: Id<Unit>) -> Vec<Draft> {
        let listens = self.proxies_of(unit).into_iter().filter_map(|proxy| self.asked_by_listen(proxy));
        let probes = self.derived.monitored.iter().filter_map(|of| of.probes.get(&unit)).flatten();
        let asked = listens.chain(probes.filter_map(|probe| self.asked_by_probe(probe)));
        let mut drafts = Vec::new();
        for (name, tls) in asked.filter_map(|asked| self.as_client(asked)).collect::<BTreeMap<_, _>>() {
            for (what, parts) in [("tls", &[Part::Certificate, Part::Key][..]), ("authority", &[Part::Authority][..])] {
                let path = format!("{}/{PREFIX}{what}-{name}.pem", self.folder(unit));
                drafts.extend(self.pem(path, "haproxy/tls.pem", &tls.files, parts, &self.from(unit)));
            }
        }
        drafts
    }

    /// Reports a template of the user whose checks would stay in plain text, so that no server passes them.
    pub(in crate::emit) fn check_tls_templates(&mut self, templates: &Templates) {
        let tables = self.tables;
        for (name, text) in templates.replaced() {
            if name != "haproxy/haproxy.cfg" || text.contains("check-ssl") {
                continue;
            }
            let listens = tables.system.proxies.values().filter_map(|proxy| self.asked_by_listen(proxy));
            let probes = tables.derived.monitored.iter().flat_map(|of| of.probes.values().flatten());
            let first = listens
                .chain(probes.filter_map(|probe| self.asked_by_probe(probe)))
                .find_map(|asked| self.as_client(asked));
            self.problems.extend(first.map(|(_, tls)| native::dropped(tables.system, name, tls.span)));
        }
    }
}
