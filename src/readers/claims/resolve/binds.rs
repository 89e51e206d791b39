//! Addresses that a program binds, but does not always have.

use std::net::IpAddr;

use rustc_hash::{FxHashMap, FxHashSet};

use crate::readers::claims::Builder;
use crate::readers::compose::Text;
use crate::source::Span;
use crate::system::{AddressClaim, Effect, Id, LineClaim, Program, Unit};
use crate::values::is_in;

pub(super) fn find(builder: &Builder<'_>) -> Vec<LineClaim> {
    let system = &builder.system;
    let mut vips: FxHashMap<IpAddr, Span> = FxHashMap::default();
    // Addresses that a script adds, or on whose arrival a script can start the program.
    let mut scripted: FxHashSet<IpAddr> = system.added.values().map(|claim| claim.ip.value).collect();
    let mut all_known = true;
    for claim in system.vrrps.values() {
        for vip in claim.vips.iter().chain(&claim.excluded) {
            let Some(ip) = vip.known() else {
                all_known = false;
                continue;
            };
            vips.entry(*ip).or_insert(vip.span());
            if claim.settings.notify.stated().is_some() {
                scripted.insert(*ip);
            }
        }
    }
    let lines = system.listens.values().filter_map(|listen| {
        let (unit, bind) = (listen.unit, listen.bind?);
        let is_special = bind.value.is_loopback() || bind.value.is_unspecified() || scripted.contains(&bind.value);
        // Consul has its own rule.
        if is_special || builder.transparent.contains(&bind.span) || system.program(unit) == Program::Consul {
            return None;
        }
        let in_files = builder.folder.nonlocal_bind.of(&builder.folder.file_at(bind.span)?.path);
        let is_allowed = nonlocal_bind(builder, unit, in_files);
        let (effect, others) = match vips.get(&bind.value) {
            Some(_) if is_allowed == Some(true) => return None,
            Some(vip) => (Effect::VipBind { vip: bind.value, has_sysctls: is_allowed.is_some() }, vec![*vip]),
            // With the setting, and without keepalived, something else may move the address.
            None if all_known
                && (is_allowed == Some(false) || !vips.is_empty())
                && lacks(builder, unit, bind.value) =>
            {
                (Effect::ForeignBind(bind.value), vec![system.units[unit].name.span])
            }
            None => return None,
        };
        Some(LineClaim { unit, effect, at: bind.span, others })
    });
    lines.collect()
}

/// Whether the kernel lets a unit bind addresses that it does not have. A container's own network does not inherit this from the host.
fn nonlocal_bind(builder: &Builder<'_>, unit: Id<Unit>, in_files: Option<bool>) -> Option<bool> {
    if builder.system.units[unit].on_host_network {
        return in_files;
    }
    let services = [builder.service_of(unit)?, builder.service_of(builder.network_owner(unit))?];
    let mut settings = services
        .iter()
        .flat_map(|service| &service.sysctls)
        .filter(|pair| pair.name.masked().ends_with("ip_nonlocal_bind"));
    if let Some(pair) = settings.next() {
        return Some(pair.value.as_ref().and_then(Text::known) != Some("0"));
    }
    // A privileged container can set it, also one that shares the network.
    let can_set = services.iter().any(|service| service.privileged.is_some())
        || !builder.spaces.is_empty() && in_files == Some(true);
    if can_set { in_files } else { Some(false) }
}

/// Whether a container certainly does not have an address.
fn lacks(builder: &Builder<'_>, unit: Id<Unit>, ip: IpAddr) -> bool {
    let IpAddr::V4(v4) = ip else { return false };
    let differs = |own: &AddressClaim| {
        let network = &builder.system.segments[own.segment];
        match (own.ip.known(), network.subnet.known()) {
            (Some(own), _) => *own != ip,
            (None, Some(subnet)) => !is_in(subnet, &ip),
            // Docker takes its first subnets from 172.16.0.0/12.
            (None, None) => own.ip.stated().is_none() && network.host().is_some() && v4.octets()[0] != 172,
        }
    };
    let owner = builder.network_owner(unit);
    let has_network = !builder.system.units[owner].on_host_network && builder.addresses_of(owner).next().is_some();
    // A keepalived whose configuration was not read can add it.
    let may_add = builder.system.vrrps.is_empty()
        && (!builder.spaces.is_empty()
            || builder
                .service_of(unit)
                .is_some_and(|service| service.privileged.is_some() || !service.cap_add.is_empty()));
    has_network && !may_add && builder.addresses_of(owner).all(differs)
}
