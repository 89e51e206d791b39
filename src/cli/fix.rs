//! `hacc lint --fix`.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use camino::{Utf8Path, Utf8PathBuf};

use crate::autofix::{Done, Fixed, Limits, fix_all, fix_files};
use crate::check::lint_mapped;
use crate::diagnostic::Diagnostic;
use crate::lint::Finding;
use crate::readers::folder::Mapping;
use crate::report;
use crate::source::{Encoding, Kind, SourceMap};
use crate::system::Lock;
use crate::world::{Overlay, World};

use super::output;

/// What `lint` should change.
#[derive(Clone, Copy, Debug, clap::Args)]
pub(super) struct Fixing {
    /// Fix findings, if the fix is safe: the cluster behaves the same, except for the mistake
    #[arg(long)]
    fix: bool,
    /// Also apply fixes that change how the cluster behaves
    #[arg(long)]
    fix_unsafe: bool,
    /// Write nothing; show what the fixes would change. The exit code is 1 if they would change something, or if
    /// findings remain
    #[arg(long)]
    diff: bool,
}

impl Fixing {
    /// Whether fixes are applied or shown.
    pub(super) const fn any(self) -> bool {
        self.fix || self.fix_unsafe || self.diff
    }

    /// The flag that sends changes or a fixed text to standard output; `piped`: a topology comes from standard input.
    pub(super) const fn prints(self, piped: bool) -> Option<&'static str> {
        match (self.diff, piped, self.fix, self.fix_unsafe) {
            (true, ..) => Some("--diff"),
            (_, true, _, true) => Some("--fix-unsafe"),
            (_, true, true, _) => Some("--fix"),
            _ => None,
        }
    }
}

/// Where a topology comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Origin {
    /// A file, which gets the fixed text.
    File,
    /// Standard input: the fixed text goes to standard output.
    Piped,
    /// Files that people wrote for other programs.
    Adopted,
}

/// Fixes the topologies of one run, one after the other.
pub(super) struct Fixer<'w> {
    fixing: Fixing,
    below: &'w dyn World,
    world: Overlay<'w>,
    /// Whether anything changed, or would.
    changes: bool,
    done: Vec<Done>,
    undone: Vec<Done>,
    outside: BTreeSet<(Origin, Utf8PathBuf)>,
    withheld: usize,
    with_errors: Vec<Utf8PathBuf>,
}

impl<'w> Fixer<'w> {
    pub(super) fn new(fixing: Fixing, world: &'w dyn World) -> Self {
        Self {
            fixing,
            below: world,
            world: Overlay::over(world),
            changes: false,
            done: Vec::new(),
            undone: Vec::new(),
            outside: BTreeSet::new(),
            withheld: 0,
            with_errors: Vec::new(),
        }
    }

