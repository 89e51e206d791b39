//! How long clients wait.

use crate::system::Program;

/// A time, in milliseconds. It depends on when in its interval a check or an advert was due.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Downtime {
    /// The longest time.
    pub worst: u64,
    /// The middle of the possible times.
    pub typical: u64,
}

impl Downtime {
    /// Anything between these.
    #[must_use]
    pub const fn between(least: u64, worst: u64) -> Self {
        Self { worst, typical: least.midpoint(worst) }
    }

    /// This and another wait, one after the other.
    #[must_use]
    pub const fn then(self, other: Self) -> Self {
        Self { worst: self.worst.saturating_add(other.worst), typical: self.typical.saturating_add(other.typical) }
    }

    /// This and another wait at the same time.
    #[must_use]
    pub fn with(self, other: Self) -> Self {
        Self { worst: self.worst.max(other.worst), typical: self.typical.max(other.typical) }
    }
}

/// What decides an answer and is in no file.
#[derive(Clone, Copy, Debug)]
pub struct Inputs {
    /// Milliseconds from the start of a container until its program serves, in the order of [`Program::ALL`].
    pub boot: [u64; Program::ALL.len()],
    /// Milliseconds that a client waits for an answer before it reconnects.
    pub client: u64,
    /// The most sets of failures of one size that are tried for an entry; 1 or more.
    pub sets: usize,
}

impl Default for Inputs {
    fn default() -> Self {
        Self { boot: Program::ALL.map(|program| program.info().boot), client: 10_000, sets: 50_000 }
    }
}

impl Inputs {
    /// Milliseconds that a program needs to start.
    #[must_use]
    pub fn boot_of(&self, program: Program) -> u64 {
        Program::ALL.iter().position(|known| *known == program).map_or(0, |n| self.boot[n])
    }

    /// Sets the time that a program needs to start; false: there is no such program.
    pub fn set_boot(&mut self, program: &str, time: u64) -> bool {
        let place = Program::ALL.iter().position(|known| known.word() == program);
        if let Some(place) = place {
            self.boot[place] = time;
        }
        place.is_some()
    }
}
