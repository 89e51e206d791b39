//! RabbitMQ and Consul: which queues stay usable, how long their failover takes, and which data is at risk.

mod copies;
mod losses;
mod policies;
mod times;

use rustc_hash::FxHashMap;

use super::cause::Explanation;
use super::names::few;
use super::search::{Failed, Search};
use crate::source::Span;
use crate::system::{Component, Gap, Id, Program, System};
use copies::{Copies, copies};
pub(super) use losses::losses;
use policies::Policies;

/// The queues of all clusters.
#[derive(Debug)]
pub(super) struct Queues {
    /// `net_ticktime` of each cluster, in milliseconds.
    ticks: FxHashMap<Id<Component>, u64>,
    /// The copies of messages in each cluster of brokers.
    copies: FxHashMap<Id<Component>, Vec<Copies>>,
    /// The settings, policies and arguments whose effect is not known.
    pub gaps: Vec<Gap>,
}

impl Queues {
    pub fn of(system: &System) -> Self {
        let ticks = system.settings.values().filter(|claim| claim.key.value == "net_ticktime");
        let ticks =
            ticks.filter_map(|claim| Some((claim.cluster, u64::try_from(claim.value.value.whole()?).ok()? * 1_000)));
        Self { ticks: ticks.collect(), copies: copies(system), gaps: Vec::new() }
    }
}

impl Search<'_, '_> {
    /// Queues that cannot be used after these failures.
    pub fn queue(&self, set: &[Failed]) -> Option<&Copies> {
        self.touched.ends.iter().find_map(|cluster| {
            let component = &self.system().components[*cluster];
            if component.program != Program::Rabbitmq || component.units.len() < 2 {
                return None;
            }
            let down = self.lost(*cluster, set);
            self.times.queues.copies.get(cluster)?.iter().find(|copies| down > copies.tolerates())
        })
    }
}

/// Why these queues cannot be used.
pub(super) fn explain(copies: &Copies) -> Explanation {
    let (copy, brokers) = match copies.count {
        1 => ("one copy of its messages".to_owned(), "one broker"),
        count => (format!("{count} copies of its messages"), "too few brokers"),
    };
    let steps = vec![
        format!("{} cannot be used: its messages are on {brokers}", copies.what),
        "clients that use it wait until the broker is back".to_owned(),
    ];
    let help = "make it a quorum queue (`type=\"quorum\"`), with more replicas if more brokers may fail";
    Explanation { steps, labels: vec![(copies.at, copy)], help: help.to_owned() }
}

/// What is assumed of queues.
pub(super) fn assumptions(system: &System, found: &mut Vec<(String, Span)>) {
    policies(system, found);
    found.extend(queues(system));
}

/// Policies whose names hacc cannot tell.
fn policies(system: &System, found: &mut Vec<(String, Span)>) {
    let mut unread: Vec<_> = Policies::all(system).into_values().filter_map(|policies| policies.unread).collect();
    unread.sort_by_key(|claim| claim.span);
    for claim in unread {
        let text =
            format!("the pattern of the policy `{}` was not read: taken to match every queue", claim.policy.value);
        found.push((text, claim.policy.span));
    }
}

/// Clusters in which clients decide how queues are replicated.
fn queues(system: &System) -> Option<(String, Span)> {
    let copies = copies(system);
    let brokers = system.components.iter().filter(|(_, of)| of.program == Program::Rabbitmq && of.units.len() > 1);
    let open: Vec<_> =
        brokers.filter(|(id, _)| !copies.get(id).is_some_and(|all| all.iter().any(|of| of.by_clients))).collect();
    let names: Vec<&str> = open.iter().map(|(_, component)| component.name.value.as_str()).collect();
    let (_, first) = open.first()?;
    Some((format!("clients of {} declare quorum queues: others are on one broker only", few(&names)), first.name.span))
}
