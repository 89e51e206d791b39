//! The pauses of a wait, with a message about what is missing.

use std::time::{Duration, Instant};

use super::Executor;
use crate::check::Checked;
use crate::operate::live::{self, Live, ProblemKind, Scope, State};
use crate::operate::planner::{SETTLE_SECONDS, Stop};

/// The shortest pause between two probes.
const PAUSE: Duration = Duration::from_secs(1);

/// The shortest time between two messages of one wait; four times as long if nothing has changed.
const QUIET: Duration = Duration::from_secs(8);

/// The time since a step.
pub(super) struct Clock {
    start: Instant,
    /// The seconds that were returned.
    counted: u64,
    /// When the last pause ended.
    asked: Instant,
    /// The last message.
    said: Option<(String, Instant)>,
}

impl Clock {
    pub fn new() -> Self {
        Self { start: Instant::now(), counted: 0, asked: Instant::now(), said: None }
    }

    /// Pauses. Returns the seconds since the start, or since the last pause.
    pub fn pause(&mut self, executor: &Executor<'_>, cause: &str, waited: u64, limit: u64) -> Result<u64, Stop> {
        executor.require_uninterrupted()?;
        if self.said.as_ref().is_none_or(|(said, at)| at.elapsed() >= QUIET * if said == cause { 4 } else { 1 }) {
            executor.say(&format!("      waiting ({waited} of {limit} s): {cause}"));
            self.said = Some((cause.to_owned(), Instant::now()));
        }
        // Slow probes mean a busy host, on which they would delay the start that they wait for.
        std::thread::sleep((self.asked.elapsed() * 2).clamp(PAUSE, PAUSE * 5));
        self.asked = Instant::now();
        let total = self.start.elapsed().as_secs();
        Ok(total - std::mem::replace(&mut self.counted, total))
    }
}

impl Executor<'_> {
    /// Waits until `missing` names nothing, for at most so many seconds unless the operator has set a limit.
    pub fn wait_until(&self, seconds: u64, missing: impl Fn() -> Option<String>) -> Result<(), Stop> {
        let (limit, mut clock, mut waited) = (self.console.timeout().unwrap_or(seconds), Clock::new(), 0);
        while let Some(cause) = missing() {
            if waited >= limit {
                return Err(format!("after {waited} s, {cause}").into());
            }
            waited += clock.pause(self, &cause, waited, limit)?;
        }
        Ok(())
    }

    /// Waits until VIPs, proxies and primaries have followed the members. Returns the state then, or at the limit.
    pub fn settle(&self, running: &Checked) -> Result<Live, Stop> {
        let (limit, mut clock, mut waited) = (self.console.timeout().unwrap_or(SETTLE_SECONDS), Clock::new(), 0);
        loop {
            let live = live::probe(self.fleet, running, Scope::All);
            // A server stays down as long as its host is lost or drained.
            let is_whole = live.members.values().all(|member| !matches!(member.state, State::Unknown | State::Stopped));
            let mut problems = live.problems.iter();
            match problems.find(|of| of.kind.affects_clients() || is_whole && of.kind == ProblemKind::ServerDown) {
                Some(problem) if waited < limit => waited += clock.pause(self, &problem.message, waited, limit)?,
                _ => return Ok(live),
            }
        }
    }
}
