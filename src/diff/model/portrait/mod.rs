//! One side in things and facts.

mod access;
mod applications;
mod brokers;
mod components;
mod definitions;
mod operations;
mod own;
mod proxies;
mod secrets;
mod tls;
mod vrrp;

use std::collections::BTreeMap;

use rustc_hash::FxHashMap;

use crate::derive::BrokerConf;
use crate::system::{
    ApplicationClaim, BrokerClaim, Bucket, Component, ConsulClaim, ContainerClaim, CookieClaim, Definitions,
    FollowClaim, Id, Jobs, ListenClaim, Origin, ProcessClaim, Program, ProxyClaim, PublishClaim, RegisterClaim,
    Scraper, SegmentKind, StatsClaim, System, Vip, VolumeClaim, VrrpClaim,
};
use crate::values::socket;

use super::items::{FactValue, Grade, Item, ItemFact, Key, Kind, What, list, number, text, time};
use super::labels::{
    CHECK_EVERY, CHECK_FALL, CHECK_TIMEOUT, MONITORING, MONITORING_EVERY, MONITORING_PORT, PAGE_AFTER, REGISTRY,
    REGISTRY_PLATFORM, WARN_AFTER,
};
use super::names::{Common, Names};

pub(super) use access::{ACCESS, access_effect};
pub(super) use components::{ADDRESS, HOST, PUBLISHED};
pub(super) use definitions::QUEUE_TYPE;
pub(super) use vrrp::{ORDER, PREFER};

/// Facts that add nothing if another one is reported: the cause, and what follows from it.
pub(super) const FOLLOWERS: [(&str, &str); 8] = [
    (PREFER, ORDER),
    ("check", CHECK_EVERY),
    ("check", CHECK_TIMEOUT),
    ("check", CHECK_FALL),
    ("check", "check rise"),
    ("check", "check script"),
    ("source", "length"),
    ("source", "form"),
];

/// A side while its portrait is built.
pub(super) struct Painter<'a, 'n> {
    system: &'a System,
    names: &'n Names<'a>,
    common: &'n Common<'a>,
    /// By unit.
    containers: Vec<Option<&'a ContainerClaim>>,
    /// By unit.
    brokers: Vec<Option<(&'a CookieClaim, &'a BrokerClaim)>>,
    /// The definitions of each cluster of brokers, until they are added.
    definitions: BTreeMap<Id<Component>, Definitions<'a>>,
    /// By unit.
    consuls: Vec<Option<&'a ConsulClaim>>,
    /// By unit.
    processes: Vec<Option<&'a ProcessClaim>>,
    /// By port.
    publishes: Vec<Vec<&'a PublishClaim>>,
    /// By port.
    proxies: Vec<Option<&'a ProxyClaim>>,
    /// By port.
    follows: Vec<Option<&'a FollowClaim>>,
    /// By VIP.
    members: Vec<Vec<&'a VrrpClaim>>,
    /// By the name of the component.
    vips: FxHashMap<&'a str, Vec<(Id<Vip>, &'a Vip)>>,
    confs: BTreeMap<Id<Component>, BrokerConf<'a>>,
    /// By component.
    applications: Vec<Option<&'a ApplicationClaim>>,
    volumes: FxHashMap<Id<Component>, &'a VolumeClaim>,
    /// By unit.
    registers: Vec<Option<&'a RegisterClaim>>,
    /// By unit.
    stats: Vec<Option<&'a StatsClaim>>,
    things: Vec<Item<'a>>,
}

