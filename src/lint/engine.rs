use std::collections::BTreeSet;

use rustc_hash::FxHashSet;

use crate::derive::Derived;
use crate::diagnostic::Diagnostic;
use crate::source::{Span, Spanned};
use crate::system::{Allow, Coverage, Form, System};
use crate::threads;

use super::allow::Allows;
use super::context::{Context, Tables};
use super::rule::{Category, Check, Rule, Sink};
use super::{Confidence, Finding, Level, category, guesses, hygiene, rule, rules, similar_rule};

/// The result of linting.
#[derive(Clone, Debug, Default)]
pub struct Outcome {
    /// Findings that are not accepted, in the order of the text: by place of the main label, then the worse first, then
    /// by rule.
    pub findings: Vec<Finding>,
    /// Findings that an `allow` accepts, in the same order.
    pub allowed: Vec<Allowed>,
    /// Allows of rules that do not exist.
    pub errors: Vec<Diagnostic>,
}

/// An accepted finding.
#[derive(Clone, Debug)]
pub struct Allowed {
    /// The finding.
    pub finding: Finding,
    /// The reason, and its place.
    pub reason: Spanned<String>,
}

impl Outcome {
    /// Findings that are shown without `--pedantic`.
    pub fn likely(&self) -> impl Iterator<Item = &Finding> {
        self.findings.iter().filter(|finding| finding.confidence >= Confidence::Likely)
    }

    /// For a build: makes errors of the findings whose rules [need consent](Rule::needs_consent).
    pub fn require_consent(&mut self) {
        let stops = |finding: &&mut Finding| rule(finding.diagnostic.code).is_some_and(Rule::needs_consent);
        self.findings.iter_mut().filter(stops).for_each(|finding| finding.level = Level::Error);
    }

    /// The worst level of the findings that are not accepted; possible findings do not count.
    #[must_use]
    pub fn worst(&self) -> Option<Level> {
        self.likely().map(|finding| finding.level).max()
    }
}

/// Runs every rule.
#[must_use]
pub fn run(system: &System, derived: &Derived) -> Outcome {
    let tables = Tables::default();
    let context = Context { system, derived, tables: &tables };
    let mut accepted = Allows::new(&system.allows);
    let mut outcome = Outcome { errors: unknown_rules(&system.allows), ..Outcome::default() };

    let mut found = [&*system.native_findings, &*system.piece_findings].concat();
    let fitting: Vec<&'static Rule> =
        rules::all().iter().copied().filter(|rule| rule.check.is_for(system.form)).collect();
    let by_rule = threads::map(fitting, |rule| {
        let mut sink = Sink::new(rule, system.form);
        if let Check::Claims(check) | Check::Files(check) | Check::Both(check) = rule.check {
            check(&context, &mut sink);
        }
        sink.into_findings()
    });
    found.extend(by_rule.into_iter().flatten());
    if system.form == Form::Files {
        guesses::apply(system, &mut found);
        hygiene::apply(system, &mut found);
    }
    outcome.take(found, &mut accepted);
    for rule in rules::all().iter().filter(|_| !system.expects.is_empty()) {
        if let Check::Proof(check) = rule.check {
            let mut sink = Sink::new(rule, system.form);
            check(&context, &outcome.defects(), &mut sink);
            outcome.take(sink.into_findings(), &mut accepted);
        }
    }
    if let Some(system) = &system.for_proof {
        let (derived, tables) = (Derived::of(system), Tables::default());
        for rule in rules::all() {
            let Check::ProofOfFiles(check) = rule.check else { continue };
            let mut sink = Sink::new(rule, system.form);
            check(&Context { system, derived: &derived, tables: &tables }, &outcome.defects(), &mut sink);
            let mut found = sink.into_findings();
            let shown = outcome.likely().chain(outcome.allowed.iter().map(|of| &of.finding));
            let shown = shown.filter(|of| of.level > Level::Advice).flat_map(|of| &of.diagnostic.labels);
            let reported: BTreeSet<u32> = shown.map(|label| label.span.start).collect();
            let is_reported = |at: Span| reported.range(at.start..=at.end).next().is_some();
            found.retain(|of| !of.diagnostic.labels.first().is_some_and(|label| is_reported(label.span)));
            guesses::apply(context.system, &mut found);
            outcome.take(found, &mut accepted);
        }
    }
    let mut unused = accepted.unused();
    unused.retain(|allow| category(&allow.rule.value) != Some(Category::Checkout));
    let all_read = match &system.coverage {
        Coverage::Closed => true,
        Coverage::Open { missing } => system.form == Form::Files && missing.is_empty(),
    };
    for rule in rules::all().iter().filter(|_| all_read) {
        if let Check::Allows(check) = rule.check {
            let mut sink = Sink::new(rule, system.form);
            check(&context, &unused, &mut sink);
            outcome.take(sink.into_findings(), &mut accepted);
        }
    }
    sort(&mut outcome.findings, |finding| finding);
    if system.form == Form::Files {
        // What `defaults` of HAProxy set applies to many ports: one finding at each place is enough.
        let mut seen = FxHashSet::default();
        outcome.findings.retain(|finding| {
            let place = finding.diagnostic.labels.first().map(|label| label.span);
            place.is_none_or(|place| seen.insert((finding.diagnostic.code, place)))
        });
    }
    sort(&mut outcome.allowed, |allowed| &allowed.finding);
    outcome
}

impl Outcome {
    fn take(&mut self, findings: Vec<Finding>, allows: &mut Allows<'_>) {
        for mut finding in findings {
            if let Some(allow) = allows.accept(&finding) {
                // Accepted findings are not fixed.
                finding.fix = None;
                self.allowed.push(Allowed { finding, reason: allow.reason.clone() });
                continue;
            }
            // Nor are they fixed from another place.
            let rule = finding.diagnostic.code;
            finding.fix = finding.fix.filter(|fix| !fix.edits.iter().any(|(span, _)| allows.holds(rule, *span)));
            self.findings.push(finding);
        }
    }
}

/// Sorts by the main place, then the worse first, then by rule and message.
pub(super) fn sort<T>(list: &mut [T], finding: fn(&T) -> &Finding) {
    let place = |one: &T| finding(one).diagnostic.labels.first().map_or(u32::MAX, |label| label.span.start);
    // Findings are large: they are moved once.
    list.sort_by_cached_key(place);
    for alike in list.chunk_by_mut(|a, b| place(a) == place(b)) {
        alike.sort_by(|a, b| {
            let (a, b) = (finding(a), finding(b));
            let (rules, messages) = ([a, b].map(|of| of.diagnostic.code), [a, b].map(|of| &of.diagnostic.message));
            b.level.cmp(&a.level).then_with(|| rules[0].cmp(rules[1])).then_with(|| messages[0].cmp(messages[1]))
        });
    }
}

fn unknown_rules(allows: &[Allow]) -> Vec<Diagnostic> {
    let unknown = allows.iter().filter(|allow| rule(&allow.rule.value).is_none());
    unknown
        .map(|allow| {
            let name = &allow.rule.value;
            Diagnostic::new("unknown-rule", format!("there is no rule `{name}`"))
                .label(allow.rule.span, "not the name of a rule")
                .help(similar_rule(name).map_or_else(
                    || "`hacc explain` lists the rules".to_owned(),
                    |rule| format!("did you mean `{rule}`?"),
                ))
        })
        .collect()
}
