//! Which failures a cluster survives, the downtime of its entries, and the data at risk.
//!
//! For each entry, the [search](search) takes away one thing after another, and then every combination, and asks
//! [`Availability`] what clients still get. The [times](downtime) follow from the timers in the claims.
//!
//! The model assumes the best of what it does not understand, so a "no" has evidence. Each such assumption is a [gap](gaps), and
//! turns "yes" into "unknown".

mod affected;
mod answer;
mod cause;
mod downtime;
mod entries;
mod expect;
mod fault;
mod forecast;
mod gaps;
mod layers;
mod names;
mod parts;
mod queues;
mod routes;
mod search;
mod services;
mod sets;
mod stores;
mod times;
mod trial;
mod verdict;
mod vips;
mod waits;
mod witnesses;
mod words;

use std::collections::BTreeSet;

use crate::derive::Derived;
use crate::derive::availability::Availability;
use crate::diagnostic::Diagnostic;
use crate::system::{Doubt, Form, Id, Part, System, Unit};
use crate::threads;
use crate::values::FailureKind;

pub use answer::{Behind, Breaking, Case, Cause, Loss, Proof, Proved, Verdict};
pub use downtime::{Downtime, Inputs};
pub use entries::{Entry, entries};
pub use expect::{Missed, Why, missed};
pub use fault::{Fault, Thing};
pub use forecast::{Forecast, Observed, forecast};
pub use words::seconds;

use gaps::Causes;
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
    /// Whether it concerns only the innermost section around its place, and not the whole file or component.
    pub is_local: bool,
}

/// A system with the indexes that all questions share.
struct Prover<'a> {
    availability: Availability<'a>,
    times: Times<'a>,
    causes: Causes,
}

impl<'a> Prover<'a> {
    fn new(system: &'a System, derived: &'a Derived, defects: &[Defect<'_>], inputs: Inputs) -> Self {
        let times = Times::of(system, inputs);
        let kept = &times.stores;
        let own = [
            vips::gaps(system),
            services::gaps(system, kept),
            stores::gaps(system, kept),
            layers::gaps(system, defects),
            witnesses::gaps(system),
        ];
        let gaps = system.gaps.iter().chain(&times.queues.gaps).chain(own.iter().flatten());
        Self { availability: Availability::of(system, derived), causes: Causes::of(system, gaps, defects), times }
    }

    fn answer(&self, entry: Entry, question: &Question) -> Proved {
        Search::new(self, &entry, question).run(entry)
    }
}

/// Answers `question` for every entry.
#[must_use]
pub fn prove(system: &System, derived: &Derived, defects: &[Defect<'_>], question: &Question) -> Proof {
    let prover = Prover::new(system, derived, defects, question.inputs);
    let mut singles = singles(system);
    let answers = threads::map(entries(system, derived), |entry| {
        let search = Search::new(&prover, &entry, question);
        let used: Vec<Id<Unit>> = search.touched.units.iter().copied().filter(|unit| singles.contains(unit)).collect();
        (search.run(entry), used)
    });
    let (entries, used): (Vec<Proved>, Vec<_>) = answers.into_iter().unzip();
    for unit in used.iter().flatten() {
        singles.remove(unit);
    }
    let assumptions = words::assumptions(&prover.times, &entries);
    Proof { entries, singles: singles.into_iter().collect(), assumptions }
}

/// The answers for single failures, only of the entries of clusters that have none of the `defects` on their path.
#[must_use]
pub fn prove_clusters(system: &System, derived: &Derived, defects: &[Defect<'_>]) -> Vec<Proved> {
    let question = Question::default();
    let prover = Prover::new(system, derived, defects, question.inputs);
    let answers = threads::map(entries(system, derived), |entry| {
        let search = Search::new(&prover, &entry, &question);
        let has_defect = search.causes.iter().any(|(_, cause)| cause.rule.is_some());
        (!has_defect && search.is_of_cluster(&entry)).then(|| search.run(entry))
    });
    answers.into_iter().flatten().collect()
}

/// Gaps that leave the failover of these parts open: their own, and those of the entries that use them. In no order.
#[must_use]
pub fn open_parts(system: &System, derived: &Derived) -> Vec<(Vec<Part>, Vec<Cause>)> {
    let question = Question::default();
    let prover = Prover::new(system, derived, &[], question.inputs);
    let mut all: Vec<(Vec<Part>, Vec<Cause>)> = threads::map(entries(system, derived), |entry| {
        let search = Search::new(&prover, &entry, &question);
        let gaps = if search.is_of_cluster(&entry) { search.gaps(entry) } else { Vec::new() };
        (search.touched.units.iter().copied().map(Part::Unit).collect(), gaps)
    });
    all.extend(prover.causes.by_part().map(|(part, gaps)| (vec![part], gaps.to_vec())));
    all.retain_mut(|(_, gaps)| {
        gaps.retain(|gap| gap.concerns(Doubt::Survival));
        !gaps.is_empty()
    });
    all
}

/// The nodes that are the only one of their component, without tasks and witnesses. Files do not tell which services stand in for each other.
fn singles(system: &System) -> BTreeSet<Id<Unit>> {
    let mut others = system.tasks();
    others.extend(system.operations.keys().flat_map(|id| system.witnesses(*id)));
    let lasting = system.components.iter().filter(|(id, _)| system.form == Form::Topology && !others.contains(id));
    lasting.filter(|(_, component)| component.units.len() == 1).map(|(_, component)| component.units[0]).collect()
}
