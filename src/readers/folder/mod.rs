//! A folder as people have it: which of its files belong to the cluster, and what each of them is.
//!
//! Nothing is guessed: a file whose program is not certain is left out, and [`Folder::skipped`] says so.

mod allows;
mod excluded;
mod generated;
mod hints;
mod ignored;
mod inventory;
mod kind;
mod loaded;
mod map;
mod marks;
mod mounted;
mod name;
mod own;
mod part;
mod projects;
mod quoted;
mod recognise;
mod signatures;
mod size;
mod survey;
#[cfg(test)]
mod tests;
mod tree;
mod unchecked;
mod undefined;
mod walk;
mod why;

use std::collections::BTreeSet;
use std::sync::Arc;

use camino::{Utf8Path, Utf8PathBuf};

use crate::diagnostic::Diagnostic;
use crate::readers::generated::{writes_files, written};
use crate::readers::json::REPEATED;
use crate::readers::problems::NO_LINE_FEED;
use crate::readers::template;
use crate::source::limits::TEXT;
use crate::source::{Encoding, Generated, Kind as SourceKind, SourceId, SourceMap, Span};
use crate::system::Allow;
use crate::world::World;

pub use generated::program_words;
pub use inventory::{Inventory, OnDisk};
pub use kind::{FileType, Kind};
pub use map::{Mapping, Take};
pub(super) use marks::{HARMLESS, UNREADABLE};
pub(super) use part::within;
pub use projects::Project;
pub(super) use recognise::{LINES, MANUAL, OTHER, Sample, Syntax, Verdict, first_word, is_keyword};
pub use signatures::settings_of_programs;
pub use tree::Tree;
pub(super) use tree::wrap;
pub(crate) use unchecked::is_config_name;
pub use unchecked::{Unchecked, UncheckedReason};
pub use why::{Skip, Why};

use own::Own;
use survey::Survey;
use walk::Found;

/// The files of one or more folders, or of one deployment in them, read.
#[derive(Clone, Debug, Default)]
pub struct Folder {
    /// The files that belong to the cluster, in the order of their paths.
    pub files: Vec<File>,
    /// The Compose projects among them.
    pub projects: Vec<Project>,
    /// The names of all files around the projects.
    pub inventory: Arc<Inventory>,
    /// What the readers could not understand, in the order of the texts.
    pub problems: Vec<Diagnostic>,
    /// Files and folders that were not read, in the order of their paths.
    pub skipped: Arc<Vec<Skipped>>,
    /// The findings that the files accept, in the order of the places to which they apply.
    pub allows: Vec<Allow>,
    /// What is wrong with words for hacc in these files, or in `hacc.kdl` beside them.
    pub errors: Vec<Diagnostic>,
    /// Lines of all files together.
    pub lines: usize,
    /// The configuration among what was skipped.
    pub left_out: Arc<Vec<Unchecked>>,
    /// What operators do to brokers by hand.
    pub broker_setup: crate::readers::rabbitmq::setup::Setup,
    pub(in crate::readers) nonlocal_bind: hints::NonlocalBind,
    /// Whether any text, such as a task of Ansible, names the user of keepalived's scripts.
    pub(in crate::readers) names_script_user: bool,
    /// The paths that the user named.
    roots: Arc<BTreeSet<Utf8PathBuf>>,
    /// What `--deployment` says.
    pub(in crate::readers) stated: Vec<Mapping>,
    /// For a deployment: the numbers of the files that no member uses, in order.
    pub(in crate::readers) spare: Option<Vec<usize>>,
}

/// A file that belongs to the cluster.
#[derive(Clone, Debug)]
pub struct File {
    /// Its path as the user would write it.
    pub path: Utf8PathBuf,
    /// Its entry among the sources.
    pub source: SourceId,
    /// Its text.
    pub text: Arc<str>,
    /// The place of its whole text.
    pub span: Span,
    /// The program that reads it.
    pub kind: Kind,
    /// How hacc knows that.
    pub why: Why,
    /// The machine or the service that uses it, if the user says so.
    pub user: Option<String>,
    /// What it says.
    pub tree: Tree,
    /// How it was generated, if it is not on the disk.
    pub generated: Option<Arc<Generated>>,
}

impl File {
    /// Whether a command in it has this text.
    pub fn mentions(&self, text: &str) -> bool {
        (self.kind.commands)(&self.tree).iter().any(|command| command.contains(text))
    }

    /// Whether the user says what it is.
    pub fn is_mapped(&self) -> bool {
        self.why == Why::Mapped
    }

