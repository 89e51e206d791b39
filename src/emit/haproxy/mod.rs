//! Balancers: HAProxy and, where it has VIPs, keepalived in the same container.

mod cfg;
mod frontend;
mod keepalived;
mod peers;

pub(crate) use peers::peer_port;

use std::collections::BTreeSet;
use std::net::IpAddr;

use serde::Serialize;

use crate::system::{Component, Fact, Id, Segment, Unit};
use crate::values::{Part, Verify};

use super::compose::{Healthcheck, Service};
use super::draft::{Draft, Provenance};
use super::{Emitter, Services};

/// The variables of the start script.
#[derive(Serialize)]
struct Start {
    vrrp: bool,
    /// Addresses whose interfaces keepalived.conf names `$HACC_IF_1`, `$HACC_IF_2`, …
    interface_addresses: Vec<String>,
    /// With host networking: the VIPs, separated by blanks. There they stay when the container dies while it holds
    /// them.
    host_vips: Option<String>,
}

#[derive(Serialize)]
struct Recipe {
    base_image: String,
    /// Whether the base can be Debian 10 or 11: official images up to 2.9.0 are (docker-library/official-images).
    old_debian: bool,
    vrrp: bool,
}

/// The variables of the fallback script, one for each VIP.
#[derive(Serialize)]
struct Fallback {
    /// All addresses of the VIP, separated by blanks.
    addresses: String,
    prefix: i64,
    own_address: String,
}

/// The variables of the check script.
#[derive(Serialize)]
struct Check {
    peerings: Vec<peers::Peering>,
    across_hosts: bool,
}

/// The network of a VRRP instance, for one member.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::emit) struct Seat {
    segment: Id<Segment>,
    pub(in crate::emit) address: IpAddr,
}

