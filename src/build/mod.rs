//! The pipeline of `hacc build`: check, emit, compare, write.

mod applied;
pub(crate) mod gitignore;
mod playbook;
mod public;
mod write;

use std::collections::BTreeSet;
use std::sync::Arc;

use camino::{Utf8Path, Utf8PathBuf};

use crate::check::{Checked, check};
use crate::diagnostic::Diagnostic;
use crate::diff::{self, Side, UnrenderedSide};
use crate::inputs::{BuildInputs, SecretOptions, Target};
use crate::lint::Level;
use crate::source::SourceMap;
use crate::store::{self, Change, LockFile, Outcome, SecretsFile};
use crate::threads;
use crate::world::World;

pub(crate) use applied::write_applied;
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
    /// Build in spite of findings of level error, and of a change for which there are no steps.
    pub force: bool,
    /// The components whose last copy of data may go out of service.
    pub abandon: &'a [String],
    /// Consent to steps that no other change undoes.
    pub irreversible: bool,
    /// Describes the change from the last build to this one. `None`: they are not compared, and no steps are kept.
    pub compare: Option<fn(&SourceMap, &Side, &Side) -> Description>,
    /// Which secrets need values.
    pub secrets: SecretOptions,
    /// Whether and how to write.
    pub options: store::Options,
}

/// A change in words, without secrets.
#[derive(Debug, Default)]
pub struct Description {
    /// For the terminal.
    pub printed: String,
    /// For the output folder; `None`: the running cluster needs nothing.
    pub steps: Option<String>,
    /// Why no steps lead from the last build to this one; `None`: some do.
    pub refusal: Option<String>,
    /// Each last copy of data that the steps take out of service: its component, and what happens.
    pub abandoned: Vec<(String, String)>,
    /// The steps that no other change undoes.
    pub irreversible: Vec<String>,
}

impl Description {
    /// Why `hacc apply` would refuse the change, with the consents of a request.
    fn refused(&self, request: &Request<'_>) -> Option<Diagnostic> {
        if let Some(causes) = &self.refusal {
            let message = format!("no steps lead from the last build in `{}` to this topology", request.out);
            let help = "leave out the part that the note names, or split it into several changes. If no cluster runs the \
                        last build, pass --force";
            return Some(Diagnostic::new("no-steps", message).note(causes.clone()).help(help));
        }
        // The playbook finds its steps when it runs, and asks then.
        if request.ansible.is_some() {
            return None;
        }
        let abandoned = self.abandoned.iter().filter(|(name, _)| !request.abandon.contains(name));
        let (names, texts): (BTreeSet<&str>, Vec<&str>) = abandoned.map(|(name, text)| (&**name, &**text)).unzip();
        if !names.is_empty() {
            return Some(diff::last_copy(&Vec::from_iter(names)).note(texts.join("\n")));
        }
        (!request.irreversible && !self.irreversible.is_empty()).then(|| {
            Diagnostic::new("no-consent", "this change has steps that cannot be undone")
                .note(self.irreversible.join("\n"))
                .help("`hacc diff` shows all steps. To build it, pass --irreversible")
        })
    }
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
    /// Sentences about the secret store, about files with secrets that git does not ignore, about edited files, and about steps that were not kept.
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
    /// The change and its steps; empty without a change, and without an earlier build that can be compared.
    pub change: String,
    /// Whether steps of earlier builds were waiting in the output folder.
    pub had_steps: bool,
}

impl Written {
    /// Whether the folder was out of date: something changed, or an edited file lacks a change.
    #[must_use]
    pub fn is_stale(&self) -> bool {
        let stale = |outcome: &Outcome| outcome.changed || outcome.manifest || outcome.count(Change::Behind) > 0;
        stale(&self.outcome) || self.playbook.iter().any(stale) || !self.sidecars.is_empty()
    }
}

