//! What the services of all programs have in common: container, networks and published ports.

use std::net::IpAddr;

use crate::system::{Id, OPEN_FILES, Transport, Unit};
use crate::values::{Restart, socket};

use super::compose::{self, Log, Service, ServiceNetwork};
use super::{Emitter, milliseconds};

impl Emitter<'_> {
    /// The part of a unit's service that is the same for all components.
    pub(super) fn service(&self, unit: Id<Unit>, image: String) -> Service {
        let id = unit;
        let unit = &self.system.units[id];
        let name = unit.name.value.clone();
        let on_host_network = unit.on_host_network;
        let kept = self.container_of.get(&id).map(|id| &self.system.containers[*id]);
        Service {
            image,
            build: None,
            is_built: false,
            builds: None,
            source: None,
            container_name: format!("{}-{name}", self.system.name.value),
            hostname: name.clone(),
            user: None,
            init: false,
            entrypoint: None,
            command: None,
            stop_signal: None,
            restart: kept.and_then(|kept| kept.restart.known()).copied().unwrap_or(Restart::UnlessStopped).word(),
            stop_grace_period: milliseconds(kept.and_then(|kept| kept.stop_grace.known()).copied().unwrap_or_default()),
            cap_drop: vec!["ALL"],
            cap_add: self.low_ports(id),
            sysctls: Vec::new(),
            nofile: kept.and_then(|kept| kept.open_files.known()).copied().unwrap_or(OPEN_FILES),
            cpus: None,
            shm_size: None,
            depends_on: Vec::new(),
            mem_limit: kept.and_then(|kept| kept.memory.known()).copied(),
            environment: Vec::new(),
            env_file: None,
            network_mode: on_host_network.then_some("host"),
            networks: if on_host_network { Vec::new() } else { self.networks(id) },
            extra_hosts: Vec::new(),
            ports: if on_host_network { Vec::new() } else { self.ports(id) },
            volumes: vec![compose::mount(&name, "/etc/hacc")],
            tmpfs: Vec::new(),
            healthcheck: None,
            log: Log::of(kept),
            named_volumes: Vec::new(),
            watched: Vec::new(),
            registers: None,
            name,
        }
    }

    /// What a unit with host networking needs for ports below 1024; in a container's own network, Docker allows them to
    /// all users.
    fn low_ports(&self, unit: Id<Unit>) -> Vec<&'static str> {
        let unit = &self.system.units[unit];
        let ports = unit.listens.iter().filter_map(|id| self.system.listens[*id].port.known());
        if unit.on_host_network && ports.into_iter().any(|port| *port < 1024) {
            vec!["NET_BIND_SERVICE"]
        } else {
            Vec::new()
        }
    }

    fn networks(&self, unit: Id<Unit>) -> Vec<ServiceNetwork> {
        let claims = self.system.units[unit].addresses.iter().map(|claim| &self.system.addresses[*claim]);
        claims
            .map(|claim| ServiceNetwork {
                name: self.system.segments[claim.segment].name.value.clone(),
                address: claim.ip.known().map(IpAddr::to_string),
            })
            .collect()
    }

    fn ports(&self, unit: Id<Unit>) -> Vec<String> {
        let claims = self.publishes_of.get(&unit).into_iter().flatten().map(|claim| &self.system.publishes[*claim]);
        let mut ports = Vec::new();
        for claim in claims {
            let listen = &self.system.listens[claim.listen];
            let facts = (claim.bind.known(), claim.port.known(), listen.port.known());
            let (Some(bind), Some(port), Some(inside)) = facts else { continue };
            let outside = socket(*bind, *port);
            ports.push(format!("{outside}:{inside}"));
            if listen.transport == Transport::TcpAndUdp {
                ports.push(format!("{outside}:{inside}/udp"));
            }
        }
        ports
    }
}
