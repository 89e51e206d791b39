//! Checks the valid part of a topology with errors.
//!
//! Whole nodes of the top level with an error are removed, then those that refer to them, until the rest is valid
//! alone, like a topology whose other parts are not written yet. Findings about existing parts stay correct when the
//! others are added. Rules that conclude from missing parts do not run ([`lint::Context::is_complete`]).

use camino::Utf8Path;

use crate::derive::Derived;
use crate::diagnostic::Diagnostic;
use crate::emit;
use crate::lint::{self, Outcome};
use crate::redact;
use crate::source::{SourceMap, Span};
use crate::system::{Coverage, Lock};
use crate::topology::{self, Built, Read, Topology};
use crate::world::World;

/// The longest chain of references to a broken node: host, network, brokers, balancers, proxy, and a margin.
const ROUNDS: usize = 12;

/// The result for a topology, with errors or without.
#[derive(Clone, Debug, Default)]
pub struct LintResult {
    /// Its errors.
    pub errors: Vec<Diagnostic>,
    /// Whether every part of it was checked.
    pub complete: bool,
    /// The findings in the checked parts.
    pub findings: Outcome,
    /// Places of secrets in plain text.
    pub hidden: Vec<Span>,
    /// The hand-written configuration that was not checked, sorted.
    pub unchecked: Vec<crate::readers::Unchecked>,
}

/// What a topology says, as far as it is valid, before the rules judge it.
#[derive(Debug, Default)]
pub struct Analysis {
    /// Its errors.
    pub errors: Vec<Diagnostic>,
    /// The claims of its valid part, if there is one. Their coverage is open if other parts have errors.
    pub built: Option<Built>,
    /// Places of secrets in plain text.
    pub hidden: Vec<Span>,
}

/// Reads and checks the topology at `path`, as far as possible. Its texts are added to `sources`.
pub fn lint_topology(world: &dyn World, path: &Utf8Path, lock: &Lock, sources: &mut SourceMap) -> LintResult {
    analyse(world, path, lock, sources).lint(sources)
}

/// Reads the topology at `path`, as far as possible. Its texts are added to `sources`.
pub fn analyse(world: &dyn World, path: &Utf8Path, lock: &Lock, sources: &mut SourceMap) -> Analysis {
    let Read { topology, mut errors, nodes, unclear, .. } = topology::read(world, path, lock, sources);
    let Some(mut topology) = topology else { return Analysis { errors, ..Analysis::default() } };
    let hidden = redact::literals(&topology);
    let mut part = Part { nodes, broken: Vec::new() };
    part.broken = part.nodes.iter().map(|node| unclear.iter().any(|text| covers(*text, node.start))).collect();
    // An invalid comment does not make the node around it invalid.
    let faults = errors.iter().filter(|error| error.code != "allow-comment");
    let mut known = true;
    for error in faults {
        known &= part.mark(error, Labels::All);
    }
    let mut built = if part.is_whole() { topology::build(&topology, lock) } else { Err(Vec::new()) };
    if let Err(problems) = &mut built {
        // Without other errors, these are new.
        let problems = std::mem::take(problems);
        for problem in &problems {
            let labels = if problem.code.starts_with("unknown-") { Labels::Main } else { Labels::All };
            known &= part.mark(problem, labels);
        }
        errors.extend(problems);
        let rest = if known { part.build(&mut topology, lock) } else { None };
        built = rest.ok_or_else(Vec::new);
    }
    let mut built = built.ok();
    if let Some(built) = &mut built {
        if !part.is_whole() {
            built.system.coverage = Coverage::Open { missing: vec!["parts with errors".to_owned()] };
        }
        super::read_beside(&mut built.system, world, path);
        let base = path.parent().unwrap_or(Utf8Path::new(""));
        errors.extend(emit::private_values(&built.system, base, false, world).err().into_iter().flatten());
    }
    Analysis { errors: topology::at_their_use(errors, sources), built, hidden }
}

impl Analysis {
    /// Runs the rules. `sources` has the texts.
    #[must_use]
    pub fn lint(&self, sources: &SourceMap) -> LintResult {
        let mut result =
            LintResult { errors: self.errors.clone(), hidden: self.hidden.clone(), ..LintResult::default() };
        let Some(Built { system, .. }) = &self.built else { return result };
        result.complete = system.coverage == Coverage::Closed;
        let derived = Derived::of(system);
        result.findings = lint::run(system, &derived);
        lint::fix::settle(sources, &mut result.findings.findings);
        result.errors.append(&mut result.findings.errors);
        if result.complete && result.errors.is_empty() {
            result.errors = emit::validate(system, &derived);
        }
        result.errors.extend(system.certificates.mismatches.iter().cloned());
        result
    }
}

/// The labels of an error that mark the broken part: others may mark what was probably meant.
#[derive(Clone, Copy)]
enum Labels {
    All,
    Main,
}

/// The nodes of the top level, and which of them cannot be checked.
struct Part {
    /// In order; they do not overlap.
    nodes: Vec<Span>,
    broken: Vec<bool>,
}

impl Part {
    fn is_whole(&self) -> bool {
        !self.broken.contains(&true)
    }

    /// The node that contains a place. An empty place at the start of a node is before it.
    fn at(&self, place: Span) -> Option<usize> {
        let before = |node: &Span| node.start < place.start || (node.start == place.start && !place.is_empty());
        let at = self.nodes.partition_point(before).checked_sub(1)?;
        covers(self.nodes[at], place.start).then_some(at)
    }

    /// Marks the nodes of an error; returns whether the error concerns only these.
    fn mark(&mut self, error: &Diagnostic, labels: Labels) -> bool {
        // A missing node does not affect the others.
        let mut known = error.code.starts_with("missing-") || error.code == "syntax";
        let count = if matches!(labels, Labels::Main) { 1 } else { usize::MAX };
        for label in error.labels.iter().take(count) {
            if let Some(at) = self.at(label.span) {
                self.broken[at] = true;
                known = true;
            }
        }
        known
    }

    /// Removes broken nodes, then those that refer to them.
    fn build(&mut self, topology: &mut Topology, lock: &Lock) -> Option<Built> {
        for _ in 0..ROUNDS {
            topology.retain(|span| self.at(span).is_some_and(|at| !self.broken[at]));
            match topology::build(topology, lock) {
                Ok(built) => return Some(built),
                Err(problems) => {
                    let before = self.broken.iter().filter(|broken| **broken).count();
                    // Not reported: names that are unknown here may be declared in the removed nodes.
                    if !problems.iter().all(|problem| self.mark(problem, Labels::Main)) {
                        return None;
                    }
                    if self.broken.iter().filter(|broken| **broken).count() == before {
                        return None;
                    }
                }
            }
        }
        None
    }
}

const fn covers(outer: Span, offset: u32) -> bool {
    outer.start <= offset && offset <= outer.end
}
