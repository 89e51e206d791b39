//! What HAProxy refuses in a configuration, and whether the release that runs does so.

use rustc_hash::FxHashSet;

use crate::diagnostic::Diagnostic;
use crate::readers::problems::MAX_PROBLEMS;
use crate::source::Span;
use crate::system::{Happens, ProblemClaim};

/// The first two numbers of a release.
pub(super) type Series = (u32, u32);

/// The oldest series in the table of keywords.
pub(super) const OLDEST: Series = (1, 5);
/// The newest one.
pub(super) const NEWEST: Series = (3, 4);
/// The oldest one that the tests run. Older ones overlook more.
pub(super) const TESTED: Series = (2, 2);

/// The places that one finding shows.
const MAX_PLACES: usize = 6;

/// One mistake.
#[derive(Debug)]
pub(super) struct Fault {
    pub at: Span,
    message: String,
    help: String,
    /// The first series that refuses it.
    since: Series,
    /// Why HAProxy may still start.
    doubt: Option<&'static str>,
    /// What HAProxy does, if it does not refuse it.
    ignored: Option<&'static str>,
    other: Option<(Span, &'static str)>,
}

impl Fault {
    /// A mistake that every release refuses.
    pub fn new(at: Span, message: impl Into<String>, help: impl Into<String>) -> Self {
        Self { at, message: message.into(), help: help.into(), since: OLDEST, doubt: None, ignored: None, other: None }
    }

    pub fn since(self, series: Series) -> Self {
        Self { since: self.since.max(series), ..self }
    }

    pub fn unless(self, doubt: Option<&'static str>) -> Self {
        Self { doubt, ..self }
    }

    pub fn ignored(self, effect: &'static str) -> Self {
        Self { ignored: Some(effect), ..self }
    }

    pub fn with(self, other: Span, label: &'static str) -> Self {
        Self { other: Some((other, label)), ..self }
    }
}

/// The mistakes of one configuration.
#[derive(Debug)]
pub(super) struct Faults {
    /// The oldest series that may read it.
    pub oldest: Series,
    /// The newest one.
    pub newest: Series,
    /// Values that have rules of their own.
    pub judged: FxHashSet<Span>,
    list: Vec<Fault>,
}

impl Faults {
    pub fn new(oldest: Series, newest: Series) -> Self {
        Self { oldest, newest, judged: FxHashSet::default(), list: Vec::new() }
    }

    pub fn is_full(&self) -> bool {
        self.list.len() >= MAX_PROBLEMS
    }

    pub fn push(&mut self, fault: Fault) {
        let same = || self.list.iter().filter(|known| known.message == fault.message);
        if !self.is_full()
            && !self.judged.contains(&fault.at)
            && same().count() < MAX_PLACES
            && same().all(|known| known.at != fault.at)
        {
            self.list.push(fault);
        }
    }

    /// One claim for all places with the same mistake.
    pub fn claims(&self) -> Vec<ProblemClaim> {
        let mut seen = FxHashSet::default();
        let firsts = self.list.iter().filter(|&fault| seen.insert((&fault.message, &fault.help)));
        firsts.map(|first| self.claim(first)).collect()
    }

    fn claim(&self, first: &Fault) -> ProblemClaim {
        let mut text = Diagnostic::new("haproxy", first.message.clone()).help(first.help.clone());
        let same = self.list.iter().filter(|fault| fault.message == first.message && fault.help == first.help);
        for (at, label) in same.map(|fault| (fault.at, "here")).chain(first.other) {
            text = text.label(at, label);
        }
        if let Some(effect) = first.ignored {
            return ProblemClaim { refused: false, happens: Happens::Yes, text: text.note(effect) };
        }
        let doubt =
            first.doubt.or((self.newest > NEWEST).then_some("this release, which hacc does not know, accepts it"));
        let newer = || format!("HAProxy {}.{} and newer do not start with this file", first.since.0, first.since.1);
        let (happens, note) = match doubt {
            _ if self.newest < first.since => (Happens::Later, newer()),
            Some(doubt) => (Happens::Unknown, format!("HAProxy does not start with this file, unless {doubt}")),
            None if self.oldest < first.since => (Happens::Unknown, newer()),
            None => (Happens::Yes, super::refused::EFFECT.to_owned()),
        };
        ProblemClaim { refused: true, happens, text: text.note(note) }
    }
}
