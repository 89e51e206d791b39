//! The services of a topology, with what it takes to start and stop each.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use crate::diff::Side;
use crate::diff::impact::{HEALTH_LIMIT_SECONDS, have_storage, ranks, startup_seconds, systemd_units};
use crate::system::Program;

/// Milliseconds for which nginx avoids a server that has failed.
const NGINX_FAIL_TIMEOUT: u64 = 10_000;

/// A service on a host. During a move, two hosts have a service of one name.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Place {
    pub host: String,
    pub service: String,
}

impl Place {
    pub fn new(host: &str, service: &str) -> Self {
        Self { host: host.to_owned(), service: service.to_owned() }
    }
}

/// The names of services, for a sentence.
pub fn names<'a>(places: impl IntoIterator<Item = &'a Place>) -> String {
    places.into_iter().map(|place| place.service.as_str()).collect::<Vec<_>>().join(", ")
}

/// What a topology says of a service.
#[derive(Clone, Debug)]
pub struct Member {
    pub component: String,
    pub program: Program,
    /// Whether it only registers a node.
    pub is_register: bool,
    /// How many nodes its component needs, unless that is a majority.
    needs: usize,
    /// Whether its program or a `volume` says that it has data on disk.
    pub has_data: bool,
    /// Whether it may have data, also in a native mount.
    pub has_storage: bool,
    /// Servers have a lower rank than their clients.
    pub rank: (usize, usize),
    /// Seconds in which it has to become healthy.
    pub start_seconds: u64,
    /// Milliseconds from its recovery until all proxies use it again.
    pub rise_ms: u64,
    pub runner: Runner,
}

/// What runs a service. Names in a topology are DNS labels, so commands need no quotes.
#[derive(Clone, Debug)]
pub enum Runner {
    /// The container of this name.
    Container(String),
    /// These systemd units, separated by blanks.
    Systemd(String),
}

/// Services by their places.
pub type Members = BTreeMap<Place, Member>;

/// All services of a side.
pub fn members(side: &Side) -> Members {
    let system = &side.checked.system;
    let (ranks, startup, storage) = (ranks(system), startup_seconds(system), have_storage(side));
    let own: BTreeMap<_, _> = system.applications.values().map(|claim| (claim.application, &claim.own)).collect();
    let with_vips: BTreeSet<_> = system.vips.values().map(|vip| vip.component).collect();
    let registers: BTreeMap<_, _> =
        side.services.iter().filter_map(|of| Some((of.registers.as_ref()?, &of.name))).collect();
    let mut rise = BTreeMap::new();
    let avoided: BTreeMap<_, _> =
        system.registers.values().filter_map(|of| Some((of.unit, *of.fail_timeout.known()?))).collect();
    for proxy in system.proxies.values() {
        let checks = proxy.check.as_ref().and_then(|check| check.every.known().zip(check.rise.known()));
        for target in &system.forwards[proxy.forward].targets {
            let ms = if system.program(proxy.unit) == Program::Nginx && target.vip.is_none() {
                avoided.get(&system.listens[target.listen].unit).copied().unwrap_or(NGINX_FAIL_TIMEOUT)
            } else {
                checks.map_or(0, |(every, n)| every.saturating_mul(n.unsigned_abs()))
            };
            let longest: &mut u64 = rise.entry(system.listens[target.listen].unit).or_default();
            *longest = ms.max(*longest);
        }
    }
    let mut all = Members::new();
    for (id, unit) in system.units.iter() {
        let (component, own, node) = (&system.components[unit.component], own.get(&unit.component), &unit.name.value);
        for service in std::iter::once(node).chain(registers.get(node).copied()) {
            let member = Member {
                component: component.name.value.clone(),
                program: component.program,
                is_register: service != node,
                needs: own.map_or(1, |own| own.needed()),
                has_data: component.program.is_store() || own.is_some_and(|own| !own.volumes.is_empty()),
                has_storage: storage[id.index()],
                rank: (ranks[unit.component.index()], unit.component.index()),
                start_seconds: startup.get(service.as_str()).copied().unwrap_or_default().max(HEALTH_LIMIT_SECONDS),
                rise_ms: rise.get(&id).copied().unwrap_or_default(),
                runner: if system.is_packaged(id) {
                    Runner::Systemd(systemd_units(component.program, with_vips.contains(&unit.component)).join(" "))
                } else {
                    Runner::Container(format!("{}-{service}", system.name.value))
                },
            };
            all.insert(Place::new(&system.hosts[unit.host].name.value, service), member);
        }
    }
    all
}

impl Member {
    /// How many of `total` nodes its component needs.
    pub const fn needed(&self, total: usize) -> usize {
        if self.program.is_store() { total / 2 + 1 } else { self.needs }
    }

    /// Whether its component needs several nodes, so that it can count for a majority while it is unhealthy.
    pub const fn may_vote(&self) -> bool {
        self.program.is_store() || self.needs > 1
    }

    /// Whether both are nodes of one component.
    pub fn is_peer(&self, other: &Self) -> bool {
        self.component == other.component && !self.is_register && !other.is_register
    }
}

impl Runner {
    /// Starts it with the files that it has.
    pub fn start(&self) -> String {
        match self {
            Self::Container(name) => format!("docker unpause {name} 2>/dev/null || docker start {name}"),
            Self::Systemd(units) => format!("systemctl enable {units} && systemctl --no-block start {units}"),
        }
    }

    /// Stops it, also beyond a reboot.
    pub fn stop(&self) -> String {
        match self {
            Self::Container(name) => format!("docker stop {name}"),
            Self::Systemd(units) => format!("systemctl disable --now {units}"),
        }
    }

    pub fn restart(&self) -> String {
        match self {
            Self::Container(name) => format!("docker restart {name}"),
            Self::Systemd(units) => format!("systemctl restart {units}"),
        }
    }

    /// Runs a command where it runs.
    pub fn exec(&self, command: &str) -> String {
        match self {
            Self::Container(name) => format!("docker exec {name} {command}"),
            Self::Systemd(_) => command.to_owned(),
        }
    }

    /// Prints the end of its log, without colours.
    pub fn log(&self) -> String {
        match self {
            Self::Container(name) => format!(r"docker logs --tail 20 {name} 2>&1 | sed 's/\x1b\[[0-9;]*m//g'"),
            // Debian's unit sends nothing of RabbitMQ to the journal.
            Self::Systemd(units) if units == "rabbitmq-server" => "tail -q -n 10 /var/log/rabbitmq/*.log".to_owned(),
            Self::Systemd(units) => format!("journalctl --no-pager -q -n 20 -u {}", units.replace(' ', " -u ")),
        }
    }
}
