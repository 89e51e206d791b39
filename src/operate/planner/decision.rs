//! The answers of the planner, and the consent that limits them.

use std::collections::BTreeSet;

use super::{Place, Step};

/// What a run does next.
#[derive(Debug)]
pub enum Decision<'a> {
    /// Run these, on different hosts, at once.
    Do(Vec<Work<'a>>),
    /// Observe again after a pause.
    Wait(Wait),
    /// Put all files in place, and record the generation as installed.
    Commit,
    /// End with an error.
    Refuse(Stop),
    /// The goal is reached.
    Done,
}

/// A step as it runs: without the commands that the state of its members makes needless.
#[derive(Clone, Debug)]
pub struct Work<'a> {
    /// What is done.
    pub step: Step<'a>,
    /// Its position in [`Wanted::steps`](super::Wanted::steps); `None`: the planner has added it.
    pub position: Option<usize>,
    /// An outage that no route announces.
    pub outage: Option<String>,
}

/// A reason to wait.
#[derive(Debug)]
pub struct Wait {
    /// For what.
    pub kind: WaitKind,
    /// The positions of the members.
    pub nodes: Vec<usize>,
    /// What is missing, for people.
    pub cause: String,
    /// In seconds.
    pub limit: u64,
}

/// What a run can wait for. Each kind has its own time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WaitKind {
    /// Members have had their time to start.
    Start,
    /// Members are healthy.
    Health,
    /// Enough other members are healthy for one to stop.
    Gate,
    /// The proxies use members.
    Usage,
}

/// Why a run stops.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Stop {
    /// For people; not redacted.
    pub cause: String,
    /// The members whose logs may tell more.
    pub logs: BTreeSet<Place>,
    /// What the operator can do.
    pub way_out: WayOut,
}

/// What helps after a run has stopped.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum WayOut {
    /// Remove the cause and run it again, or roll back.
    #[default]
    Retry,
    /// The same; or repair these members, or bring these hosts back.
    Repair {
        /// They fail, and the awaited members may need them.
        members: Box<[Place]>,
        /// They have such members, and are not contacted.
        lost: BTreeSet<String>,
        /// The change removes them, and they still count for the majority. They can stay, or return with their data.
        removed: Box<[Place]>,
        /// Whether an upgrade waits for them. A change without it can repair them first.
        is_upgrade: bool,
    },
    /// Remove this member, which may count for the majority or have the only copy of messages.
    Remove(Place),
    /// End the maintenance of this host.
    Undrain(String),
    /// Repair the hook of the step with this id, or leave it out.
    Hook(String),
    /// Run it again, and consent to the new plan.
    Consent,
}

impl From<String> for Stop {
    fn from(cause: String) -> Self {
        Self { cause, ..Self::default() }
    }
}

/// What the operator has agreed to.
#[derive(Clone, Debug, Default)]
pub struct Consent {
    /// The ids of the irreversible steps. `None`: all.
    pub irreversible: Option<BTreeSet<String>>,
    /// The [outages](Work::outage). `None`: all.
    pub outages: Option<BTreeSet<String>>,
    /// Seconds for each wait, instead of its own limit.
    pub timeout: Option<u64>,
}

impl Consent {
    /// Why some work needs another question.
    pub(super) fn lacks(&self, work: &Work<'_>) -> Option<Stop> {
        let task = &work.step.task;
        let is_missing =
            |all: &Option<BTreeSet<String>>, item: &String| all.as_ref().is_some_and(|all| !all.contains(item));
        let cause = if task.irreversible && is_missing(&self.irreversible, &task.id) {
            format!("the next step is irreversible, and was not in the plan: on {}, {}", task.host, task.what)
        } else {
            format!(
                "the plan did not announce that {}",
                work.outage.as_ref().filter(|of| is_missing(&self.outages, of))?
            )
        };
        Some(Stop { way_out: WayOut::Consent, ..cause.into() })
    }
}
