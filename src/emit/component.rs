//! Hands a component to the folder of its program, and makes its files with passwords private.

use crate::redact;
use crate::system::{Component, Id, Program};

use super::draft::Draft;
use super::{Emitter, Services};

impl Emitter<'_> {
    /// The files and services of one component.
    pub(super) fn component(
        &mut self,
        id: Id<Component>,
        program: Program,
        drafts: &mut Vec<Draft>,
        services: &mut Services,
    ) {
        let (first, first_draft) = (services.len(), drafts.len());
        match program {
            Program::Rabbitmq => self.rabbitmq(id, drafts, services),
            Program::Haproxy => self.haproxy(id, drafts, services),
            Program::Nginx => self.nginx(id, drafts, services),
            Program::Consul => self.consul(id, drafts, services),
            _ => self.application(id, drafts, services),
        }
        self.own(id, drafts, &mut services[first..]);
        self.protect_settings(id, &mut drafts[first_draft..]);
        self.protect_checks(id, &mut drafts[first_draft..]);
        self.place(drafts);
    }

    /// Makes a rabbitmq.conf with a password private. One that is written in the topology needs no keyed fingerprint.
    fn protect_settings(&self, id: Id<Component>, drafts: &mut [Draft]) {
        for setting in self.confs.get(&id).into_iter().flat_map(crate::derive::BrokerConf::set) {
            if setting.secret.is_some() || redact::hides_value(&setting.key.value, &setting.value.value.line()) {
                for draft in drafts.iter_mut().filter(|draft| draft.template == "rabbitmq/rabbitmq.conf") {
                    draft.mode = 0o600;
                    draft.secret |= setting.secret.is_some();
                }
            }
        }
    }

    /// Makes the files of a packaged balancer private if a check has a password: in `/etc`, no closed folder is around them.
    fn protect_checks(&self, id: Id<Component>, drafts: &mut [Draft]) {
        let system = self.system;
        let (mut sends, mut runs) = (false, false);
        for unit in system.components[id].units.iter().copied().filter(|unit| system.is_packaged(*unit)) {
            let probes = self.derived.monitored.as_ref().is_some_and(|of| of.probes.contains_key(&unit));
            let checks = self.proxies_of(unit).into_iter().flat_map(redact::check_requests);
            let mut requests = checks.chain(redact::metrics_requests(system).filter(|_| probes));
            sends |=
                requests.any(|(_, text)| redact::is_withheld(text) || !redact::passwords_in_request(text).is_empty());
            let vrrps = self.vrrps_of.get(&unit).into_iter().flatten();
            let mut scripts = vrrps.flat_map(|vrrp| redact::vrrp_scripts(&system.vrrps[*vrrp]));
            runs |= scripts.any(|script| redact::has_or_had_password(script));
        }
        for draft in drafts {
            if (sends && draft.template == "haproxy/haproxy.cfg")
                || (runs && draft.template == "haproxy/keepalived.conf")
            {
                draft.mode = 0o600;
            }
        }
    }
}
