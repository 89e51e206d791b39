//! A cluster that exists as files: from reading them to the topology, and to what it leaves out.

use std::collections::BTreeMap;

use camino::{Utf8Path, Utf8PathBuf};
use rustc_hash::FxHashSet;

use super::built::{Built, changes};
use super::native::{Kept, Rest, keep};
use super::setup::{Paths, shared_passwords};
use super::{
    Imported, Remarks, added, assumed, containers, fit, left, outside, programs, shaped, shortest, weak, written,
};
use crate::check::Checked;
use crate::derive::Derived;
use crate::diagnostic::Diagnostic;
use crate::diff::LeftOut;
use crate::diff::model::Change;
use crate::emit::Tree;
use crate::lint;
use crate::readers::folder::{FileType, Folder, Mapping, UNKNOWN_DEPLOYMENT};
use crate::readers::machines::{Machines, Member};
use crate::readers::{Adopted, Repository, claims};
use crate::redact::without_passwords;
use crate::source::{SourceMap, UNKNOWN};
use crate::system::{Program, System};
use crate::values::{SecretSource, Version};
use crate::world::World;

/// The files of a cluster.
#[derive(Debug)]
pub struct Existing {
    /// What was read, and its claims.
    pub(super) adopted: Adopted,
    /// Programs of machines for which a topology has no component, and services that do not start with the cluster.
    pub(super) dropped: Vec<Member>,
    /// The files of the other deployments, each with what it is.
    pub(super) others: Vec<(Utf8PathBuf, &'static str)>,
    /// The remark that names this deployment, if there are several.
    choice: Option<String>,
    /// The stated deployments that name a path without such a file.
    pub errors: Vec<Diagnostic>,
    /// The claims, with all that a topology can say of the containers.
    pub(super) system: System,
    remarks: Remarks,
    kept: Kept,
    /// The same files with containers that run as they are, if that leaves out less.
    as_they_are: Option<Box<Self>>,
}

/// Where the topology is, for the paths in it.
#[derive(Clone, Copy, Debug)]
pub struct Beside<'a> {
    /// The working folder.
    pub here: &'a Utf8Path,
    /// The folder of the topology.
    pub topology: &'a Utf8Path,
}

/// A topology for existing files, and the result of its test.
#[derive(Clone, Debug)]
pub struct Outcome {
    /// The topology. Its first comment lists what is left out.
    pub imported: Imported,
    /// What the files say and the built ones do not, access rules first.
    pub left_out: Vec<LeftOut>,
    /// Values of the model that the built files have otherwise. An error: the topology cannot be built.
    pub changes: Result<Vec<Change>, Vec<Diagnostic>>,
    /// What only the built files say: a line for the components that get the same.
    pub added: Vec<String>,
    /// The rules whose findings stop a build.
    pub refused: Vec<&'static str>,
}

impl Outcome {
    /// The variables from which a build reads secrets.
    #[must_use]
    pub fn variables(&self) -> Vec<String> {
        let checked = fit::checked(&self.imported.text);
        checked.iter().flat_map(|checked| fit::variables(&checked.system)).map(str::to_owned).collect()
    }

    /// Whether the built files say all that the others do, and no remark names a difference.
    #[must_use]
    pub fn is_same(&self) -> bool {
        let is_whole = self.left_out.is_empty() && !self.imported.text.contains(UNKNOWN);
        is_whole && self.imported.remarks.differences.is_empty() && self.changes.as_ref().is_ok_and(Vec::is_empty)
    }
}

/// What files describe, for a comparison with a topology.
pub struct Described {
    /// The same in the words of a topology.
    pub checked: Checked,
    tree: Tree,
}

impl Existing {
    /// Reads the main deployment below `paths`. The texts are added to `sources`.
    pub fn read(world: &dyn World, paths: &[Utf8PathBuf], beside: Beside<'_>, sources: &mut SourceMap) -> Self {
        Self::read_as(world, paths, &[], beside, sources)
    }

