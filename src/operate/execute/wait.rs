//! Waits, each with a limit and a message about what is missing.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::PoisonError;
use std::time::{Duration, Instant};

use super::{Executor, Stop};
use crate::check::Checked;
use crate::operate::live::{self, Live, ProblemKind, Scope, State};
use crate::operate::member::{Place, names};
use crate::operate::state::LIMIT;
use crate::operate::task::Gate;

/// The shortest pause between two probes.
const PAUSE: Duration = Duration::from_secs(1);

/// The shortest time between two messages of one wait; four times as long if nothing has changed.
const QUIET: Duration = Duration::from_secs(8);

/// Seconds for other members to recover before a stop, and for proxies and VIPs after the last step.
pub(super) const SETTLE_SECONDS: u64 = 120;

/// After this many probes without a process, a member will not become healthy.
const DOWN_PROBES: u32 = 20;

impl Executor<'_> {
    /// Asks until nothing is `missing`. Returns what is still missing at the limit.
    pub(super) fn poll(
        &self,
        seconds: u64,
        mut missing: impl FnMut() -> Result<Option<Stop>, Stop>,
    ) -> Result<Option<Stop>, Stop> {
        let (limit, start) = (self.console.timeout().unwrap_or(seconds), Instant::now());
        let (mut said, mut said_at) = (String::new(), start);
        let mut asked = start;
        while let Some(Stop { cause, logs }) = missing()? {
            self.require_uninterrupted()?;
            let waited = start.elapsed().as_secs();
            if waited >= limit {
                return Ok(Some(Stop { cause: format!("after {limit} s: {cause}"), logs }));
            }
            if said.is_empty() || said_at.elapsed() >= QUIET * if said == cause { 4 } else { 1 } {
                self.say(&format!("      waiting ({waited} of {limit} s): {cause}"));
                (said, said_at) = (cause, Instant::now());
            }
            // Slow probes mean a busy host, on which they would delay the start that they wait for.
            std::thread::sleep((asked.elapsed() * 2).clamp(PAUSE, PAUSE * 5));
            asked = Instant::now();
        }
        Ok(None)
    }

    /// Waits until members are healthy.
    pub fn wait_healthy(&self, places: &BTreeSet<Place>) -> Result<(), Stop> {
        self.wait(places, |state| state == State::Healthy)?.map_or(Ok(()), Err)
    }

    /// Waits until members have had their time to start. The following tasks may be what they lack.
    pub fn wait_started(&self, places: &BTreeSet<Place>) -> Result<(), Stop> {
        self.wait(places, |state| state != State::Starting).map(drop)
    }

    fn wait(&self, places: &BTreeSet<Place>, is_ready: fn(State) -> bool) -> Result<Option<Stop>, Stop> {
        let member = |place: &Place| self.observer.members.get(place);
        let mut left: BTreeSet<Place> =
            places.iter().filter(|place| self.hosts.contains_key(&place.host)).cloned().collect();

        let mut down: BTreeMap<Place, u32> = BTreeMap::new();
        self.poll(places.iter().filter_map(member).map(|member| member.start_seconds).max().unwrap_or(0), || {
            let health = self.observer.ask(self.fleet, &left);
            left.extract_if(.., |place| is_ready(health.state(place))).for_each(|place| self.rises(&place));
            // A probe can be too slow on a busy host. Only a host that is cut off ends the wait.
            if let Some(place) = left.iter().find(|place| health.state(place) == State::Unknown) {
                self.call(&place.host, ":", LIMIT)?;
            }
            for place in left.iter().filter(|place| health.is_down(place)) {
                if *down.entry(place.clone()).and_modify(|n| *n += 1).or_insert(1) >= DOWN_PROBES {
                    return Err(Stop { cause: health.faults([place]), logs: [place.clone()].into() });
                }
            }
            Ok((!left.is_empty()).then(|| Stop { cause: health.faults(&left), logs: left.clone() }))
        })
    }

    /// Notes that the proxies can see a member's recovery from now on.
    pub(super) fn rises(&self, place: &Place) {
        let rise = Duration::from_millis(self.observer.members.get(place).map_or(0, |member| member.rise_ms));
        let risen = Instant::now() + rise.min(Duration::from_secs(SETTLE_SECONDS));
        self.rising.lock().unwrap_or_else(PoisonError::into_inner).insert(place.clone(), risen);
    }

    /// Gives the proxies the time that they need to notice the other nodes of a gate.
    pub(super) fn wait_risen(&self, gate: &Gate) {
        let rising = self.rising.lock().unwrap_or_else(PoisonError::into_inner).clone();
        let risen = gate.others.iter().filter_map(|place| rising.get(place)).max();
        if let Some(pause) = risen.and_then(|risen| risen.checked_duration_since(Instant::now())) {
            self.say(&format!("      waiting {} s, until the proxies use the other nodes again", pause.as_secs() + 1));
            std::thread::sleep(pause);
        }
    }

    /// Waits until members may stop.
    pub(super) fn pass(&self, gate: &Gate) -> Result<(), Stop> {
        let Some(member) = gate.stopping.first().and_then(|place| self.observer.members.get(place)) else {
            return Ok(());
        };
        self.wait_used(gate)?;
        let closed = self.poll(SETTLE_SECONDS, || {
            let health = self.observer.ask(self.fleet, gate.stopping.iter().chain(&gate.others));
            let cause = format!(
                "`{}` needs {}, because {}",
                member.component,
                names(&gate.stopping),
                health.faults(&gate.others)
            );
            let logs = gate.others.iter().filter(|place| health.state(place) != State::Healthy).cloned().collect();
            Ok((!gate.is_open(&health, member.may_vote())).then_some(Stop { cause, logs }))
        })?;
        closed.map_or(Ok(()), Err)
    }

    /// Waits until VIPs, proxies and primaries have followed the members. Returns the state then, or at the limit.
    pub fn settle(&self, running: &Checked) -> Result<Live, Stop> {
        let mut live = Live::default();
        self.poll(SETTLE_SECONDS, || {
            live = live::probe(self.fleet, running, Scope::All);
            // A server stays down as long as its host is lost or drained.
            let is_whole = live.members.values().all(|member| !matches!(member.state, State::Unknown | State::Stopped));
            let first = live
                .problems
                .iter()
                .find(|of| of.kind.affects_clients() || is_whole && of.kind == ProblemKind::ServerDown);
            Ok(first.map(|problem| problem.message.clone().into()))
        })?;
        Ok(live)
    }
}