impl Emitter<'_> {
    pub(super) fn haproxy(&mut self, component: Id<Component>, drafts: &mut Vec<Draft>, services: &mut Services) {
        let Some(version) = self.version(component) else { return };
        let name = &self.system.components[component].name;
        let base_image = self.image(component);
        let vrrp = self.vips_of.contains_key(&component);
        let mut with_recipe = BTreeSet::new();
        for unit in self.system.components[component].units.clone() {
            let host = self.system.units[unit].host;
            let from = self.from(unit);
            let folder = self.folder(unit);
            let seats = self.seats(unit);
            let cfg = self.cfg(version, unit);
            let start = Start {
                vrrp,
                interface_addresses: seats.iter().map(|seat| seat.address.to_string()).collect(),
                host_vips: (vrrp && self.system.units[unit].on_host_network).then(|| self.all_vips(unit)),
            };
            let path = |file: &str| [&folder, "/", file].concat();
            drafts.push(Draft::new(path("start"), "haproxy/start", &start, &from).script());
            drafts
                .push(Draft::new(path("haproxy.cfg"), "haproxy/haproxy.cfg", &cfg, &from).secret_if(cfg.has_secret()));
            self.check_peer_ports(unit);
            let check = Check { peerings: self.peerings(unit), across_hosts: self.system.units[unit].on_host_network };
            drafts.push(Draft::new(path("check"), "haproxy/check", &check, &from).script());
            for proxy in self.proxies_of(unit) {
                let listen = &self.system.listens[proxy.listen].name;
                for (prefix, tls) in [("", &proxy.tls), ("send-", &proxy.send_tls)] {
                    let Some(tls) = tls else { continue };
                    let name = |what: &str| path(&format!("{prefix}{what}-{listen}.pem"));
                    let mut copy = |what, parts: &[Part]| {
                        drafts.extend(self.pem(name(what), "haproxy/tls.pem", &tls.files, parts, &from));
                    };
                    // HAProxy needs a certificate and its key in one file.
                    copy("tls", &[Part::Certificate, Part::Key]);
                    if tls.verify.known() != Some(&Verify::None) {
                        copy("authority", &[Part::Authority]);
                    }
                }
            }
            drafts.extend(self.error_pages(unit, &folder, "haproxy/error.http", "http", &from));
            if vrrp {
                let keepalived = self.keepalived(unit, &seats);
                let draft = Draft::new(path("keepalived.conf"), "haproxy/keepalived.conf", &keepalived, &from);
                drafts.push(draft.secret_if(keepalived.has_secret()));
                drafts.extend(self.fallbacks(unit, &seats, &folder, &from));
            }
            // The image of the recipe: the base with socat, which the official one has only since November 2025, and
            // with keepalived for VIPs.
            let image = &name.value;
            let tag = format!("{}/{image}:{version}", self.system.name.value);
            let mut service = self.balancer_service(vrrp, unit, tag);
            service.build = Some(format!("./images/{image}"));
            // A recipe of the user replaces this one.
            if with_recipe.insert(host) && self.own_of(component).is_none_or(|own| own.recipe.is_none()) {
                let host = &self.system.hosts[host].name.value;
                let recipe = Recipe { base_image: base_image.clone(), vrrp, old_debian: version.major < 3 };
                let of = Provenance { path: format!("haproxy/{image}").into(), span: name.span };
                let path = format!("{host}/images/{image}/Dockerfile");
                drafts.push(Draft::new(path, "haproxy/Dockerfile", &recipe, &of));
            }
            services.push((host, service));
        }
    }

    /// The networks on which this balancer runs VRRP, with its address there; each once.
    pub(in crate::emit) fn seats(&self, unit: Id<Unit>) -> Vec<Seat> {
        let mut seats = Vec::new();
        for claim in self.vrrps_of.get(&unit).into_iter().flatten() {
            let segment = self.system.vrrps[*claim].segment;
            let addresses = self.system.units[unit].addresses.iter().map(|claim| &self.system.addresses[*claim]);
            let on = addresses.clone().find(|claim| claim.segment == segment).and_then(|claim| claim.ip.known());
            if let Some(address) = on {
                let seat = Seat { segment, address: *address };
                if !seats.contains(&seat) {
                    seats.push(seat);
                }
            }
        }
        seats
    }

    /// All virtual addresses that this balancer can hold, except its own (a member of priority 255), separated by
    /// blanks.
    pub(in crate::emit) fn all_vips(&self, unit: Id<Unit>) -> String {
        let claims = self.vrrps_of.get(&unit).into_iter().flatten().map(|claim| &self.system.vrrps[*claim]);
        let own = self.system.units[unit].addresses.iter().map(|id| &self.system.addresses[*id].ip);
        let own: Vec<IpAddr> = own.filter_map(Fact::known).copied().collect();
        let vips = claims.flat_map(|claim| &claim.vips).filter_map(Fact::known).copied();
        let vips: BTreeSet<IpAddr> = vips.filter(|vip| !own.contains(vip)).collect();
        vips.iter().map(IpAddr::to_string).collect::<Vec<_>>().join(" ")
    }

    fn balancer_service(&self, vrrp: bool, unit: Id<Unit>, image: String) -> Service {
        let mut service = self.service(unit, image);
        // HAProxy drops to its own user; VRRP needs raw sockets and the right to add an address. SETUID, SETGID and
        // KILL: without them, keepalived treats every failing check as a success.
        service.user = Some("0:0");
        service.command = Some(vec!["/etc/hacc/start".into()]);
        service.init = true;
        service.stop_signal = Some("SIGTERM");
        service.add_capabilities(&["DAC_READ_SEARCH", "KILL", "SETGID", "SETUID"]);
        if vrrp {
            service.add_capabilities(&["NET_ADMIN", "NET_RAW"]);
        }
        service.tmpfs = vec!["/run/hacc:size=1m,mode=0700"];
        service.healthcheck = Some(Healthcheck {
            test: vec!["CMD".into(), "/etc/hacc/check".into()],
            interval: "10s".into(),
            timeout: "5s".into(),
            retries: 2,
            start_period: "10s".into(),
        });
        service
    }

    /// One script for each VIP of the unit.
    fn fallbacks(&self, unit: Id<Unit>, seats: &[Seat], folder: &str, from: &Provenance) -> Vec<Draft> {
        let mut drafts = Vec::new();
        let claims = self.vrrps_of.get(&unit).map_or(&[][..], Vec::as_slice);
        for claim in claims.iter().map(|claim| &self.system.vrrps[*claim]) {
            let Some(vip) = claim.declared.map(|vip| &self.system.vips[vip]) else { continue };
            let prefix = claim.prefix.known().copied();
            let seat = seats.iter().find(|seat| seat.segment == claim.segment);
            let (Some(prefix), Some(seat)) = (prefix, seat) else { continue };
            let addresses: Vec<String> = claim.vips.iter().filter_map(Fact::known).map(IpAddr::to_string).collect();
            let fallback = Fallback { addresses: addresses.join(" "), prefix, own_address: seat.address.to_string() };
            let file = if claims.len() == 1 {
                format!("{folder}/vip-fallback")
            } else {
                format!("{folder}/vip-fallback-{}", vip.name.value)
            };
            drafts.push(Draft::new(file, "haproxy/vip-fallback", &fallback, from).script());
        }
        drafts
    }
}
