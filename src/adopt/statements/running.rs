//! Compose files: how containers are connected and limited, and what a project has beside its services.

use super::compose::{HOST_NETWORK, Part, key, pair, plain};
use super::{Concern, Reader, Sheet, among};
use crate::adopt::compose::{Limits, PortRange, Service};

/// Keys without a place in the model that change nothing for clients.
const HARMLESS: &str = "attach cache_from cache_to develop init links no_cache pull pull_policy stdin_open tags tty";

impl Reader<'_> {
    /// What belongs to no service, and the keys that the model has no place for.
    pub(super) fn projects(&self, sheet: &mut Sheet) {
        for project in self.of.adopted.folder.projects.iter().map(|project| &project.model) {
            for unread in project.unread.iter().filter(|unread| !among(HARMLESS, unread.key.written())) {
                let word = unread.key.written();
                let concern = match word {
                    "read_only" | "security_opt" | "userns_mode" => Concern::Access,
                    _ => Concern::Container,
                };
                sheet.alone(unread.key.span, concern).said(word);
            }
            for network in &project.networks {
                let name = network.key.written();
                for (word, concern, flag) in [
                    ("internal", Concern::Access, &network.internal),
                    ("external", Concern::Traffic, &network.external),
                    ("enable_ipv6", Concern::Traffic, &network.enable_ipv6),
                ] {
                    if let Some(flag) = flag.as_ref().filter(|flag| flag.value != Some(false)) {
                        sheet.alone(flag.span, concern).said(format!("{word} of network {name}"));
                    }
                }
                let driver = network.driver.iter().filter(|driver| driver.masked() != "bridge");
                for text in driver.chain(network.driver_opts.iter().map(|option| &option.name)) {
                    sheet.alone(text.span, Concern::Traffic).said(format!("{} of network {name}", text.written()));
                }
            }
            for volume in &project.volumes {
                let driver = volume.driver.iter().filter(|driver| driver.masked() != "local").map(|driver| driver.span);
                let external = volume.external.iter().filter(|flag| flag.value != Some(false)).map(|flag| flag.span);
                for at in driver.chain(external).chain(volume.driver_opts.first().map(|option| option.name.span)) {
                    sheet.alone(at, Concern::Container).said(format!("the source of volume {}", volume.key.written()));
                }
            }
        }
    }
}

/// Addresses and published ports.
pub(super) fn connected(service: &Service, sheet: &mut Sheet) {
    let Service { network_mode, pid, networks, ports, .. } = service;
    for (word, text) in [("network_mode", network_mode), ("pid", pid)] {
        text.iter()
            .filter(|text| text.masked() != "bridge")
            .for_each(|text| plain(text, word, Concern::Traffic, sheet));
    }
    for network in networks {
        if let Some(ip) = &network.ipv4_address {
            sheet.add(ip.span, Concern::Traffic, format!("address {:?}", ip.value));
        }
        if let Some(ip) = &network.ipv6_address {
            sheet.alone(ip.span, Concern::Traffic);
        }
    }
    // With the network of the host, Docker ignores them.
    for port in ports.iter().filter(|_| network_mode.as_ref().is_none_or(|mode| mode.masked() != "host")) {
        let address = port.address.as_ref().and_then(|ip| ip.value).filter(|ip| !ip.is_unspecified());
        let first = port.published.as_ref().map(|range| range.value.map(|range| range.first));
        let targets = port.target.value.into_iter().flat_map(PortRange::ports).take(1_024);
        let said = format!("ports: {}", port.text.written());
        let own = port.target.value.map(|range| range.first);
        let is_same = address.is_none() && own.is_some() && first == Some(own);
        for (n, target) in (0..).zip(targets) {
            let any = format!("port {address:?} {target}/{}", port.protocol);
            sheet.give(any.clone());
            let key = first.map_or(any.clone(), |first| format!("{any} {:?}", first.map(|first| u32::from(first) + n)));
            let statement = sheet.add(port.text.span, Concern::Traffic, key).said(said.as_str());
            // A member with the ports of its machine needs no such line.
            if is_same {
                statement.or(HOST_NETWORK.to_owned());
            }
        }
        if port.target.value.is_none() {
            sheet.alone(port.text.span, Concern::Traffic).said(said);
        }
    }
}

/// Limits, restarts and logs; with `rights`, also what the container may do: hacc gives keepalived what it needs.
pub(super) fn running(service: &Service, rights: bool, sheet: &mut Sheet) {
    if rights {
        if let Some(flag) = service.privileged.as_ref().filter(|flag| flag.value != Some(false)) {
            sheet.add(flag.span, Concern::Container, "privileged".to_owned()).said("privileged");
        }
        service.cap_add.iter().for_each(|text| plain(text, "cap_add", Concern::Container, sheet));
    }
    service.cap_drop.iter().for_each(|text| plain(text, "cap_drop", Concern::Access, sheet));
    service.restart.iter().for_each(|text| plain(text, "restart", Concern::Setting, sheet));
    if let Some(time) = &service.stop_grace_period {
        sheet.add(time.span, Concern::Setting, format!("grace {:?}", time.value)).said("stop_grace_period");
    }
    for limit in &service.ulimits {
        let (name, most) =
            (limit.name.written(), [&limit.soft, &limit.hard].map(|of| of.as_ref().and_then(|of| of.value)));
        let statement = sheet.add(limit.name.span, Concern::Setting, format!("ulimit {name} {most:?}"));
        statement.said(format!("ulimits: {name}"));
    }
    for Limits { memory, memory_and_swap, memory_reservation, cpus } in
        [&service.limits].into_iter().chain(service.deploy.as_ref().map(|deploy| &deploy.limits))
    {
        for (word, size) in [("memory", memory), ("swap", memory_and_swap), ("reserved memory", memory_reservation)] {
            if let Some(size) = size {
                sheet
                    .add(size.span, Concern::Setting, format!("{word} {:?}", size.value))
                    .said(format!("{word}: {}", size.written()));
            }
        }
        if let Some(cpus) = cpus {
            sheet.add(cpus.span, Concern::Setting, format!("cpus {:?}", cpus.value)).said("cpus");
        }
    }
    if let Some(deploy) = &service.deploy {
        if let Some(replicas) = deploy.replicas.as_ref().filter(|replicas| replicas.value != Some(1)) {
            let count = Part::Replicas(replicas.value.unwrap_or(0) as usize);
            sheet.add(replicas.span, Concern::Traffic, key(count)).said(format!("replicas: {}", replicas.written()));
        }
        deploy
            .mode
            .iter()
            .filter(|mode| mode.masked() != "replicated")
            .for_each(|text| plain(text, "mode", Concern::Traffic, sheet));
        deploy.constraints.iter().for_each(|text| plain(text, "constraints", Concern::Setting, sheet));
        deploy.labels.iter().for_each(|of| pair(of, "labels", Concern::Setting, sheet));
        if let Some(condition) = &deploy.restart_condition {
            let word = if condition.masked() == "any" { "always" } else { condition.masked() };
            sheet.add(condition.span, Concern::Setting, format!("restart {word}")).said("restart_policy");
        }
    }
    // hacc writes logs to files of Docker, as these drivers do.
    let drivers = service.logging.iter().filter_map(|logging| logging.driver.as_ref());
    drivers
        .filter(|driver| !among("json-file local", driver.masked()))
        .for_each(|text| plain(text, "logging", Concern::Setting, sheet));
}
