//! Checks the hosts before the first change, and gets the images.

mod facts;
mod host;
mod network;
mod reach;

use std::collections::BTreeSet;
use std::time::{Duration, SystemTime};

use crate::diagnostic::Diagnostic;
use crate::diff::Side;
use crate::emit::Service;
use crate::releases::packaged;
use crate::remote::{Fleet, Machine, quoted};
use crate::system::{Host, Id, System, Unit};

use facts::Facts;
use host::HostCheck;

/// The code of the error for connections between members that do not arrive.
pub(super) const PATH_BLOCKED: &str = "path-blocked";

const FACTS: &str =
    concat!(include_str!("../../../stdlib/operate/can-build.sh"), include_str!("../../../stdlib/operate/preflight.sh"));
const DOWNLOAD: &str = include_str!("../../../stdlib/operate/download.sh");

/// How long a host has to print its facts.
const LIMIT: Duration = Duration::from_secs(90);

/// What the checks found.
#[derive(Debug, Default)]
pub struct Preflight {
    /// Why the change would fail.
    pub errors: Vec<Diagnostic>,
    /// Risks, one line each.
    pub warnings: Vec<String>,
}

/// Checks all hosts at once, and changes nothing. `starting` are the services that the change starts or recreates.
pub fn check(fleet: &Fleet, old: Option<&Side>, new: &Side, starting: &BTreeSet<&str>) -> Preflight {
    let now = || SystemTime::UNIX_EPOCH.elapsed().map_or(0, |since| since.as_secs());
    let replies = fleet.each(|machine| {
        let systems = old.into_iter().chain([new]).map(|side| &side.checked.system);
        let services = systems.flat_map(|of| units_on(of, &machine.name).map(move |unit| systemd_unit(of, unit)));
        let services = services.collect::<Vec<_>>();
        let builds = new.checked.system.registry.is_none()
            && services_on(new, &machine.name).any(|of| of.has_built_image() && starting.contains(&*of.name));
        let (packages, names) = (machine.packages, quoted(&services.join(" ")));
        let script = format!("packages={packages} services={names} builds={builds}\n{FACTS}");
        // A host without nodes needs nothing.
        (!services.is_empty()).then(|| (now(), machine.run(&script, LIMIT), now()))
    });
    let mut found = Preflight::default();
    for (machine, reply) in replies {
        let Some((asked, reply, answered)) = reply else { continue };
        let facts = Facts::read(reply.as_ref().map_or("", |reply| &reply.stdout));
        let mut host = HostCheck::new(&machine.name, old, new, starting, &facts, &mut found);
        match &reply {
            Ok(_) if facts.has("time") => host.run(asked, answered),
            Ok(reply) => host.unanswered(reply.stderr.lines().last().unwrap_or("its answer is incomplete")),
            Err(why) => host.unanswered(&why.0),
        }
    }
    // A machine that is not the declared one must not contact the addresses of the topology.
    if found.errors.iter().all(|error| error.code != "host-without-address") {
        reach::check(fleet, old.map(|old| &*old.checked), &new.checked, starting, &mut found);
    }
    found
}

/// A script that pulls or builds the images of `starting` on a host, or downloads their packages. It runs in a copy of the
/// host's new folder.
pub fn download_script(machine: &Machine, new: &Side, starting: &BTreeSet<&str>) -> Option<String> {
    let system = &new.checked.system;
    let mut calls = Vec::new();
    if let Some(distribution) = system.hosts[host_id(system, &machine.name)?].packages {
        for unit in units_on(system, &machine.name).filter(|unit| starting.contains(&*unit.name.value)) {
            let vrrp = system.vips.values().any(|vip| vip.component == unit.component).then_some("keepalived");
            let programs = [system.components[unit.component].program.word()].into_iter().chain(vrrp);
            calls.extend(programs.filter_map(|of| Some(packaged(distribution.value, of)?.packages.to_owned())));
        }
        return (!calls.is_empty()).then(|| format!("{DOWNLOAD}download {}\n", calls.join(" ")));
    }
    let (mut names, mut built) = (Vec::new(), BTreeSet::new());
    for service in services_on(new, &machine.name).filter(|service| starting.contains(&*service.name)) {
        names.push(quoted(&service.name));
        // Its image may be the one that another service builds.
        let builder = services_on(new, &machine.name).find(|of| of.image == service.image && of.build.is_some());
        let service = builder.unwrap_or(service);
        if let Some(context) = service.build.as_ref().filter(|_| built.insert(&service.image)) {
            calls.push(format!("build {} {} {}\n", quoted(&service.name), quoted(&service.image), quoted(context)));
        }
    }
    let registry = system.registry.as_ref().map(super::delivery::registry_functions);
    let (functions, get) = registry.map_or((String::new(), "pull"), |functions| (functions, "receive"));
    (!names.is_empty())
        .then(|| format!("{DOWNLOAD}{functions}{}each_image {get} {}\n", calls.concat(), names.join(" ")))
}

fn host_id(system: &System, name: &str) -> Option<Id<Host>> {
    system.hosts.iter().find(|(_, host)| host.name.value == name).map(|(id, _)| id)
}

fn units_on<'a>(system: &'a System, host: &str) -> impl Iterator<Item = &'a Unit> + use<'a> {
    let host = host_id(system, host);
    system.units.values().filter(move |unit| Some(unit.host) == host)
}

pub(super) fn services_on<'a>(side: &'a Side, host: &str) -> impl Iterator<Item = &'a Service> + use<'a> {
    let units: BTreeSet<&String> = units_on(&side.checked.system, host).map(|unit| &unit.name.value).collect();
    side.services.iter().filter(move |service| units.contains(service.registers.as_ref().unwrap_or(&service.name)))
}

/// The service that runs a unit on a host with packages.
fn systemd_unit(system: &System, unit: &Unit) -> &'static str {
    system.components[unit.component].program.info().package.service
}
