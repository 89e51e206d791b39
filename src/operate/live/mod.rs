//! Asks the running programs for their state, on their own hosts. No probe changes anything.

mod answers;
mod certificates;
mod consul;
mod containers;
mod drift;
mod entries;
mod floating;
mod members;
pub(super) mod paths;
mod proxies;
mod queues;
mod rabbitmq;
mod script;
mod services;
pub(super) mod serving;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::net::IpAddr;
use std::time::Duration;

use crate::check::Checked;
use crate::diff::Turn;
use crate::remote::{Fleet, Unreachable};
use crate::system::{Component, Id, Program, System, Unit};

pub(super) use answers::Answers;
pub use drift::Repair;
pub(super) use proxies::claimants;
pub(super) use script::parallel;
pub use serving::Server;

/// For the script of one host: more than the limits in `probe.sh` add up to.
const LIMIT: Duration = Duration::from_mins(1);

/// What to ask.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scope<'a> {
    /// State, role and VIPs of the members of this component: cheap enough to repeat every few seconds.
    Component(&'a str),
    /// The same, of all components.
    Members,
    /// Everything, of all members.
    All,
}

/// The state of a cluster at one moment.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Live {
    /// Hosts that gave no usable reply.
    pub unreachable: BTreeMap<String, Unreachable>,
    /// Every node and `register` container in the scope, by the name of its service.
    pub members: BTreeMap<String, Member>,
    /// What is wrong besides the states of members.
    pub problems: Vec<Problem>,
    /// Brokers that a queue needs although it has all its replicas, such as a classic queue.
    pub indispensable: BTreeSet<String>,
    /// Quorum queues with too few members, as vhost and name, by a healthy broker that can take another replica.
    pub missing_replicas: BTreeMap<String, BTreeSet<(String, String)>>,
    /// Consul servers whose name the catalog reserves for another node ID, each with its HTTP port.
    pub reserved_names: BTreeMap<String, i64>,
    /// The differences between members and their files that hacc can repair.
    pub repairs: BTreeMap<String, Vec<(Repair, String)>>,
    /// The servers of the proxies, without those that an operator has taken out of service.
    pub servers: Vec<Server>,
    /// What the probes of members advise against their problems; not redacted.
    pub advice: BTreeMap<String, String>,
    /// What is worth knowing, and no fault; not redacted.
    pub notes: BTreeSet<String>,
    /// Whether a probe could not compare its member with the topology. A note says why.
    pub has_uncompared: bool,
}

/// A container, or the packages of a node.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[allow(clippy::struct_excessive_bools, reason = "independent facts")]
pub struct Member {
    /// The name of its host.
    pub host: String,
    /// The name of its component.
    pub component: String,
    /// Its health now, not at Docker's last check.
    pub state: State,
    /// Whether it runs without a health check.
    pub is_unchecked: bool,
    /// Whether it runs once, and has ended with exit code 0. It counts as healthy.
    pub is_done: bool,
    /// Whether Docker or systemd is about to start it again after a crash.
    pub is_restarting: bool,
    /// Whether it is a broker with an empty disk, whose cluster still lists its name.
    pub is_emptied: bool,
    /// How often it was restarted after a crash, since an operator last started it.
    pub restarts: u32,
    /// When its process started, as its host writes that.
    pub started: String,
    /// Why it is not healthy, in one line; not redacted.
    pub detail: String,
    /// The release that runs.
    pub release: Option<String>,
    /// In the words of its program: `primary`, `replica`, `leader`.
    pub role: Option<String>,
    /// Whether its stop causes a failover or an election.
    pub is_primary: bool,
    /// The VIPs that it holds.
    pub vips: Vec<IpAddr>,
    /// Whether it runs once, so that no client needs it.
    pub is_task: bool,
    /// The paths at which its image declares a volume.
    pub image_volumes: Vec<String>,
}

/// The health of a member.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, serde::Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum State {
    /// Its host, or Docker there, did not answer.
    #[default]
    Unknown,
    /// It has no container, or is not installed.
    Absent,
    /// It does not run, or waits for a restart after a crash.
    Stopped,
    /// Its container is paused.
    Paused,
    /// It fails its check, within its time to start.
    Starting,
    /// It fails its check.
    Unhealthy,
    /// It passes its check, or runs and has none.
    Healthy,
}

/// Something that a probe found.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    /// Its kind.
    pub kind: ProblemKind,
    /// The name of its component; empty for a container that belongs to none.
    pub component: String,
    /// The members that it concerns; none: the whole component.
    pub members: Vec<String>,
    /// One line for people; not redacted.
    pub message: String,
}

/// The kinds of problems.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, serde::Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum ProblemKind {
    /// Clients cannot connect, log in or write.
    Unavailable,
    /// No member holds a VIP, or several do.
    Vip,
    /// A machine that is no member answers for a VIP too.
    #[serde(rename = "vip")]
    VipInUse,
    /// The provider does not route a floating address to its holder.
    #[serde(rename = "vip")]
    Unrouted,
    /// The script for a floating address fails, so the next move may fail too.
    #[serde(rename = "vip")]
    MoveFails,
    /// A host does not reach a port of another one.
    Blocked,
    /// A database has no primary, or several.
    Primary,
    /// Running members do not see each other.
    Partition,
    /// A broker blocks publishers.
    Alarm,
    /// A queue or database lacks replicas. The members are those that must not stop.
    Replicas,
    /// A proxy, shovel or federation link does not reach a server.
    ServerDown,
    /// A certificate is not valid, or its renewal is overdue.
    Certificate,
    /// Clients are served, but something needs an operator soon: a filling disk, a failing archive.
    Warning,
    /// A declared user, policy or other definition is missing or different; an import or `configure` repairs it.
    MissingDefinition,
    /// A user, policy, member or container is not in the topology.
    Undeclared,
    /// A container or unit does not run what its files say.
    ChangedMember,
    /// The same, for a cause that hacc leaves alone.
    Overridden,
    /// A probe gave no usable answer.
    Unknown,
}

