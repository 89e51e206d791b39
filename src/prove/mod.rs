//! Which failures a cluster survives, for how long its entries are away, and which confirmed data can be lost.
//!
//! For each entry, the [search](search) takes away one thing after another, and then every combination, and asks
//! [`Availability`] what clients still get. The [times](downtime) follow from the timers in the claims.

mod cause;
mod downtime;
mod entries;
mod expect;
mod fault;
mod names;
mod parts;
mod queues;
mod search;
mod times;
mod trial;
mod vips;
mod waits;
mod words;

use crate::derive::Derived;
use crate::derive::availability::Availability;
use crate::diagnostic::Diagnostic;
use crate::source::Span;
use crate::system::{Component, Doubt, Id, System};
use crate::threads;
use crate::values::FailureKind;

pub use downtime::{Downtime, Inputs};
pub use entries::{Entry, entries};
pub use expect::{Missed, Why, missed};
pub use fault::{Fault, Thing};
pub use words::{assumptions, seconds};

use search::Search;
use times::Times;

/// The most failures at once that a search considers.
pub const MOST: u8 = 3;

/// What is asked.
#[derive(Clone, Copy, Debug)]
pub struct Question {
    /// How many things fail at once at most; 1 to [`MOST`].
    pub failures: usize,
    /// Only things of this kind fail; `None`: all.
    pub kind: Option<FailureKind>,
    /// What the files do not tell.
    pub inputs: Inputs,
}

impl Default for Question {
    fn default() -> Self {
        Self { failures: 1, kind: None, inputs: Inputs::default() }
    }
}

/// A finding of `hacc lint` that rules out "yes" for the entries whose path it is on.
#[derive(Clone, Copy, Debug)]
pub struct Defect<'a> {
    /// The finding.
    pub finding: &'a Diagnostic,
    /// What it makes unknown; `None`: it is evidence for "no".
    pub doubt: Option<Doubt>,
}

/// The answer for all entries.
#[derive(Clone, Debug)]
pub struct Proof {
    /// Each entry, in the order of [`entries`].
    pub entries: Vec<Proved>,
    /// What was assumed, with the place that it is about, if any.
    pub assumptions: Vec<(String, Span)>,
}

/// The answer for one entry.
#[derive(Clone, Debug)]
pub struct Proved {
    /// The entry.
    pub entry: Entry,
    /// Each single failure, with its effect. Things that are alike are there once.
    pub cases: Vec<Case>,
    /// The smallest sets of failures that cut clients off; the first one has no failure if the entry does not work at all.
    pub breaking: Vec<Breaking>,
    /// The longest time that clients have to wait after failures that the entry survives.
    pub downtime: Downtime,
    /// What fails before that.
    pub slowest: Option<String>,
    /// How long clients wait if everything stops at once and starts again, as after a power failure. `None`: something has to
    /// be started by hand, or nothing tells.
    pub restart: Option<Downtime>,
    /// Confirmed data that the failures can destroy.
    pub losses: Vec<Loss>,
    /// Services behind it that keep data. hacc does not know their programs, and so not what they can lose.
    pub unknown: Vec<Id<Component>>,
    /// Whether every set of failures was tried.
    pub complete: bool,
}

/// One failure and its effect.
#[derive(Clone, Debug)]
pub struct Case {
    /// How it fails.
    pub fault: Fault,
    /// What can fail in this way, with the same effect.
    pub things: Vec<Thing>,
    /// How long clients wait; `None`: until the failure is repaired.
    pub downtime: Option<Downtime>,
}

/// Failures that cut clients off from an entry.
#[derive(Clone, Debug)]
pub struct Breaking {
    /// How many things fail.
    pub size: usize,
    /// The things, in a few words.
    pub what: String,
    /// The things themselves, for pictures.
    pub things: Vec<Thing>,
    /// The story: what happens, where it is written, and the change that fixes it.
    pub story: Diagnostic,
}

/// Confirmed data that can be lost.
#[derive(Clone, Debug)]
pub struct Loss {
    /// The data: "the messages of queue `orders`".
    pub what: String,
    /// The failures that destroy it.
    pub after: String,
    /// Where it is written that nothing else has the data.
    pub at: Span,
}

impl Proved {
    /// How many failures the entry survives, whichever they are; `None`: it does not work without any.
    #[must_use]
    pub fn survives(&self, failures: usize) -> Option<usize> {
        self.breaking.first().map_or(Some(failures), |breaking| breaking.size.checked_sub(1))
    }
}

/// Answers `question` for every entry.
#[must_use]
pub fn prove(system: &System, derived: &Derived, question: &Question) -> Proof {
    let availability = Availability::of(system, derived);
    let entries = entries(system, derived);
    let times = Times::of(system, question.inputs);
    let prove = |entry| Search::new(&availability, &times, &entry, question).run(entry);
    let proved = threads::map(entries, prove);
    let assumptions = assumptions(system, question, &proved);
    Proof { entries: proved, assumptions }
}
