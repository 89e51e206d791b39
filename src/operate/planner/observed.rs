//! What the hosts have last said of the members.

use super::{Health, Place, Wanted};
use crate::operate::live::{Member, State};

/// Restarts after which a member that is not healthy is in a crash loop. Docker needs a few seconds for them.
const CRASHES: u32 = 3;

/// The state of a cluster. Lists are in the order of [`Wanted::nodes`].
#[derive(Clone, Debug, Default)]
pub struct Observed {
    /// Health, role and restarts.
    pub members: Vec<Member>,
    /// The restarts that each had after the last step.
    pub earlier_restarts: Vec<u32>,
    /// Whether the proxies use the members that the last [`Wait`](super::Wait) of that kind names.
    pub usage: Usage,
    /// Seconds since the last step, for each [`WaitKind`](super::WaitKind).
    pub waited: [u64; 4],
}

/// Whether the proxies use some members.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Usage {
    /// They were not asked.
    #[default]
    Unknown,
    /// They use all.
    Used,
    /// They do not use this one, for this reason.
    Unused(Place, String),
}

impl Observed {
    /// Members without an answer are unknown.
    pub fn of(wanted: &Wanted<'_>, health: &Health) -> Self {
        let members: Vec<Member> =
            wanted.nodes.iter().map(|node| health.0.get(node.place).cloned().unwrap_or_default()).collect();
        Self { earlier_restarts: members.iter().map(|member| member.restarts).collect(), members, ..Self::default() }
    }

    pub(super) fn state(&self, node: usize) -> State {
        self.members[node].state
    }

    /// Whether it has crashed again and again since the last step.
    pub(super) fn is_crashing(&self, node: usize) -> bool {
        let member = &self.members[node];
        member.restarts.saturating_sub(self.earlier_restarts[node]) >= CRASHES
            && (member.state != State::Healthy || member.is_unchecked)
    }
}