/// All things of a side. `names` are the names of its units and components on the new side.
pub(super) fn of<'a>(system: &'a System, names: &Names<'a>, common: &Common<'a>) -> Vec<Item<'a>> {
    let mut containers = vec![None; system.units.len()];
    for claim in system.containers.values() {
        containers[claim.unit.index()] = Some(claim);
    }
    let mut brokers = vec![None; system.units.len()];
    let cookies: FxHashMap<_, _> = system.cookies.values().map(|claim| (claim.unit, claim)).collect();
    for claim in system.brokers.values() {
        brokers[claim.unit.index()] = cookies.get(&claim.unit).map(|cookie| (*cookie, claim));
    }
    let (mut consuls, mut processes) = (vec![None; system.units.len()], vec![None; system.units.len()]);
    for claim in system.consuls.values() {
        consuls[claim.unit.index()] = Some(claim);
    }
    for claim in system.processes.values() {
        processes[claim.unit.index()] = Some(claim);
    }
    let mut publishes = vec![Vec::new(); system.listens.len()];
    for claim in system.publishes.values() {
        publishes[claim.listen.index()].push(claim);
    }
    let (mut proxies, mut follows) = (vec![None; system.listens.len()], vec![None; system.listens.len()]);
    for claim in system.proxies.values() {
        proxies[claim.listen.index()] = Some(claim);
    }
    for claim in system.follows.values() {
        if let Some(declared) = claim.declared {
            follows[declared.listen.index()] = Some(claim);
        }
    }
    let mut members = vec![Vec::new(); system.vips.len()];
    for claim in system.vrrps.values() {
        if let Some(vip) = claim.declared {
            members[vip.index()].push(claim);
        }
    }
    let mut vips: FxHashMap<&str, Vec<_>> = FxHashMap::default();
    for (id, vip) in system.vips.iter() {
        vips.entry(&system.components[vip.component].name.value).or_default().push((id, vip));
    }
    let mut painter = Painter {
        system,
        names,
        common,
        containers,
        brokers,
        definitions: system.definitions(),
        consuls,
        processes,
        publishes,
        proxies,
        follows,
        members,
        vips,
        confs: BrokerConf::all(system),
        volumes: system.volumes.values().map(|claim| (claim.cluster, claim)).collect(),
        applications: vec![None; system.components.len()],
        registers: vec![None; system.units.len()],
        stats: vec![None; system.units.len()],
        things: Vec::new(),
    };
    for claim in system.applications.values() {
        painter.applications[claim.application.index()] = Some(claim);
    }
    for claim in system.registers.values() {
        painter.registers[claim.unit.index()] = Some(claim);
    }
    for claim in system.stats.values() {
        painter.stats[claim.unit.index()] = Some(claim);
    }
    painter.whole();
    painter.places();
    painter.components();
    painter.secrets();
    painter.things
}