    /// The folder that contains it.
    pub fn parent(&self) -> &Utf8Path {
        self.path.parent().unwrap_or(Utf8Path::new(""))
    }
}

/// A file or a folder that was not read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Skipped {
    /// Its path.
    pub path: Utf8PathBuf,
    /// The reason.
    pub why: Skip,
}

/// The text of a file, and how it is stored.
type Text = (String, Encoding);

/// The code of the error that a stated deployment names a path without files.
pub const UNKNOWN_DEPLOYMENT: &str = "unknown-deployment";

/// The longest chain of ignored files that refer to each other. After it, all ignored files are read.
const ROUNDS: usize = 4;

/// Bytes of a file by which most of them are recognised.
const LOOK_AT: usize = 16 << 10;

impl Folder {
    /// Reads all files that belong to the cluster below `paths`, which are files or folders. Their texts are added to `sources`.
    pub fn read(world: &dyn World, paths: &[Utf8PathBuf], sources: &mut SourceMap) -> Self {
        Self::read_as(world, paths, &[], sources)
    }

    /// The file with this place, if it is one of them.
    #[must_use]
    pub fn file_at(&self, place: Span) -> Option<&File> {
        // Their texts were added in this order.
        let after = self.files.partition_point(|file| file.span.start <= place.start);
        self.files.get(after.checked_sub(1)?).filter(|file| place.end <= file.span.end)
    }

    /// The number of the file with this path.
    pub(super) fn number(&self, path: &Utf8Path) -> Option<usize> {
        self.files.binary_search_by(|file| file.path.as_path().cmp(path)).ok()
    }

    /// The number of the stated deployment that names this path, or a folder above it.
    pub(super) fn statement_about(&self, path: &Utf8Path) -> Option<usize> {
        self.stated.iter().position(|stated| stated.paths().any(|named| path.starts_with(named)))
    }

    /// Whether the user has stated all deployments for a folder above this path.
    pub(super) fn is_settled(&self, path: &Utf8Path) -> bool {
        self.stated.iter().any(|stated| stated.scope.as_ref().is_none_or(|scope| path.starts_with(scope)))
    }

