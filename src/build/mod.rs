//! The pipeline of `hacc build`: check, plan, compare, write.

pub(crate) mod gitignore;
mod playbook;
mod write;

use std::sync::Arc;

use camino::{Utf8Path, Utf8PathBuf};

use crate::check::{Checked, check};
use crate::diagnostic::Diagnostic;
use crate::diff::{self, Side};
use crate::inputs::{BuildInputs, SecretOptions, Target};
use crate::lint::Level;
use crate::source::SourceMap;
use crate::store::{self, Change, LockFile, Outcome};
use crate::system::System;
use crate::world::World;

use playbook::Playbook;

/// What to build, and how.
#[derive(Clone, Copy, Debug)]
pub struct Request<'a> {
    /// The file of the topology.
    pub topology: &'a Utf8Path,
    /// The output folder.
    pub out: &'a Utf8Path,
    /// What the files are for.
    pub target: Target,
    /// The folder for a playbook, if one is wanted.
    pub ansible: Option<&'a Utf8Path>,
    /// Build in spite of findings of level error.
    pub force: bool,
    /// Whether to return [`Written::sides`].
    pub compare: bool,
    /// Which secrets need values.
    pub secrets: SecretOptions,
    /// Whether and how to write.
    pub options: store::Options,
}

/// The result of a build, as far as it got.
#[derive(Default)]
pub struct Built {
    /// All texts that were read.
    pub sources: SourceMap,
    /// The topology with its findings; `None` if it has errors.
    pub checked: Option<Arc<Checked>>,
    /// What happened to the files; `None` if findings or errors prevented the build.
    pub written: Option<Written>,
    /// Sentences about files with secrets that git does not ignore.
    pub warnings: Vec<String>,
    /// Why the build failed.
    pub errors: Vec<Diagnostic>,
}

/// What a build did to the files, or would do in a dry run.
pub struct Written {
    /// The result for every file of the output folder.
    pub outcome: Outcome,
    /// The same for the playbook, if one was requested.
    pub playbook: Option<Outcome>,
    /// Those of the lock and the secret store that changed.
    pub sidecars: Vec<Utf8PathBuf>,
    /// The cluster before and after; `None` without a change, and without an earlier build that can be compared.
    pub sides: Option<(Side, Side)>,
}

impl Written {
    /// Whether the folder was out of date: something changed, or an edited file lacks a change.
    #[must_use]
    pub fn is_stale(&self) -> bool {
        let stale = |outcome: &Outcome| outcome.changed || outcome.manifest || outcome.count(Change::Behind) > 0;
        stale(&self.outcome) || self.playbook.iter().any(stale) || !self.sidecars.is_empty()
    }
}

/// Builds a topology. `on_plan` is called when it has passed its checks; the guard that it returns lives while templates run.
pub fn build<Guard>(request: &Request<'_>, world: &dyn World, on_plan: impl FnOnce(&System) -> Guard) -> Built {
    let mut built = Built::default();
    built.errors = run(request, world, on_plan, &mut built).err().unwrap_or_default();
    built
}

fn run<Guard>(
    request: &Request<'_>,
    world: &dyn World,
    on_plan: impl FnOnce(&System) -> Guard,
    built: &mut Built,
) -> Result<(), Vec<Diagnostic>> {
    let (path, sources) = (request.topology, &mut built.sources);

    let lock = LockFile::read(world, sources, path)?;
    let checked = &*built.checked.insert(Arc::new(check(world, path, &lock.lock, sources)?));
    if checked.findings.worst() == Some(Level::Error) && !request.force {
        return Ok(());
    }

    let guard = on_plan(&checked.system);
    let inputs = Arc::new(BuildInputs::of(world, path, checked, lock, request.secrets, sources)?);
    let out = Arc::new(write::open(request, &inputs)?);
    let playbook = Playbook::prepare(request, &checked.system)?;
    let (tree, facts) = (inputs.tree(checked, request.target)?, inputs.facts(checked, request.target));
    drop(guard);

    // The comparison reads the files of the last build. A build does not depend on its success.
    let has_change = request.compare && out.built().is_ok() && !out.is_current(&tree, &facts);
    let sides = has_change.then(|| diff::sides_of_build(world, &out, path, checked, &inputs, sources).ok()).flatten();

    let private = gitignore::with_secrets(checked, &tree);
    let outcome = write::files(request, &out, (&tree, &facts), &inputs, &private, world, &mut built.warnings)?;
    let playbook = playbook.map(|playbook| playbook.write(request.options)).transpose()?;
    built.written = Some(Written { outcome, playbook, sidecars: write::changed_sidecars(path, &inputs), sides });
    Ok(())
}
