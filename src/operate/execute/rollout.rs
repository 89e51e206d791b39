//! Limits a bad release to one node: the next node stops only after the changed ones serve requests.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, PoisonError};

use super::wait::SETTLE_SECONDS;
use super::{Executor, Stop};
use crate::check::Checked;
use crate::operate::Cluster;
use crate::operate::build::Build;
use crate::operate::live::{State, serving};
use crate::operate::member::Place;
use crate::operate::state::Run;
use crate::operate::task::{Command, Gate, Kind, Task};

/// How far a change has come.
pub(super) struct Rollout<'a> {
    target: &'a Checked,
    /// The generations in use.
    earlier: Vec<&'a Build>,
    /// The members that have their new files, and whether they have started with them.
    changed: Mutex<BTreeMap<Place, bool>>,
}

impl<'a> Rollout<'a> {
    pub fn new(cluster: &'a Cluster<'_>) -> Self {
        let builds = cluster.journal.in_use().filter_map(|number| cluster.builds.get(&number));
        Self { target: &cluster.target.side.checked, earlier: builds.collect(), changed: Mutex::default() }
    }

    /// Notes a command that has succeeded.
    pub fn record(&self, host: &str, command: &Command) {
        let mut changed = self.changed.lock().unwrap_or_else(PoisonError::into_inner);
        for service in &command.files {
            *changed.entry(Place::new(host, service)).or_default() |= command.starts.contains(service);
        }
    }
}

impl Executor<'_> {
    /// Notes what unfinished runs have changed and `left` does not change again. So neither a second attempt nor an
    /// unrelated edit gets past the node at which they stopped.
    pub fn inherit(&self, unfinished: &[Run], left: &[Task]) {
        for task in unfinished.iter().flat_map(|run| run.tasks.iter().take(run.done)) {
            task.commands.iter().for_each(|command| self.rollout.record(&task.host, command));
        }
        let mut changed = self.rollout.changed.lock().unwrap_or_else(PoisonError::into_inner);
        for place in left.iter().filter(|task| task.kind != Kind::Complete).flat_map(Task::changed) {
            changed.remove(&place);
        }
    }

    /// Waits until those of a gate's other nodes that this change has started are in use.
    pub(super) fn wait_used(&self, gate: &Gate) -> Result<(), Stop> {
        let changed = self.rollout.changed.lock().unwrap_or_else(PoisonError::into_inner).clone();
        let is_fresh = |place: &&Place| changed.get(*place) == Some(&true) && self.hosts.contains_key(&place.host);
        let fresh: Vec<&Place> = gate.others.iter().filter(is_fresh).collect();
        if fresh.is_empty() {
            self.wait_risen(gate);
            return Ok(());
        }
        let stop = |(name, why): (String, String)| Stop {
            cause: format!("{name} has not served since its change, so hacc changes no further node: {why}"),
            logs: fresh.iter().filter(|place| place.service == name).map(|place| (*place).clone()).collect(),
        };
        let mut servers = BTreeSet::new();
        let unready = self.poll(SETTLE_SECONDS, || {
            let health = self.observer.ask(self.fleet, fresh.iter().copied().chain(&gate.stopping));
            servers.clear();
            // A node that does not serve either can only gain, and the changed ones may be waiting for it.
            if gate.stopping.iter().all(|place| !matches!(health.state(place), State::Healthy | State::Unknown)) {
                return Ok(None);
            }
            if let Some(place) = fresh.iter().find(|of| health.is_down(of) || health.state(of) == State::Unknown) {
                return Ok(Some(stop((place.service.clone(), health.faults([*place])))));
            }
            let members = fresh.iter().filter_map(|place| Some((place.service.as_str(), health.0.get(*place)?)));
            // A database that tells its role has answered a login.
            let members = members.filter(|(_, of)| of.state == State::Healthy && of.role.is_none());
            let members: BTreeMap<_, _> = members.map(|(name, of)| (name, of.is_unchecked)).collect();
            servers.extend(members.keys().copied());
            let late = serving::not_ready(self.fleet, self.rollout.target, &members).map(stop);
            late.iter().flat_map(|late| &late.logs).for_each(|place| self.rises(place));
            Ok(late)
        })?;
        unready.map_or(Ok(()), Err)?;
        // Until its next check, a proxy has only its opinion of the old process.
        self.wait_risen(gate);
        let is_outdated = |host: &str, proxy: &str| {
            let is_packaged = self.fleet.machines.get(host).is_some_and(|machine| machine.packages);
            let folder = format!("{host}/{}", if is_packaged { "etc" } else { proxy });
            !changed.contains_key(&Place::new(host, proxy))
                && self.rollout.earlier.iter().any(|old| old.files.of(&folder).ne(self.files.of(&folder)))
        };
        let earlier: Vec<_> = self.rollout.earlier.iter().map(|old| &*old.side.checked).collect();
        let unused = || Ok(serving::unused(self.fleet, &earlier, self.rollout.target, &servers, is_outdated).map(stop));
        self.poll(SETTLE_SECONDS, unused)?.map_or(Ok(()), Err)
    }
}
