//! Consul: servers that form one cluster.

mod acl;
mod conf;

pub(super) use acl::Holder;
pub(crate) use acl::consul_tokens;

use serde::Serialize;

use crate::commands::CONSUL_TOKEN_FILE;
use crate::derive::availability::majority;
use crate::system::{Component, Id, Unit};
use crate::values::MEMBER_FILES;

use super::compose::{Healthcheck, Variable};
use super::draft::Draft;
use super::{Emitter, Services};

/// The variables of the health script.
#[derive(Serialize)]
struct Health<'a> {
    /// Its own name in the list of servers.
    node_name: &'a str,
    /// The address of its API on 127.0.0.1.
    port: i64,
    /// More than half of the declared servers.
    majority: usize,
    has_acl: bool,
}

/// The variables of the start script.
#[derive(Serialize)]
struct Start {
    across_hosts: bool,
    has_acl: bool,
    has_tls: bool,
}

impl Emitter<'_> {
    pub(super) fn consul(&mut self, component: Id<Component>, drafts: &mut Vec<Draft>, services: &mut Services) {
        let Some(version) = self.version(component) else { return };
        let units = self.system.components[component].units.clone();
        let image = self.image(component);
        let addresses = self.common_addresses(&units);
        let wanted = self.wanted_tokens(component, version);
        let (has_acl, tls) = (wanted.is_some(), self.tables.system.member_tls.get(&component));
        for unit in units.iter().copied() {
            let claim = self.consul_of.get(&unit).map(|claim| &self.system.consuls[*claim]);
            let encrypt = claim.and_then(|claim| self.gossip_key(&claim.gossip));
            let is_private = encrypt.is_some() || has_acl;
            let Some(conf) = self.consul_conf(version, unit, &addresses, encrypt) else { continue };
            let health =
                Health { node_name: &conf.node_name, port: conf.ports.http, majority: majority(units.len()), has_acl };
            let from = self.from(unit);
            let folder = self.folder(unit);
            let path = |file: &str| [&folder, "/", file].concat();
            let json = Draft::new(path("consul.json"), "consul/consul.json", &conf, &from);
            let across_hosts = self.system.units[unit].on_host_network;
            if across_hosts {
                drafts.push(Draft::new(path("may-start"), "consul/may-start", &conf.without_secrets(), &from).script());
            }
            drafts.extend([
                json.secret_if(is_private),
                Draft::new(
                    path("start"),
                    "consul/start",
                    &Start { across_hosts, has_acl, has_tls: tls.is_some() },
                    &from,
                )
                .script(),
                Draft::new(path("health"), "consul/health", &health, &from).script(),
            ]);
            for (part, name) in MEMBER_FILES {
                drafts.extend(tls.and_then(|files| self.pem(path(name), "consul/tls.pem", files, &[part], &from)));
            }
            drafts.extend(wanted.iter().flat_map(|wanted| self.acl_files(unit, conf.ports.http, wanted)));
            self.consul_service(unit, image.clone(), services);
        }
    }

    fn consul_service(&self, unit: Id<Unit>, image: String, services: &mut Services) {
        let host = self.system.units[unit].host;
        let mut service = self.service(unit, image);
        service.entrypoint = Some(vec!["/etc/hacc/start"]);
        // KILL: the image's process 1 stays root, and forwards a stop signal to a Consul of another user.
        service.add_capabilities(&["CHOWN", "DAC_READ_SEARCH", "KILL", "SETGID", "SETUID"]);
        let volume = self.system.volume_key(&service.name, "data");
        service.volumes.push(format!("{volume}:/consul/data"));
        service.named_volumes.push((volume.clone(), format!("{}-{volume}", self.system.name.value)));
        service.tmpfs = vec!["/run/hacc:size=1m,mode=0755"];
        if self.acl(self.system.units[unit].component).is_some() {
            // For `docker exec … consul`; only root can read the file.
            let (name, value) = ("CONSUL_HTTP_TOKEN_FILE".to_owned(), CONSUL_TOKEN_FILE.to_owned());
            service.environment.push(Variable { name, value });
        }
        service.healthcheck = Some(Healthcheck {
            test: vec!["CMD".into(), "/etc/hacc/health".into()],
            interval: "10s".into(),
            // Without a leader, Consul holds the request for 7 s; the script stops it after 4 s.
            timeout: "6s".into(),
            retries: 3,
            start_period: "60s".into(),
        });
        services.push((host, service));
    }
}