    /// The same with what the user says about the files.
    pub fn read_as(
        world: &dyn World,
        paths: &[Utf8PathBuf],
        map: &[Mapping],
        beside: Beside<'_>,
        sources: &mut SourceMap,
    ) -> Self {
        let read = Repository::find(world, paths, map, sources);
        let main = read.main();
        let folder = main.map_or_default(|main| read.files_of(main, sources));
        let count = read.deployments.iter().filter(|one| !one.parts.is_empty() && !one.is_aside()).count();
        let choice = main.and_then(|main| main.parts.first()).filter(|_| count > 1).map(|part| {
            format!("of {count} deployments, this is {part}. If you meant another one, name it with `--deployment`")
        });
        let others = read.folder.files.iter().filter(|file| folder.file_at(file.span).is_none());
        let others = others.filter(|file| file.kind.is_configuration() || file.kind == FileType::COMPOSE).map(|file| {
            (file.generated.as_ref().map_or(&file.path, |generated| &generated.template).clone(), file.kind.description)
        });
        let others: Vec<_> = others.collect();
        let (mut files, rest) = Self::keeping(world, folder.clone(), beside, &FxHashSet::default(), sources);
        let (members, system) = (&files.adopted.machines.members, shaped(&files.system, None));
        let (mut foreign, mut remarks) = (FxHashSet::default(), Remarks::default());
        for component in system.components.values().filter(|of| !of.program.is_foreign()) {
            let own = || component.units.iter().map(|unit| &members[unit.index()]);
            let cause = component.units.iter().find_map(|unit| rest.members.get(&unit.index()));
            if let Some(cause) = cause.filter(|_| own().all(|member| member.service.is_some())) {
                foreign.extend(own().map(|member| member.name.value.as_str()));
                let place = sources.place_of(*cause).map_or_default(|place| format!("{}:{}", place.path, place.line));
                let (name, word) = (&component.name.value, component.program.word());
                remarks.to_check.push(format!("`{name}` keeps its own image and files, because a `{word}` would lose {place}: check them with `hacc lint FOLDER`"));
                if !component.program.is_proxy() {
                    remarks.to_check.push(format!(
                        "hacc does not join the nodes of `{name}`: if you did that by hand, do it again"
                    ));
                }
            }
        }
        if !foreign.is_empty() {
            let (mut other, less) = Self::keeping(world, folder, beside, &foreign, sources);
            other.others.clone_from(&others);
            other.choice.clone_from(&choice);
            other.remarks.add(&remarks);
            files.as_they_are = (less.count < rest.count).then(|| Box::new(other));
        }
        (files.others, files.choice) = (others, choice);
        files.errors = read.folder.errors.into_iter().filter(|error| error.code == UNKNOWN_DEPLOYMENT).collect();
        files
    }

    /// The files, with native texts for what has no word.
    fn keeping(
        world: &dyn World,
        folder: Folder,
        beside: Beside<'_>,
        foreign: &FxHashSet<&str>,
        sources: &SourceMap,
    ) -> (Self, Rest) {
        let files = Self::read_with(world, folder, beside, foreign, sources);
        let mut passwords = shared_passwords(sources);
        for secret in files.system.secrets.values() {
            if let SecretSource::Literal(text) = &secret.source
                && super::passwords::is_distinct(&text.value)
            {
                passwords.add("", &text.value);
            }
        }
        let (kept, rest) = keep(&files, &Paths { world, beside, passwords });
        (Self { kept, ..files }, rest)
    }

    /// The form of the files that `new` has: with containers that run as they are, or with hacc's own.
    fn like(&self, new: &System) -> &Self {
        let own = |system: &System| {
            system.units.values().filter(|of| !system.components[of.component].program.is_foreign()).count()
        };
        self.as_they_are.as_deref().filter(|other| own(new) <= own(&other.system)).unwrap_or(self)
    }

    /// The files alone. Members with the names in `foreign` are no programs of hacc, whatever their images are called.
    pub(super) fn read_with(
        world: &dyn World,
        folder: Folder,
        beside: Beside<'_>,
        foreign: &FxHashSet<&str>,
        sources: &SourceMap,
    ) -> Self {
        let mut machines = Machines::of(&folder);
        machines.assign(&folder);
        let dropped = programs::sort_out(&folder, &mut machines, foreign);
        let system = claims::build_for_import(&folder, &machines);
        let adopted = Adopted { folder, machines, system };
        let (mut system, mut remarks) = (adopted.system.clone(), Remarks::default());
        programs::adjust(&adopted, &mut system);
        assumed::disc_nodes(&adopted.folder, &mut system, &mut remarks);
        let paths = Paths { world, beside, passwords: shared_passwords(sources) };
        containers::carry(&adopted, &paths, &mut system, &mut remarks);
        outside::carry(&adopted, &paths, &mut system);
        remarks.to_check.extend(outside::defaults(&adopted));
        Self {
            adopted,
            dropped,
            others: Vec::new(),
            choice: None,
            errors: Vec::new(),
            system,
            remarks,
            kept: Kept::default(),
            as_they_are: None,
        }
    }