    /// What follows the folder that holds all paths that the user named.
    pub(super) fn below_all_roots<'p>(&self, path: &'p Utf8Path) -> &'p Utf8Path {
        let ends = self.roots.first().zip(self.roots.last());
        let top = ends.and_then(|(first, last)| first.ancestors().find(|above| last.starts_with(above)));
        top.and_then(|top| path.strip_prefix(top).ok()).unwrap_or(path)
    }

    /// Whether the user named this very path.
    pub(crate) fn is_named(&self, path: &Utf8Path) -> bool {
        self.roots.contains(path)
    }

    /// What follows the path that the user named.
    pub(super) fn below_root<'p>(&self, path: &'p Utf8Path) -> &'p Utf8Path {
        let root = path.ancestors().find(|above| self.roots.contains(*above));
        root.and_then(|root| path.strip_prefix(root).ok()).unwrap_or(path)
    }

    /// The places that hacc does not understand. A line without a line feed at its end is understood, and so is a repeated key.
    pub fn unread(&self) -> impl Iterator<Item = Span> {
        let problems = self.problems.iter().filter(|problem| ![NO_LINE_FEED, REPEATED].contains(&problem.code));
        problems.filter_map(|problem| Some(problem.labels.first()?.span))
    }

    /// As [`read`](Self::read), with what the user says about the files.
    pub fn read_as(world: &dyn World, paths: &[Utf8PathBuf], map: &[Mapping], sources: &mut SourceMap) -> Self {
        let mut used = ignored::References::default();
        for mapping in map.iter().filter(|mapping| !mapping.is_exclusion()) {
            mapping.paths().filter(|path| !path.as_str().is_empty()).for_each(|path| used.add(&format!("./{path}")));
        }
        let mut rounds = 0;
        loop {
            let roots = Arc::new(paths.iter().map(|path| walk::for_people(path)).collect::<BTreeSet<_>>());
            let (mut folder, mut texts) = (Self { roots, ..Self::default() }, sources.clone());
            let (found, ignored) = walk::files(world, paths, (map, &used), Arc::make_mut(&mut folder.skipped));
            let mounted = mounted::kinds(world, &found);
            let mut folder = folder.with(world, paths, found, (map, &mounted), &mut texts);
            if !ignored.is_empty() {
                texts.iter().skip(sources.iter().count()).for_each(|(_, source)| used.add(source.text()));
            }
            rounds += 1;
            // Someone who names a folder with only ignored files means those.
            used.all = folder.files.is_empty() || rounds == ROUNDS;
            if !ignored.iter().any(|(path, is_folder)| used.include(path, *is_folder)) {
                folder.inventory = Arc::new(Inventory::read(world, paths, &folder.projects));
                let named = folder.skipped.iter().filter(|of| matches!(of.why, Skip::Ignored | Skip::Examples));
                let named = named.map(|of| &of.path);
                let named =
                    named.filter(|path| unchecked::is_config_name(path) || unchecked::holds_config(world, path));
                Arc::make_mut(&mut folder.left_out)
                    .extend(named.map(|path| Unchecked::new(path, UncheckedReason::Ignored, None)));
                *sources = texts;
                return folder;
            }
        }
    }

    /// Reads these files.
    fn with(
        self,
        world: &dyn World,
        paths: &[Utf8PathBuf],
        mut found: Vec<Found>,
        (given, mounted): (&[Mapping], &mounted::ByMount),
        sources: &mut SourceMap,
    ) -> Self {
        let mut folder = self;
        let mut own = Own::read(world, &beside(world, &found), sources, &mut folder.errors);
        own.map.extend_from_slice(given);
        let mut map = std::mem::take(&mut own.map);
        // A hook names only the changed files of a deployment, or none of them.
        let is_found = |path: &Utf8PathBuf| {
            found.get(found.partition_point(|one| one.path < *path)).is_some_and(|one| one.path.starts_with(path))
        };
        map.retain(|of| of.overlays.is_none() || of.scope.is_none() || of.paths().any(is_found));
        let stated = map.iter().filter(|of| of.overlays.is_some()).flat_map(Mapping::paths);
        let more: BTreeSet<_> =
            stated.filter(|path| !is_found(path) && world.start(path, 0).is_ok()).cloned().collect();
        found.extend(more.into_iter().map(|path| Found { path, in_folder: false }));
        found.sort();
        let mut survey = Survey::of(world, &found, &map, mounted);
        drop(found);
        survey.take_commands(world, given, &folder.skipped);
        if let Some(rendered) = world.rendered() {
            survey.take_rendered(world, rendered, (&map, folder.skipped.as_slice()));
        }
        let before = sources.clone();
        let mut read = folder.parsed(world, &survey, &map, sources);
        if survey.take_loaded(world, &read.projects, &folder.skipped) {
            sources.clone_from(&before);
            read = folder.parsed(world, &survey, &map, sources);
        }
        let (written, unclear) = if read.files.iter().any(writes_files) {
            // Containers find their scripts and templates through it.
            read.inventory = Arc::new(Inventory::read(world, paths, &read.projects));
            written(world, &read, sources)
        } else {
            (Vec::new(), Vec::new())
        };
        if survey.take_generated(world, &written, (&map, folder.skipped.as_slice())) {
            *sources = before;
            read = folder.parsed(world, &survey, &map, sources);
        }
        read.link_templates(world, sources);
        Arc::make_mut(&mut read.left_out).extend(unclear.iter().filter_map(|file| {
            let program = unchecked::program_of(FileType::of(&file.dest, &file.text)?)?;
            Some(Unchecked::new(&file.template, UncheckedReason::Embedded, Some(program)))
        }));
        Arc::make_mut(&mut read.left_out).append(&mut survey.unchecked);
        read.allows.extend(own.allows(world, (&read.files, read.skipped.as_slice()), &mut read.errors));
        read.allows.sort_by_key(part::scope_of);
        read
    }

    /// This folder, which has no files yet, with those of a survey.
    fn parsed(&self, world: &dyn World, survey: &Survey, map: &[Mapping], sources: &mut SourceMap) -> Self {
        let (skipped, errors) = (self.skipped.clone(), self.errors.clone());
        let (roots, nonlocal_bind) = (self.roots.clone(), survey.hints.nonlocal_bind.clone());
        let mut folder = Self { skipped, errors, nonlocal_bind, roots, ..Self::default() };
        let mut words = 0;
        folder.names_script_user = survey.hints.names_script_user;
        folder.broker_setup = survey.hints.broker_setup;
        for (path, decision) in &survey.files {
            match decision.clone().and_then(|read| size::admit(read.0, &read.2.0, &mut words).map(|()| read)) {
                Ok((kind, why, text)) => {
                    let user = map::said(map, path, |mapping| mapping.user.clone());
                    folder.add(path.clone(), (kind, why, user), text, survey.generated.get(path).cloned(), sources);
                }
                Err(why) => {
                    folder.errors.extend(size::error(path, &why));
                    Arc::make_mut(&mut folder.skipped).push(Skipped { path: path.clone(), why });
                }
            }
        }
        Arc::make_mut(&mut folder.skipped).sort_by(|a, b| a.path.cmp(&b.path));
        folder.stated = map.iter().filter(|mapping| mapping.overlays.is_some()).cloned().collect();
        let is_read = |path: &&Utf8PathBuf| {
            let next = folder.files.get(folder.files.partition_point(|file| file.path < **path));
            next.is_some_and(|file| file.path.starts_with(path))
        };
        let absent = folder.stated.iter().flat_map(Mapping::paths).filter(|path| !is_read(path)).map(|path| {
            Diagnostic::new(UNKNOWN_DEPLOYMENT, format!("the deployment names `{path}`, which hacc has not read"))
                .help("write its path from the working folder; `hacc lint --explain-inputs` lists all files")
        });
        folder.errors.extend(absent.collect::<Vec<_>>());
        let mut problems = Vec::new();
        folder.projects = projects::read(world, &folder, &survey.hints.commands, sources, &mut problems);
        folder.problems.append(&mut problems);
        folder.problems.sort_by_key(part::place_of);
        folder
    }

    fn add(
        &mut self,
        path: Utf8PathBuf,
        (kind, why, user): (Kind, Why, Option<String>),
        (text, encoding): Text,
        generated: Option<Arc<Generated>>,
        sources: &mut SourceMap,
    ) {
        let (text, has_only_cr) = marks::with_line_feeds(kind, text);
        let Some(source) = sources.add_as(SourceKind::Adopted, path.clone(), text) else {
            let why = Skip::Unreadable("all files together have more than 4 GiB".to_owned());
            Arc::make_mut(&mut self.skipped).push(Skipped { path, why });
            return;
        };
        sources.set_generated(source, generated.clone());
        sources.set_only_cr(source, has_only_cr);
        let (tree, problems) = (kind.read)(sources.get(source));
        if problems.iter().any(is_template) || template::has_blocks(kind, sources.get(source).text()) {
            let program = unchecked::program_of(kind);
            let written = generated.as_ref().map_or(&path, |file| &file.template);
            Arc::make_mut(&mut self.left_out)
                .extend(program.map(|_| Unchecked::new(written, UncheckedReason::Template, program)));
            Arc::make_mut(&mut self.skipped).push(Skipped { path, why: Skip::Placeholders });
            return;
        }
        self.problems.extend(marks::problem(kind, sources.get(source), encoding));
        self.problems.extend(has_only_cr.then(|| marks::line_ends(kind, sources.get(source))));
        self.problems.extend(problems);
        self.allows.extend(allows::allows(kind, sources.get(source), &mut self.errors));
        self.lines += sources.get(source).text().lines().count();
        let (span, text) = (sources.get(source).span(), sources.get(source).shared_text());
        self.files.push(File { path, source, text, span, kind, why, user, tree, generated });
    }
}

