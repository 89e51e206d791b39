//! Checks the files of the programs, as people have them.

use camino::Utf8PathBuf;

use super::{LintResult, generated};
use crate::derive::Derived;
use crate::lint;
use crate::readers::folder::Mapping;
use crate::readers::generated::Unknowns;
use crate::readers::{self, Adopted};
use crate::source::SourceMap;
use crate::system::Coverage;
use crate::world::World;

/// Reads and checks all files below `paths` as one cluster. Their texts are added to `sources`.
pub fn lint_files(world: &dyn World, paths: &[Utf8PathBuf], sources: &mut SourceMap) -> LintResult {
    lint_mapped(world, paths, &[], sources).1
}

/// The same with what the user says about the files, and with everything that was read.
pub fn lint_mapped(
    world: &dyn World,
    paths: &[Utf8PathBuf],
    map: &[Mapping],
    sources: &mut SourceMap,
) -> (Adopted, LintResult) {
    let (adopted, mut result) = lint_as_generated(world, paths, map, sources);
    if adopted.folder.files.iter().any(|file| file.generated.is_some()) {
        generated::relocate(&mut result, sources);
    }
    (adopted, result)
}

/// The same with places in generated files instead of their templates: a proof needs to know whose finding it is.
pub fn lint_as_generated(
    world: &dyn World,
    paths: &[Utf8PathBuf],
    map: &[Mapping],
    sources: &mut SourceMap,
) -> (Adopted, LintResult) {
    let adopted = readers::read(world, paths, map, sources);
    let system = &adopted.system;
    let derived = Derived::of(system);
    let mut findings = lint::run(system, &derived);
    if adopted.folder.files.iter().any(|file| file.generated.is_some()) {
        generated::sift(&mut findings, &Unknowns::of(&adopted.folder), sources);
    }
    lint::fix::settle(sources, &mut findings.findings);
    let mut errors = adopted.folder.errors.clone();
    errors.append(&mut findings.errors);
    let complete = !matches!(&system.coverage, Coverage::Open { missing } if !missing.is_empty());
    let judged =
        LintResult { errors, complete, findings, hidden: system.secret_places.clone(), unchecked: adopted.unchecked() };
    (adopted, judged)
}
