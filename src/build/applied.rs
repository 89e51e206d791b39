//! The output folder after `hacc apply`: `hacc diff` then compares with what the hosts run.

use camino::Utf8Path;

use super::gitignore;
use crate::check::Checked;
use crate::diagnostic::Diagnostic;
use crate::inputs::{BuildInputs, Target};
use crate::store::{self, Change, Options, OutputDir};
use crate::world::World;

/// Writes the files that were applied, and drops the steps that waited in `out`. Returns warnings.
pub fn write_applied(out: &Utf8Path, checked: &Checked, inputs: &BuildInputs, world: &dyn World) -> Vec<String> {
    let mut warnings = Vec::new();
    let mut write = || -> Result<usize, Vec<Diagnostic>> {
        let (tree, facts) = (inputs.tree(checked, Target::Docker)?, inputs.facts(checked, Target::Docker));
        let folder = OutputDir::open(out, inputs.values.key().cloned())?;
        if folder.built().is_ok_and(|(built, _)| built.topology == facts.topology) {
            store::clear_steps(out).map_err(|error| vec![*error])?;
        }
        let private = gitignore::with_secrets(checked, &tree);
        let ignore = || {
            gitignore::require_untracked_tree(out, &tree, &private, world)?;
            gitignore::files(out, &private, world, &mut warnings);
            Ok(())
        };
        let outcome = folder.write_after(ignore, &tree, &facts, &private, Options::default())?;
        Ok(outcome.count(Change::Edited) + outcome.count(Change::Behind))
    };
    match write() {
        Ok(0) => {}
        Ok(_) => warnings.push(format!(
            "the hosts lack your edits in `{out}`; to install them, name that folder instead of the topology"
        )),
        Err(errors) => {
            warnings.extend(errors.iter().map(|error| format!("`{out}` was not updated: {}", error.message)));
        }
    }
    warnings
}
