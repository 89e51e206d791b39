//! Writes the output folder, the files beside the topology and their `.gitignore`, in an order that survives an interruption.

use camino::{Utf8Path, Utf8PathBuf};

use crate::diagnostic::Diagnostic;
use crate::emit::Tree;
use crate::inputs::BuildInputs;
use crate::store::{self, AddedSteps, Change, Facts, Options, Outcome, OutputDir, Run};
use crate::world::{World, plain};

use super::{Request, gitignore};

/// Opens the output folder, and locks it unless this is a dry run.
pub(super) fn open(request: &Request<'_>, inputs: &BuildInputs) -> Result<OutputDir, Vec<Diagnostic>> {
    for (folder, option) in std::iter::once((request.out, "-o")).chain(request.ansible.map(|of| (of, "--ansible"))) {
        if store::SIDECARS.iter().any(|ending| plain(folder) == plain(&request.topology.with_extension(ending))) {
            let message = format!("`{folder}` is the name of a file that hacc keeps beside the topology");
            let refused = Diagnostic::new("out-unusable", message).note("nothing was written");
            return Err(vec![refused.help(format!("name another folder with `{option}`"))]);
        }
    }
    let key = inputs.values.key().cloned();
    if request.options.run == Run::Real { OutputDir::open(request.out, key) } else { OutputDir::look(request.out, key) }
}

/// Those of the lock and the secret store that differ from what was read.
pub(super) fn changed_sidecars(inputs: &BuildInputs) -> Vec<Utf8PathBuf> {
    let files = [(inputs.lock.path(), inputs.lock.is_changed()), (inputs.kept.path(), inputs.kept.is_changed())];
    files.iter().filter(|(_, changed)| *changed).map(|(path, _)| path.to_path_buf()).collect()
}

/// Makes `out` hold the tree and the steps, and makes git ignore the secret store and the `private` files.
pub(super) fn files(
    request: &Request<'_>,
    out: &OutputDir,
    (tree, facts, steps): (&Tree, &Facts, Option<&str>),
    inputs: &BuildInputs,
    private: &[String],
    world: &dyn World,
    warnings: &mut Vec<String>,
) -> Result<Outcome, Vec<Diagnostic>> {
    if request.options.run != Run::Real {
        let run = if inputs.values.are_known() { Run::Dry } else { Run::DryWithoutSecrets };
        return out.write(tree, facts, Options { run, ..request.options });
    }
    let is_new = !request.out.exists();
    let mut added = None;
    let first = || {
        require_unchanged(world)?;
        gitignore::require_untracked_tree(request.out, tree, private, world)?;
        gitignore::store(&inputs.kept, world, warnings)?;
        store::save(&inputs.kept, &inputs.lock)?;
        gitignore::files(request.out, private, world, warnings);
        // Before the files: once they change, no later build can calculate these steps.
        if let Some(steps) = steps {
            added = AddedSteps::write(request.out, steps).map_err(|error| vec![*error])?;
            if added.is_none() {
                warnings.push("the steps are not kept: hacc did not write STEPS.txt of the output folder".to_owned());
            }
        }
        Ok(())
    };
    let outcome = out.write_after(first, tree, facts, private, request.options);
    let is_undone = |_| OutputDir::look(request.out, None).is_ok_and(|now| now.built().ok() == out.built().ok());
    if let Some(added) = added.filter(|_| outcome.as_ref().map_or_else(is_undone, |outcome| !outcome.changed)) {
        added.undo();
    }
    // Again, to drop the lines of files that are gone. A build that was undone leaves nothing behind.
    let has_changed = store::ignore(request.out, if outcome.is_ok() { private } else { &[] });
    if outcome.is_err() && is_new && has_changed.unwrap_or(false) {
        let _ = std::fs::remove_dir(request.out);
    }
    outcome
}

/// The edited files that `--overwrite-edited` is about to replace.
pub(super) fn to_overwrite(request: &Request<'_>, out: &OutputDir, tree: &Tree, facts: &Facts) -> Vec<Utf8PathBuf> {
    let overwrites = request.options.overwrite_edited && request.options.run == Run::Real;
    let kept = overwrites.then(|| out.write(tree, facts, Options { run: Run::Dry, ..Options::default() }).ok());
    kept.flatten().iter().flat_map(edited).map(Utf8Path::to_owned).collect()
}

/// Warns of the effects of edits that neither the list of files nor the steps tell.
pub(super) fn of_edits(
    request: &Request<'_>,
    out: &OutputDir,
    overwritten: &[Utf8PathBuf],
    outcome: &Outcome,
) -> Option<String> {
    let named = |path: &Utf8Path| request.out.join(path).as_str().escape_debug().to_string();
    // The steps come from two topologies, and both may be the same.
    if let [first, others @ ..] = overwritten {
        let more = if others.is_empty() { String::new() } else { format!(" and {} more", others.len()) };
        return Some(format!(
            "your edits are gone from `{}`{more}, and no step covers that: reload or restart the members that run \
             with such a file, one at a time",
            named(first)
        ));
    }
    let has_crlf = |path: &&Utf8Path| out.text(path.as_str()).is_ok_and(|text| text.ends_with(b"\r\n"));
    let path = named(edited(outcome).find(has_crlf)?);
    Some(format!(
        "`{path}` has Windows line ends (CRLF), with which scripts do not run: build with --overwrite-edited. If git \
         converted them, write `* -text` into .gitattributes"
    ))
}

fn edited(outcome: &Outcome) -> impl Iterator<Item = &Utf8Path> {
    outcome.with(Change::Edited).chain(outcome.with(Change::Behind))
}

/// Fails if a file has changed since it was read: the output may be from two states of the topology.
fn require_unchanged(world: &dyn World) -> Result<(), Vec<Diagnostic>> {
    let Some(changed) = world.changed().into_iter().next() else { return Ok(()) };
    let message = format!("`{changed}` changed while hacc read the topology");
    Err(vec![Diagnostic::new("changed-meanwhile", message).note("nothing was written")])
}