impl<'a> Painter<'a, '_> {
    fn whole(&mut self) {
        let mut thing = Item::new(Key::new(Kind::Topology, "", ""), self.system.span);
        let name = &self.system.name;
        thing.tell("name", FactValue::Text(&name.value), name.span, Grade::Written);
        thing.written("templates", self.system.templates.as_ref(), text);
        if let Some(crate::values::Registry { name, platform }) = &self.system.registry {
            let (span, grade) =
                if platform.span.is_some() { (platform.span, Grade::Written) } else { (name.span, Grade::Chosen) };
            thing.written(REGISTRY, Some(name), text);
            thing.tell(REGISTRY_PLATFORM, FactValue::Text(platform.value), span, grade);
        }
        if let Some(claim) = &self.system.monitoring {
            let (system, all) = (self.system, (self.system, ""));
            let scraper = match claim.scraper {
                Scraper::Host(host) => FactValue::From("from host", &system.hosts[host].name.value),
                Scraper::Network(network) => FactValue::From("from network", &system.segments[network].name.value),
                Scraper::Remote => FactValue::Text("from another machine"),
            };
            thing.tell(MONITORING, scraper, claim.span, Grade::Written);
            thing.claimed(all, MONITORING_PORT, &claim.port, number);
            thing.claimed(all, MONITORING_EVERY, &claim.every, time);
            thing.claimed(all, PAGE_AFTER, &claim.page_after, time);
            thing.claimed(all, WARN_AFTER, &claim.warn_after, time);
        }
        self.jobs(&mut thing);
        let mut admitted: BTreeMap<&str, Vec<_>> = BTreeMap::new();
        for claim in &self.system.admits {
            admitted.entry(&claim.to.value).or_default().push(claim);
        }
        for (to, claims) in admitted {
            let sources = list(claims.iter().flat_map(|claim| &claim.sources));
            thing.tell(What("admit to", to), sources, claims[0].to.span, Grade::Written);
        }
        if let Some(first) = self.system.recipients.first() {
            let all = self.system.recipients.iter().map(|of| format!("{} ({})", of.name.value, of.key.id()));
            thing.tell("recipients", list(all), first.name.span, Grade::Written);
        }
        self.things.push(thing);
    }

    fn jobs(&self, thing: &mut Item<'a>) {
        let Jobs { backups, notify, .. } = &self.system.jobs;
        if let Some(backups) = backups {
            let mut tell = |what, value| thing.tell(what, value, backups.span, Grade::Written);
            tell("backups", FactValue::Owned(backups.repository()));
            tell("backups encryption", FactValue::From("secret", &backups.encryption.value));
            tell("backups every", time(&backups.every));
            tell("backups at", FactValue::Owned(format!("{:02}:{:02}", backups.at / 60, backups.at % 60)));
            tell("backups keep", FactValue::Number(backups.keep));
            tell("backups verify-every", time(&backups.verify_every));
            if let Some(Bucket { region, keys: [id, key], .. }) = &backups.bucket {
                tell("backups region", FactValue::Text(&region.value));
                tell("backups access-key", FactValue::From("secret", &id.value));
                tell("backups secret-key", FactValue::From("secret", &key.value));
            }
        }
        if let Some(notify) = notify {
            for (key, secret) in notify.urls() {
                thing.tell(What("notify", key), FactValue::From("secret", &secret.value), notify.span, Grade::Written);
            }
            let mut tell = |what, value| thing.tell(what, value, notify.span, Grade::Written);
            tell("notify after", time(&notify.after));
            notify.command.iter().for_each(|command| tell("notify command", FactValue::Text(&command.value)));
        }
    }

    /// Hosts and declared networks. The default networks of hacc are added and removed with the units on them.
    fn places(&mut self) {
        let system = self.system;
        for host in system.hosts.values() {
            let mut thing = Item::new(Key::new(Kind::Host, "", &host.name.value), host.name.span);
            thing.claimed((system, ""), "address", &host.address, |ip| FactValue::Ip(*ip));
            thing.written("public", host.public.as_ref(), |ip| FactValue::Ip(*ip));
            thing.written("public6", host.public6.as_ref(), |ip| FactValue::Ip(*ip));
            thing.written("zone", host.zone.as_ref(), |zone| FactValue::Text(zone));
            thing.written("system", host.packages.as_ref(), |distribution| FactValue::Text(distribution.word()));
            self.things.push(thing);
        }
        for segment in system.segments.values() {
            let on = match segment.kind {
                SegmentKind::Default(_) => continue,
                SegmentKind::Bridge(host) => FactValue::Text(&system.hosts[host].name.value),
                SegmentKind::Lan => FactValue::Text("the LAN between the hosts"),
            };
            let mut thing = Item::new(Key::new(Kind::Network, "", &segment.name.value), segment.name.span);
            thing.claimed((system, ""), "subnet", &segment.subnet, |net| match segment.routed[..] {
                [] => FactValue::Net(*net),
                _ => list(segment.subnets().map(|subnet| subnet.value)),
            });
            thing.tell("host", on, segment.name.span, Grade::Written);
            thing.claimed((system, ""), "gateway", &segment.gateway, |ip| FactValue::Ip(*ip));
            thing.claimed((system, ""), "pool", &segment.pool, |net| FactValue::Net(*net));
            self.things.push(thing);
        }
    }

    /// A port of a component, as `to=` names it: `program` is what the component runs.
    fn service(&self, to: &'a str, program: Program) -> FactValue<'a> {
        let (name, port) = to.split_once('/').unwrap_or((to, ""));
        // The name of an application alone means its main port.
        let port = if port.is_empty() && program == Program::Application { "main" } else { port };
        FactValue::Service(self.names.component(name), port)
    }

    /// Where a port of a unit is published on its host.
    fn published(&self, thing: &mut Item<'a>, listen: Id<ListenClaim>, what: What<'a>) {
        let claims = &self.publishes[listen.index()];
        let Some(first) = claims.first() else { return };
        let at = |claim: &&PublishClaim| Some(socket(*claim.bind.known()?, *claim.port.known()?));
        // Ports that hacc publishes for an nginx on another host follow from it.
        let chosen = claims.iter().all(|claim| matches!(claim.port.origin, Origin::Chosen(_)));
        thing.facts.push(ItemFact {
            what,
            member: self.names.of(self.system, first.unit),
            value: list(claims.iter().filter_map(at)),
            span: first.span,
            grade: if chosen { Grade::Chosen } else { Grade::Written },
        });
    }
}
