//! Each thread drafts and renders the files of a batch of components or hosts, so that the variables of all templates are never in
//! memory together.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicBool, Ordering};

use crate::diagnostic::Diagnostic;
use crate::threads;

use super::draft::Draft;
use super::packages::Installed;
use super::render::Renderer;
use super::templates::{ENDLESS, Templates};
use super::{Artifact, Emitter, Services, Tables, Tree, render};

/// The number of batches: enough to keep the processors of a workstation busy.
const BATCHES: usize = 16;

/// The output of a batch of components or hosts.
#[derive(Default)]
pub(super) struct Output {
    pub(super) services: Services,
    pub(super) artifacts: Vec<Artifact>,
    /// Values that a target grammar cannot hold.
    pub(super) refused: Vec<Diagnostic>,
    /// Templates that fail.
    failed: Vec<Diagnostic>,
}

/// Renders what `draft` makes of each item of a list.
pub(super) fn render<T: Sync>(
    list: &[T],
    tables: &Tables<'_>,
    templates: &Templates,
    draft: impl Fn(&mut Emitter<'_>, &mut Vec<Draft>, &mut Services, &T) + Sync,
) -> Output {
    // A template that never ends does so for all of its files: one wait is enough.
    let endless = AtomicBool::new(false);
    let render_batch = |batch: &[T]| {
        let mut output = Output::default();
        let mut emitter = Emitter::new(tables);
        let mut renderer = Renderer::new(templates, &tables.packaged);
        let mut drafts = Vec::new();
        for one in batch {
            draft(&mut emitter, &mut drafts, &mut output.services, one);
            for draft in drafts.drain(..) {
                if endless.load(Ordering::Relaxed) {
                    continue;
                }
                match renderer.render(draft) {
                    Ok(artifact) => output.artifacts.push(artifact),
                    Err(problem) => {
                        endless.fetch_or(problem.code == ENDLESS, Ordering::Relaxed);
                        output.failed.push(problem);
                    }
                }
            }
        }
        output.refused = emitter.problems;
        output
    };
    let mut all = Output::default();
    for output in threads::map_chunks(list, list.len().div_ceil(BATCHES).max(1), render_batch) {
        all.add(output);
    }
    all
}

impl Output {
    pub(super) fn add(&mut self, other: Self) {
        self.services.extend(other.services);
        self.artifacts.extend(other.artifacts);
        self.refused.extend(other.refused);
        self.failed.extend(other.failed);
    }

    /// The files of each of these hosts, which run packages.
    pub(super) fn installed<'h>(&self, hosts: &BTreeSet<&'h str>) -> BTreeMap<&'h str, Vec<Installed>> {
        let mut found: BTreeMap<&str, Vec<Installed>> = hosts.iter().map(|host| (*host, Vec::new())).collect();
        for artifact in self.artifacts.iter().filter(|_| !hosts.is_empty()) {
            let Some((host, path)) = artifact.path().as_str().split_once('/') else { continue };
            if let Some(files) = found.get_mut(host) {
                files.push(Installed::new(path, artifact.template, artifact.mode, artifact.apply, &artifact.from));
            }
        }
        found
    }

    /// The tree of all files.
    pub(super) fn tree(self) -> Result<Tree, Vec<Diagnostic>> {
        if !self.refused.is_empty() {
            return Err(once(self.refused));
        }
        if !self.failed.is_empty() {
            return Err(once(self.failed));
        }
        Tree::new(self.artifacts).map_err(|clashes| clashes.iter().map(render::clash).collect())
    }
}

/// One value or one broken template fails in the same way for all its nodes: it is reported once.
pub(super) fn once(mut problems: Vec<Diagnostic>) -> Vec<Diagnostic> {
    let mut said = BTreeSet::new();
    let place = |problem: &Diagnostic| problem.labels.first().map(|label| label.span);
    problems.retain(|problem| said.insert((problem.message.clone(), place(problem))));
    problems
}