/// Every `hacc.kdl` among these files, or beside one that was named.
fn beside(world: &dyn World, found: &[Found]) -> Vec<Utf8PathBuf> {
    let named = found.iter().filter(|found| !found.in_folder).map(|found| found.path.with_file_name(own::NAME));
    let named: Vec<Utf8PathBuf> = named.filter(|path| world.start(path, 0).is_ok()).collect();
    let others = found.iter().filter(|found| found.path.file_name() == Some(own::NAME)).map(|found| found.path.clone());
    let mut all: Vec<Utf8PathBuf> = others.chain(named).collect();
    all.sort();
    all.dedup();
    all
}

/// The readers report placeholders of templates: what stands in their place is in no file.
fn is_template(problem: &Diagnostic) -> bool {
    problem.more.as_ref().is_some_and(|more| more.is_template)
}

fn text(world: &dyn World, path: &Utf8Path) -> Result<Text, Skip> {
    let bytes = world.start(path, TEXT + 1).map_err(|error| Skip::Unreadable(error.to_string()))?;
    if bytes.len() > TEXT {
        return Err(Skip::TooLarge(format!("it is larger than {} MiB", TEXT >> 20)));
    }
    // Binary files are for other programs.
    Encoding::decode_with_others(bytes).map_err(|found| Skip::plain(found.to_string()))
}