impl fmt::Display for State {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        serde::Serialize::serialize(self, f)
    }
}

impl Member {
    /// When it changes, among the nodes of its component.
    pub const fn turn(&self) -> Turn {
        match self.state {
            State::Healthy if !self.is_primary && self.vips.is_empty() => Turn::Ordinary,
            // One that does not answer may be the primary.
            State::Healthy | State::Unknown => Turn::Primary,
            _ => Turn::Unhealthy,
        }
    }

    /// Its state for people: without a check, it is only known to run.
    pub fn state_word(&self) -> String {
        match self.state {
            State::Healthy if self.is_done => "done".to_owned(),
            State::Healthy if self.is_unchecked => "running".to_owned(),
            state => state.to_string(),
        }
    }
}

impl ProblemKind {
    /// Whether it is a difference from the topology, and not a fault.
    pub const fn is_drift(self) -> bool {
        matches!(self, Self::Undeclared | Self::ChangedMember | Self::Overridden)
    }

    /// Whether it can keep clients from their work.
    pub const fn affects_clients(self) -> bool {
        matches!(
            self,
            Self::Unavailable
                | Self::Vip
                | Self::Unrouted
                | Self::Primary
                | Self::Partition
                | Self::Alarm
                | Self::MissingDefinition
        )
    }
}

impl Scope<'_> {
    fn includes(self, component: &Component) -> bool {
        matches!(self, Scope::All | Scope::Members) || self == Scope::Component(&component.name.value)
    }
}

impl Live {
    /// Adds a problem. What several members report in the same words is one problem.
    fn report(&mut self, kind: ProblemKind, component: &str, members: Vec<String>, message: String) {
        self.problems.push(Problem { kind, component: component.to_owned(), members, message });
    }

    /// Adds a problem of one member.
    fn report_member(&mut self, kind: ProblemKind, name: &str, message: String) {
        let component = self.members.get(name).map_or_default(|member| member.component.clone());
        self.report(kind, &component, vec![name.to_owned()], message);
    }

    fn state(&self, name: &str) -> State {
        self.members.get(name).map_or(State::Unknown, |member| member.state)
    }

    fn merge_problems(&mut self) {
        self.problems.sort_by(|a, b| (a.kind, &a.component, &a.message).cmp(&(b.kind, &b.component, &b.message)));
        self.problems.dedup_by(|next, kept| {
            let same = (next.kind, &next.component, &next.message) == (kept.kind, &kept.component, &kept.message);
            if same {
                kept.members.append(&mut next.members);
                kept.members.sort();
                kept.members.dedup();
            }
            same
        });
    }
}

/// Asks all hosts at once, with one script for each. `running` is the topology that they run.
pub fn probe(fleet: &Fleet, running: &Checked, scope: Scope<'_>) -> Live {
    let system = &running.system;
    let services = members::services(running, scope);
    let entries = if scope == Scope::All { entries::of(running) } else { Vec::new() };
    let mut paths = if scope == Scope::All { paths::of(running) } else { Vec::new() };
    paths.retain(|path| !path.is_delicate);
    let replies = fleet.each(|machine| {
        script::of(machine, system, &services, &entries, &paths, scope).map(|script| machine.run(&script, LIMIT))
    });
    let mut live = Live::default();
    let mut answers = Answers::default();
    for (machine, reply) in replies {
        if let Some(Err(why)) = reply.map(|reply| answers.add(machine, &reply?)) {
            live.unreachable.insert(machine.name.clone(), why);
        }
    }
    members::read(system, &services, &answers, &mut live);
    let mut components: Vec<_> = system.components.values().filter(|component| scope.includes(component)).collect();
    // The view of a proxy is compared with the states and roles of its servers.
    components.sort_by_key(|component| component.program.is_proxy());
    for component in components {
        let output = |unit: &Id<Unit>| Some((*unit, answers.of(system, *unit, "program").ok()?));
        let outputs = component.units.iter().filter_map(output).collect();
        match component.program {
            Program::Rabbitmq => rabbitmq::read(system, component, &outputs, &mut live),
            Program::Haproxy | Program::Nginx => proxies::read(running, &outputs, &mut live),
            Program::Consul => consul::read(system, component, &outputs, &mut live),
            Program::Application | Program::Service => services::read(system, component, &outputs, &mut live),
        }
    }
    proxies::read_vips(system, &answers, scope, &mut live);
    floating::read(system, &answers, &mut live);
    if scope == Scope::All {
        members::read_strays(system, &answers, &mut live);
        entries::read(system, &entries, &answers, &mut live);
        paths::read(system, &paths, &answers, &mut live);
        drift::read(fleet, system, &services, &answers, &mut live);
        certificates::read(system, &answers, &mut live);
    }
    live.merge_problems();
    live
}

/// The names of a unit's host and of the unit.
pub(super) fn names(system: &System, unit: Id<Unit>) -> (&str, &str) {
    let unit = &system.units[unit];
    (&system.hosts[unit.host].name.value, &unit.name.value)
}