    /// Whether no program was found that a topology can have.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.system.units.is_empty()
    }

    /// What the rules find in the files themselves.
    #[must_use]
    pub fn mistakes(&self) -> Vec<Diagnostic> {
        let system = claims::build(&self.adopted.folder, &self.adopted.machines);
        lint::run(&system, &Derived::of(&system)).likely().map(|finding| finding.diagnostic.clone()).collect()
    }

    /// All that the files have, if [no topology](Self::is_empty) can be written.
    #[must_use]
    pub fn all_left_out(&self, sources: &SourceMap) -> Vec<LeftOut> {
        left::left_out(self, &self.system, sources, std::iter::empty())
    }

    /// The shortest topology for the files. `releases`: those of programs whose release the files do not tell.
    #[must_use]
    pub fn import(&self, sources: &SourceMap, releases: &BTreeMap<Program, Version>) -> Outcome {
        if let Some(other) = &self.as_they_are {
            return other.import(sources, releases);
        }
        let system = shaped(&self.system, None);
        let mut outcome = self.tested(&system, sources, releases);
        if !outcome.refused.is_empty() {
            let mut remarks = Remarks::default();
            let older = assumed::releases(&system, &self.kept, releases, &mut remarks);
            if older != *releases {
                outcome = self.tested(&system, sources, &older);
                outcome.imported.remarks.add(&remarks);
            }
        }
        outcome
    }

    /// The topology with these releases, and the result of its test. `system` has its components.
    fn tested(&self, system: &System, sources: &SourceMap, releases: &BTreeMap<Program, Version>) -> Outcome {
        let mut imported = shortest(system, releases, &self.kept);
        imported.remarks.differences.extend(super::apart::remarks(&self.adopted, system));
        imported.text = weak::allowed(imported.text, &self.adopted.folder, &mut imported.remarks);
        let mut remarks = Remarks { to_check: Vec::from_iter(self.choice.clone()), differences: Vec::new() };
        for more in [&imported.remarks, &self.remarks, &self.kept.remarks] {
            remarks.add(more);
        }
        for remark in remarks.all_mut() {
            *remark = without_passwords(remark);
        }
        imported.remarks = remarks;
        let made = fit::made(&imported.text, &imported.secrets);
        let built = made.as_ref().ok().map(|(checked, tree)| Built::read(tree, &checked.system));
        let left_out = left::left_out(self, system, sources, built.iter().map(Built::keys));
        imported.text.insert_str(0, &left::comment(&left_out));
        let refused = made.iter().flat_map(|(checked, _)| fit::refused(checked)).collect();
        let changes = match (&made, &built) {
            (Ok((checked, _)), Some(built)) => changes(self, built, checked),
            (made, _) => Err(made.as_ref().err().cloned().unwrap_or_default()),
        };
        let added = built.iter().flat_map(|built| added::added(self, system, built)).collect();
        Outcome { imported, left_out, changes, added, refused }
    }

    /// What the files describe, in the words of a topology: for a comparison with `new`. What they do not tell is taken from there.
    ///
    /// # Errors
    /// If hacc can build no part of it.
    pub fn described(&self, new: &Checked) -> Result<Described, Vec<Diagnostic>> {
        let (files, none) = (self.like(&new.system), Kept::default());
        // For a topology without native texts, their statements are listed as left out.
        files.in_words(new, if new.system.natives.is_empty() { &none } else { &files.kept })
    }

    pub(super) fn in_words(&self, new: &Checked, kept: &Kept) -> Result<Described, Vec<Diagnostic>> {
        let system = shaped(&self.system, Some(&new.system));
        let releases = new.system.components.values().filter_map(|of| Some((of.program, *of.release.version.known()?)));
        let Imported { text, mut secrets, .. } = written(&system, &Derived::of(&system), &releases.collect(), kept);
        fit::fit(text, &mut secrets).made.map(|(checked, tree)| Described { checked, tree })
    }

    /// What the files say and those of a topology do not. `new`: the topology and its files, if it can be built. `changed`: the
    /// comparison of the models has results, which are not told again.
    #[must_use]
    pub fn left_out(
        &self,
        sources: &SourceMap,
        described: &Described,
        new: Option<(&Checked, &Tree)>,
        changed: bool,
    ) -> Vec<LeftOut> {
        let own = (changed || new.is_none()).then_some((&described.checked, &described.tree));
        let built: Vec<Built> = own.into_iter().chain(new).map(|(of, tree)| Built::read(tree, &of.system)).collect();
        let files = self.like(&described.checked.system);
        left::left_out(files, &shaped(&files.system, None), sources, built.iter().map(Built::keys))
    }
}
