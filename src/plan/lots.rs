//! Planning by several threads: each takes a lot of components (or hosts), drafts their files and renders them at once,
//! so that what fills the templates never exists for all of them together.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicBool, Ordering};

use crate::diagnostic::Diagnostic;
use crate::threads;

use super::draft::Draft;
use super::packages::Installed;
use super::render::Renderer;
use super::templates::{ENDLESS, Templates};
use super::{Artifact, Planner, Services, Tables, Tree, render};

/// Components that one thread takes at once; for fewer, threads cost more time than they save.
pub(super) const COMPONENTS: usize = 16;

/// The result of some lots.
#[derive(Default)]
pub(super) struct Made {
    pub(super) services: Services,
    artifacts: Vec<Artifact>,
    /// Values that a target grammar cannot hold.
    refused: Vec<Diagnostic>,
    /// Templates that fail.
    failed: Vec<Diagnostic>,
}

/// Plans each of a list, `size` of them in a lot.
pub(super) fn plan<T: Sync>(
    list: &[T],
    size: usize,
    tables: &Tables<'_>,
    templates: &Templates,
    draft: impl Fn(&mut Planner<'_>, &mut Vec<Draft>, &mut Services, &T) + Sync,
) -> Made {
    // A template that never ends does so for all of its files: one wait is enough.
    let endless = AtomicBool::new(false);
    let lot = |lot: &[T]| {
        let mut made = Made::default();
        let mut planner = Planner::new(tables);
        let mut renderer = Renderer::new(templates);
        let mut drafts = Vec::new();
        for one in lot {
            draft(&mut planner, &mut drafts, &mut made.services, one);
            for draft in drafts.drain(..) {
                if endless.load(Ordering::Relaxed) {
                    continue;
                }
                match renderer.render(draft) {
                    Ok(artifact) => made.artifacts.push(artifact),
                    Err(problem) => {
                        endless.fetch_or(problem.code == ENDLESS, Ordering::Relaxed);
                        made.failed.push(problem);
                    }
                }
            }
        }
        made.refused = planner.problems;
        made
    };
    let mut all = Made::default();
    let lots: Vec<Made> = threads::lots(list, size, lot);
    all.artifacts.reserve(lots.iter().map(|made| made.artifacts.len() + size).sum());
    all.services.reserve(lots.iter().map(|made| made.services.len()).sum());
    for made in lots {
        all.add(made);
    }
    all
}

impl Made {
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
                files.push(Installed::new(path, artifact.template, artifact.mode, &artifact.from));
            }
        }
        found
    }

    /// How many files it has.
    pub(super) const fn files(&self) -> usize {
        self.artifacts.len()
    }

    /// Adds files that no template makes.
    pub(super) fn copies(&mut self, artifacts: impl Iterator<Item = Artifact>) {
        self.artifacts.extend(artifacts);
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
