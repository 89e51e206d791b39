//! Whether the cluster does what its topology expects of it.

use std::collections::BTreeMap;

use rustc_hash::FxHashMap;

use crate::derive::Derived;
use crate::diagnostic::Diagnostic;
use crate::system::{Doubt, ExpectClaim, System};
use crate::values::FailureKind;

use super::words::seconds;
use super::{Breaking, Cause, Defect, Downtime, Entry, Inputs, Loss, Proved, Prover, Question, entries};

/// An expectation that the cluster does not meet, at one entry.
#[derive(Clone, Debug)]
pub struct Missed<'a> {
    /// The expectation.
    pub expect: &'a ExpectClaim,
    /// The entry; empty if there is none with this name.
    pub entry: String,
    /// Why.
    pub why: Why,
}

/// Why an expectation is not met.
#[derive(Clone, Debug)]
pub enum Why {
    /// No entry has the name; the names that exist.
    NoEntry(Vec<String>),
    /// These failures cut clients off.
    Breaks(Box<Breaking>),
    /// Clients wait longer, after this failure.
    Slow(Downtime, String),
    /// Confirmed data can be lost.
    Loses(Loss),
    /// An error on the path, or something that is not understood.
    Open(Cause),
}

/// Checks every `expect`, in their order.
#[must_use]
pub fn missed<'a>(system: &'a System, derived: &Derived, defects: &[Defect<'_>], inputs: Inputs) -> Vec<Missed<'a>> {
    if system.expects.is_empty() {
        return Vec::new();
    }
    let prover = Prover::new(system, derived, defects, inputs);
    let entries = entries(system, derived);
    let mut named: FxHashMap<&str, Vec<&Entry>> = FxHashMap::default();
    for entry in &entries {
        for name in &entry.names {
            named.entry(name).or_default().push(entry);
        }
    }
    // Several expectations may ask the same.
    let mut answers: BTreeMap<(&str, usize, Option<&str>), Worst> = BTreeMap::new();
    let mut missed = Vec::new();
    for expect in &system.expects {
        let name = expect.entry.value.as_str();
        let Some(own) = named.get(name) else {
            let why = Why::NoEntry(entries.iter().take(NAMED + 1).map(|entry| entry.name.clone()).collect());
            missed.push(Missed { expect, entry: String::new(), why });
            continue;
        };
        let question = Question { failures: expect.failures, kind: expect.kind, inputs };
        let worst = answers
            .entry((name, expect.failures, expect.kind.map(FailureKind::word)))
            .or_insert_with(|| Worst::of(own.iter().map(|entry| prover.answer((*entry).clone(), &question))));
        missed.extend(worst.against(expect).map(|(entry, why)| Missed { expect, entry, why }));
    }
    missed
}

/// The worst answers for the entries of one name, each with its entry.
#[derive(Default)]
struct Worst {
    breaks: Option<(String, Breaking)>,
    slowest: Option<(String, Downtime, String)>,
    loses: Option<(String, Loss)>,
    /// The first error, and the first gap of each kind.
    causes: BTreeMap<Option<Doubt>, (String, Cause)>,
}

impl Worst {
    fn of(all: impl Iterator<Item = Proved>) -> Self {
        let mut worst = Self::default();
        for proved in all {
            let name = &proved.entry.name;
            if worst.breaks.is_none() {
                worst.breaks = proved.breaking.first().map(|breaking| (name.clone(), breaking.clone()));
            }
            if worst.slowest.as_ref().is_none_or(|(_, downtime, _)| proved.downtime.worst > downtime.worst) {
                worst.slowest = Some((name.clone(), proved.downtime, proved.slowest.clone().unwrap_or_default()));
            }
            if worst.loses.is_none() {
                worst.loses = proved.losses.first().map(|loss| (name.clone(), loss.clone()));
            }
            for cause in proved.errors.iter().chain(&proved.gaps) {
                worst.causes.entry(cause.doubt).or_insert_with(|| (name.clone(), cause.clone()));
            }
        }
        worst
    }

    /// The first thing that contradicts an expectation, and its entry.
    fn against(&self, expect: &ExpectClaim) -> Option<(String, Why)> {
        if let Some((entry, breaking)) = &self.breaks {
            return Some((entry.clone(), Why::Breaks(Box::new(breaking.clone()))));
        }
        if let (Some(worst), Some((entry, downtime, after))) = (&expect.away, &self.slowest)
            && downtime.worst > worst.value
        {
            return Some((entry.clone(), Why::Slow(*downtime, after.clone())));
        }
        if let Some((entry, loss)) = expect.keeps.and(self.loses.as_ref()) {
            return Some((entry.clone(), Why::Loses(loss.clone())));
        }
        let asked = [Some(Doubt::Survival), expect.keeps.map(|_| Doubt::Data), expect.away.map(|_| Doubt::Downtime)];
        let (entry, cause) =
            self.causes.values().find(|(_, cause)| asked.iter().flatten().any(|of| cause.concerns(*of)))?;
        Some((entry.clone(), Why::Open(cause.clone())))
    }
}

/// How many entries are named if the right one is not there.
const NAMED: usize = 8;

impl Missed<'_> {
    /// Whether nothing contradicts the expectation, and nothing proves it.
    #[must_use]
    pub const fn is_unknown(&self) -> bool {
        matches!(&self.why, Why::Open(cause) if cause.doubt.is_some())
    }

    /// What is wrong, with its places.
    #[must_use]
    pub fn told(&self) -> Diagnostic {
        let (expect, entry) = (self.expect, &self.entry);
        let at = expect.entry.span;
        let new = |message: String| Diagnostic::new("expectation-unmet", message);
        match &self.why {
            Why::NoEntry(names) => {
                let named: Vec<&str> = names.iter().map(String::as_str).take(NAMED).collect();
                let more = if names.len() > NAMED { " and others" } else { "" };
                let help = match named.as_slice() {
                    [] => "publish a port for clients, or remove the `expect`".to_owned(),
                    named => format!("the entries are `{}`{more}", named.join("`, `")),
                };
                new(format!("no entry for clients has the name `{}`", expect.entry.value))
                    .label(at, "not a published port, and not a VIP")
                    .note("this `expect` checks nothing")
                    .help(help)
            }
            Why::Breaks(breaking) => {
                let story = &breaking.story;
                let mut told = new(story.message.clone()).label(at, "expected here");
                let others = story.labels.iter().filter(|label| label.span != at && label.span != self.expect.span);
                told.labels.extend(others.cloned());
                Diagnostic { note: story.note.clone(), help: story.help.clone(), ..told }
            }
            Why::Slow(downtime, after) => {
                let expected = expect.away.as_ref().map_or(0, |downtime| downtime.value);
                let (worst, typical) = (seconds(downtime.worst), seconds(downtime.typical));
                new(format!("the downtime of `{entry}` can be {worst}, and at most {} is expected", seconds(expected)))
                    .label(expect.away.as_ref().map_or(at, |downtime| downtime.span), format!("it can take {worst}"))
                    .note(format!("if {after}, the worst case is {worst}; the longest typical downtime is {typical}"))
                    .help("allow more time, name a kind= of failure, or shorten the timers; `hacc prove --format json` has the time of each failure")
            }
            Why::Loses(loss) => new(format!("`{entry}` can lose {}", loss.what))
                .label(expect.keeps.unwrap_or(at), "expected here")
                .label(loss.at, "there are no other copies")
                .note(format!("this data is at risk if {}", loss.after))
                .help("keep more copies, on hosts that do not fail together, or name a kind= of failure"),
            Why::Open(cause) => {
                let (message, at) = match cause.doubt {
                    None => (format!("`{entry}` has an error on its path"), at),
                    Some(Doubt::Data) => {
                        (format!("hacc cannot prove that `{entry}` loses nothing"), expect.keeps.unwrap_or(at))
                    }
                    Some(_) => (format!("hacc cannot prove what is expected of `{entry}`"), at),
                };
                let help = if self.is_unknown() {
                    "change that line or expect less; or test the failover yourself, and `allow` this finding"
                } else {
                    "fix that error"
                };
                new(message).label(at, "expected here").label(cause.at, "the cause").note(cause.line()).help(help)
            }
        }
    }
}
