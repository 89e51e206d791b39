//! `STEPS.txt`: the steps that builds have printed, until an operator deletes the file. It is not in the manifest.

use std::io;

use camino::{Utf8Path, Utf8PathBuf};

use super::errors;
use super::folder::Folder;
use super::replace::{Refused, replace};
use crate::diagnostic::Diagnostic;

const NAME: &str = "STEPS.txt";

/// Tells the file from one of the user.
const MARK: &str = "Written by hacc";

const INTRODUCTION: &str = ": the steps that bring the running cluster to the files of this folder, oldest build first.
Delete this file when you have run them.

The steps of each build are for the files of that build, and assume that the earlier steps are done. If you have
skipped a build, let hacc calculate the whole change: `hacc apply`, or `hacc diff --ref REVISION` with the revision
that the cluster runs.
";

/// The start of the line above the steps of each build.
const HEADING: &str = "\n======== BUILD ";

/// The text of the file, if hacc wrote it.
pub(super) fn read(root: &Folder) -> Option<String> {
    root.look(NAME).ok()?.filter(super::folder::Look::is_file)?;
    String::from_utf8(root.read(NAME).ok()?).ok().filter(|text| text.starts_with(MARK))
}

/// The file with the steps that wait in the output folder `out`, if any do.
#[must_use]
pub fn waiting_steps(out: &Utf8Path) -> Option<Utf8PathBuf> {
    read(&Folder::open(out).ok()?).map(|_| out.join(NAME))
}

/// Records that no steps wait in `out`.
///
/// # Errors
/// If the file cannot be deleted.
pub fn clear_steps(out: &Utf8Path) -> Result<(), Box<Diagnostic>> {
    let Some(path) = waiting_steps(out) else { return Ok(()) };
    std::fs::remove_file(&path)
        .map_err(|error| errors::unwritable(&path, &error, "it lists steps that are done", "delete it").into())
}

/// Steps that a build has added to the file.
#[derive(Debug)]
pub struct AddedSteps {
    path: Utf8PathBuf,
    before: Option<String>,
    after: String,
}

impl AddedSteps {
    /// Appends `steps` to those that wait in `out`. `None`: a file of the user has that name, and stays as it is.
    ///
    /// # Errors
    /// If the file cannot be written; it is then unchanged.
    pub fn write(out: &Utf8Path, steps: &str) -> Result<Option<Self>, Box<Diagnostic>> {
        let (path, before) = (out.join(NAME), Folder::open(out).ok().as_ref().and_then(read));
        if before.is_none() && path.symlink_metadata().is_ok() {
            return Ok(None);
        }
        let mut after = before.clone().unwrap_or_else(|| format!("{MARK}{INTRODUCTION}"));
        // An interrupted build may have added them already.
        if !after.ends_with(steps) {
            after = format!("{after}{HEADING}{}\n{steps}", after.matches(HEADING).count() + 1);
        }
        let error = match replace(&path, before.as_deref().map(str::as_bytes), after.as_bytes(), 0o644) {
            Ok(()) => return Ok(Some(Self { path, before, after })),
            Err(Refused::Failed(error)) => error,
            Err(Refused::Changed) => io::ErrorKind::ResourceBusy.into(),
        };
        let help = "build as the owner of the folder, or into another folder with `-o`";
        Err(errors::unwritable(&path, &error, "the output folder is unchanged", help).into())
    }

    /// Removes them again, if possible.
    pub fn undo(self) {
        match self.before {
            Some(before) => drop(replace(&self.path, Some(self.after.as_bytes()), before.as_bytes(), 0o644)),
            None => drop(std::fs::remove_file(self.path)),
        }
    }
}
