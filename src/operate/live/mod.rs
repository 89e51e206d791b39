//! Asks the running programs for their state, on their own hosts. No probe changes anything.

use std::collections::BTreeMap;
use std::net::IpAddr;

use crate::check::Checked;
use crate::remote::{Fleet, Unreachable};

/// What to ask.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scope<'a> {
    /// State, role and VIPs of the members of this component: cheap enough to repeat every few seconds.
    Component(&'a str),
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
}

/// A container, or the packages of a node.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Member {
    /// The name of its host.
    pub host: String,
    /// The name of its component.
    pub component: String,
    /// Its health now, not at Docker's last check.
    pub state: State,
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
    /// The name of its component.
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
    /// A database has no primary, or several.
    Primary,
    /// Running members do not see each other.
    Partition,
    /// A broker blocks publishers.
    Alarm,
    /// A queue or database lacks replicas. The members are those that must not stop.
    Replicas,
    /// A proxy does not reach a server.
    ServerDown,
    /// A certificate has expired, or will soon.
    Certificate,
    /// A declared user, policy or other definition is missing or different; an import repairs it.
    MissingDefinition,
    /// A user, policy, member or container is not in the topology.
    Undeclared,
    /// A probe gave no usable answer.
    Unknown,
}

/// Asks all hosts at once, with one script for each. `running` is the topology that they run.
pub fn probe(fleet: &Fleet, running: &Checked, scope: Scope<'_>) -> Live {
    let _ = (fleet, running, scope);
    Live::default()
}