    /// What to check: the files as they are, or as they would be.
    pub(super) const fn world(&self) -> &Overlay<'w> {
        &self.world
    }

    /// Whether a diff showed something.
    pub(super) const fn showed(&self) -> bool {
        self.fixing.diff && self.changes
    }

    /// Applies the fixes of those findings of one topology that are wanted, and writes its files or shows the changes.
    /// A topology with errors is not changed: from standard input it goes unchanged to standard output, because an
    /// editor replaces its text by the output.
    ///
    /// # Errors
    /// Files that cannot be written.
    pub(super) fn fix_all(
        &mut self,
        path: &Utf8Path,
        origin: Origin,
        lock: &Lock,
        wanted: &dyn Fn(&Finding) -> bool,
    ) -> Result<(), Vec<Diagnostic>> {
        if !self.fixing.any() {
            return Ok(());
        }
        let may_edit = |file: &Utf8Path| match origin {
            Origin::File => lies_with(file, path),
            Origin::Piped | Origin::Adopted => file == path,
        };
        let limits = Limits { behaviour: self.fixing.fix_unsafe, wanted, may_edit: &may_edit };
        let Ok(fixed) = fix_all(self.world.clone(), path, lock, limits) else {
            self.with_errors.push(path.to_owned());
            if origin == Origin::Piped && !self.fixing.diff {
                output::bytes(&self.below.read(path).unwrap_or_default());
            }
            return Ok(());
        };
        self.take(fixed, path, origin)
    }

    /// The same for hand-written files, which are one cluster. Only files below `paths` are changed.
    ///
    /// # Errors
    /// Files that cannot be written.
    pub(super) fn fix_files(
        &mut self,
        paths: &[Utf8PathBuf],
        map: &[Mapping],
        wanted: &dyn Fn(&Finding) -> bool,
    ) -> Result<(), Vec<Diagnostic>> {
        if !self.fixing.any() || paths.is_empty() {
            return Ok(());
        }
        let may_edit = |file: &Utf8Path| {
            let file = file.canonicalize_utf8();
            file.is_ok_and(|file| {
                paths.iter().filter_map(|path| path.canonicalize_utf8().ok()).any(|path| file.starts_with(path))
            })
        };
        let limits = Limits { behaviour: self.fixing.fix_unsafe, wanted, may_edit: &may_edit };
        let judge =
            |world: &dyn World, sources: &mut SourceMap| lint_mapped(world, paths, map, sources).1.findings.findings;
        let fixed = fix_files(self.world.clone(), &judge, limits);
        self.take(fixed, Utf8Path::new(""), Origin::Adopted)
    }

    /// Writes or shows what was fixed.
    fn take(&mut self, fixed: Fixed<'w>, path: &Utf8Path, origin: Origin) -> Result<(), Vec<Diagnostic>> {
        if self.fixing.diff {
            for file in &fixed.files {
                let kind = if origin == Origin::Adopted { Kind::Adopted } else { Kind::Topology };
                output::result(&report::diff_of(kind, file.path.as_str(), &file.before, &file.after));
            }
        } else if origin == Origin::Piped {
            let before = self.below.read(path).unwrap_or_default();
            match fixed.files.iter().find(|file| file.path == path) {
                Some(file) => {
                    let encoding = Encoding::decode(before).map_or(Encoding::Utf8, |(_, encoding)| encoding);
                    output::bytes(&encoding.encode(&file.after));
                }
                None => output::bytes(&before),
            }
        } else {
            let failed = fixed.files.iter().filter_map(|file| file.write().err());
            let failed: Vec<Diagnostic> = failed.map(|error| *error).collect();
            if !failed.is_empty() {
                // The files on the disk are checked.
                self.world = Overlay::over(self.below);
                return Err(failed);
            }
        }
        let Fixed { world, files, done, outside, undone, withheld } = fixed;
        self.world = world;
        self.changes |= !files.is_empty();
        self.done.extend(done);
        self.undone.extend(undone);
        self.outside.extend(outside.into_iter().map(|path| (origin, path)));
        self.withheld += withheld;
        Ok(())
    }

    /// What was fixed and what was not; empty if there was nothing to fix.
    pub(super) fn told(&self) -> String {
        let mut text = String::new();
        let mut list = |head: &str, done: &[Done]| {
            if !done.is_empty() {
                let _ = writeln!(text, "{head}:");
            }
            for Done { rule, title, place } in done {
                let place = place.as_ref().map_or_else(String::new, |place| {
                    format!("{}:{}: ", place.path.as_str().escape_debug(), place.line)
                });
                let _ = writeln!(text, "  {place}{rule}: {title}");
            }
        };
        list(if self.fixing.diff { "would be fixed" } else { "fixed" }, &self.done);
        list("not fixed, because the topology would have errors (a defect of hacc: please report it)", &self.undone);
        match self.withheld {
            0 => {}
            1 => text.push_str("not applied: a fix that changes how the cluster behaves (--fix-unsafe applies it)\n"),
            n => {
                let _ = writeln!(
                    text,
                    "not applied: {n} fixes that change how the cluster behaves (--fix-unsafe applies them)"
                );
            }
        }
        for (origin, path) in &self.outside {
            let why = match origin {
                Origin::File => "it is outside the topology's folder",
                Origin::Piped => "it did not come from standard input",
                Origin::Adopted => "it is outside of the named folders",
            };
            let _ = writeln!(text, "not changed, because {why}: {}", path.as_str().escape_debug());
        }
        for path in &self.with_errors {
            let _ = writeln!(text, "not changed, because it has errors: {}", path.as_str().escape_debug());
        }
        if self.showed() {
            text.push_str("remaining findings, with the line numbers of the changed text:\n");
        }
        text
    }
}

/// Whether a file is in the folder of the topology or below it, after following all links.
fn lies_with(file: &Utf8Path, topology: &Utf8Path) -> bool {
    let (Ok(file), Ok(topology)) = (file.canonicalize_utf8(), topology.canonicalize_utf8()) else { return false };
    topology.parent().is_some_and(|folder| file.starts_with(folder))
}
