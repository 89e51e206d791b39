//! Whether the cluster does what its topology expects of it.

use std::collections::BTreeMap;

use rustc_hash::FxHashMap;

use crate::derive::Derived;
use crate::derive::availability::Availability;
use crate::diagnostic::Diagnostic;
use crate::source::Spanned;
use crate::system::{ExpectClaim, System};
use crate::values::FailureKind;

use super::search::Search;
use super::times::Times;
use super::words::seconds;
use super::{Breaking, Downtime, Entry, Inputs, Loss, Proved, Question, entries};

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
    Unknown(Vec<String>),
    /// These failures cut clients off.
    Breaks(Box<Breaking>),
    /// Clients wait longer, after this failure.
    Slow(Downtime, String),
    /// Confirmed data can be lost.
    Loses(Loss),
    /// hacc does not know what this service can lose.
    NotKnown(Spanned<String>),
    /// There are too many sets of failures to try all.
    NotTried,
}

/// Checks every `expect`, in their order.
#[must_use]
pub fn missed<'a>(system: &'a System, derived: &Derived, inputs: Inputs) -> Vec<Missed<'a>> {
    if system.expects.is_empty() {
        return Vec::new();
    }
    let availability = Availability::of(system, derived);
    let times = Times::of(system, inputs);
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
            let why = Why::Unknown(entries.iter().take(NAMED + 1).map(|entry| entry.name.clone()).collect());
            missed.push(Missed { expect, entry: String::new(), why });
            continue;
        };
        let question = Question { failures: expect.failures, kind: expect.kind, inputs };
        let worst = answers.entry((name, expect.failures, expect.kind.map(FailureKind::word))).or_insert_with(|| {
            let run = |entry: &&Entry| Search::new(&availability, &times, entry, &question).run((*entry).clone());
            Worst::of(system, own.iter().map(run))
        });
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
    unknown: Option<(String, Spanned<String>)>,
    incomplete: Option<String>,
}

impl Worst {
    fn of(system: &System, all: impl Iterator<Item = Proved>) -> Self {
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
            if worst.unknown.is_none() {
                worst.unknown = proved.unknown.first().map(|id| (name.clone(), system.components[*id].name.clone()));
            }
            if !proved.complete {
                worst.incomplete.get_or_insert_with(|| name.clone());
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
        if let Some((entry, service)) = expect.keeps.and(self.unknown.as_ref()) {
            return Some((entry.clone(), Why::NotKnown(service.clone())));
        }
        Some((self.incomplete.clone()?, Why::NotTried))
    }
}

/// How many entries are named if the right one is not there.
const NAMED: usize = 8;

impl Missed<'_> {
    /// What is wrong, with its places.
    #[must_use]
    pub fn told(&self) -> Diagnostic {
        let (expect, entry) = (self.expect, &self.entry);
        let at = expect.entry.span;
        let new = |message: String| Diagnostic::new("expectation-unmet", message);
        match &self.why {
            Why::Unknown(names) => {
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
                new(format!("clients of `{entry}` can wait {worst}, and {} are expected", seconds(expected)))
                    .label(expect.away.as_ref().map_or(at, |downtime| downtime.span), format!("it can take {worst}"))
                    .note(format!("if {after}, clients wait {typical} in most cases, and {worst} at most"))
                    .help("allow more time, name a kind= of failure, or shorten the timers; `hacc prove --format json` has the time of each failure")
            }
            Why::Loses(loss) => new(format!("`{entry}` can lose {}", loss.what))
                .label(expect.keeps.unwrap_or(at), "expected here")
                .label(loss.at, "there are no other copies")
                .note(format!("they are lost if {}", loss.after))
                .help("keep more copies, on hosts that do not fail together, or name a kind= of failure"),
            Why::NotKnown(service) => new(format!("hacc cannot prove that `{entry}` loses nothing"))
                .label(expect.keeps.unwrap_or(at), "expected here")
                .label(service.span, "keeps data in a volume")
                .note(format!("hacc does not know when the program of `{}` confirms a write", service.value))
                .help("remove loses="),
            Why::NotTried => new(format!("hacc cannot prove what is expected of `{entry}`"))
                .label(at, "expected here")
                .note("there are too many sets of failures to try all; none of those that were tried contradicts it")
                .help("name a kind= of failure, or expect fewer at once"),
        }
    }
}