/// Builds a topology. `on_plan` gets the result of its checks, once it has passed them. The guard that it returns lives
/// while templates run.
pub fn build<Guard>(request: &Request<'_>, world: &dyn World, on_plan: impl FnOnce(&Built) -> Guard) -> Built {
    let mut built = Built::default();
    built.errors = run(request, world, on_plan, &mut built).err().unwrap_or_default();
    built
}

fn run<Guard>(
    request: &Request<'_>,
    world: &dyn World,
    on_plan: impl FnOnce(&Built) -> Guard,
    built: &mut Built,
) -> Result<(), Vec<Diagnostic>> {
    let (path, sources) = (request.topology, &mut built.sources);

    let lock = LockFile::read(world, sources, path)?;
    let mut checked = check(world, path, &lock.lock, sources)?;
    if !checked.system.volume_names.guessed.is_empty()
        && let Ok(last) = UnrenderedSide::folder(world, request.out, None, sources)
    {
        checked.inherit_volumes(&last.checked.system);
    }
    let checked = &Arc::new(checked);
    built.checked = Some(Arc::clone(checked));
    if checked.findings.worst() == Some(Level::Error) && !request.force {
        return Ok(());
    }

    if request.target == Target::Docker && request.ansible.is_none() && !request.force {
        let exposed = public::exposed(checked);
        if !exposed.is_empty() {
            return Err(exposed);
        }
    }

    // Before the guard starts its clock: this can wait for a passphrase.
    let kept = SecretsFile::open(world, path, &checked.system.recipients, request.secrets.need)?;
    let guard = on_plan(built);
    let sources = &mut built.sources;
    let inputs = Arc::new(BuildInputs::with_store(world, path, checked, (lock, kept), request.secrets, sources)?);
    built.warnings = inputs.kept.warnings(&checked.system);
    let out = Arc::new(write::open(request, &inputs)?);
    let playbook = Playbook::prepare(request, &checked.system)?;
    let (target, facts) = (request.target, inputs.facts(checked, request.target));

    // The comparison reads the files of the last build. A build does not depend on its success.
    let last = out.built().ok().map(|(last, _)| last).filter(|last| last.topology == facts.topology);
    let compare = request.compare.filter(|_| last.is_some());
    let mut read_last = || UnrenderedSide::built(world, Arc::clone(&out), sources).ok();
    let (old, tree) = std::thread::scope(|scope| {
        let tree = threads::start(scope, || inputs.tree(checked, target));
        // With the same facts, only the tree tells whether a comparison is needed.
        ((compare.is_some() && last != Some(&facts)).then(&mut read_last), tree())
    });
    drop(guard);
    let tree = tree?;
    let compare = compare.filter(|_| !out.is_current(&tree, &facts));
    let old = compare.and_then(|_| old.unwrap_or_else(read_last));
    let description = compare.zip(old).and_then(|(describe, old)| {
        let new = UnrenderedSide::from_inputs(world.name(path).into_string(), Arc::clone(checked), Arc::clone(&inputs));
        let (old, new) = diff::sides(old, new).ok()?;
        Some(describe(sources, &old, &new))
    });
    let description = description.unwrap_or_default();
    if let Some(refusal) = description.refused(request).filter(|_| !request.force) {
        return Err(vec![refusal]);
    }
    let Description { printed: change, steps, .. } = description;
    let steps = steps.as_deref().filter(|_| playbook.is_none());
    let had_steps = store::waiting_steps(request.out).is_some();

    if request.options.run == store::Run::Real {
        gitignore::own_files(&checked.system, &inputs.files, request.topology, world, &mut built.warnings)?;
    }
    let private = gitignore::with_secrets(checked, &tree);
    let edited = write::to_overwrite(request, &out, &tree, &facts);
    let outcome = write::files(request, &out, (&tree, &facts, steps), &inputs, &private, world, &mut built.warnings)?;
    built.warnings.extend(write::of_edits(request, &out, &edited, &outcome));
    let playbook = playbook.map(|playbook| playbook.write(request.options)).transpose()?;
    let sidecars = write::changed_sidecars(&inputs);
    built.written = Some(Written { outcome, playbook, sidecars, change, had_steps });
    Ok(())
}
