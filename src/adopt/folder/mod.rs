//! A folder as people have it: which of its files belong to the cluster, and what each of them is.
//!
//! Nothing is guessed: a file whose program is not certain is left out, and [`Folder::skipped`] says so.

mod allows;
mod ignored;
mod kind;
mod map;
mod marks;
mod mounted;
mod name;
mod overlays;
mod own;
mod projects;
mod recognise;
#[cfg(test)]
mod tests;
mod tree;
mod undefined;
mod walk;

use camino::{Utf8Path, Utf8PathBuf};

use crate::adopt::json::REPEATED;
use crate::adopt::problems::NO_LINE_FEED;
use crate::adopt::template::IS_TEMPLATE;
use crate::diagnostic::Diagnostic;
use crate::source::limits::{ADOPTED_FILES, ADOPTED_TEXT, TEXT};
use crate::source::{Encoding, Kind as SourceKind, SourceId, SourceMap, Span};
use crate::system::Allow;
use crate::world::World;

pub use ignored::IGNORED;
pub use kind::{FileType, Kind};
pub use map::{Mapping, Take};
pub(crate) use marks::ONLY_CR;
pub(super) use marks::{HARMLESS, UNREADABLE};
pub use projects::Project;
pub(super) use recognise::{LINES, MANUAL, Sample, Syntax, Verdict, first_word};
pub use tree::Tree;
pub(super) use tree::wrap;

use name::Name;
use own::Own;
use recognise::{OTHER, recognise};
use walk::Found;

/// The files of one or more folders, read.
#[derive(Debug, Default)]
pub struct Folder {
    /// The files that belong to the cluster, in the order of their paths.
    pub files: Vec<File>,
    /// The Compose projects among them.
    pub projects: Vec<Project>,
    /// What the readers could not understand, in the order of the texts.
    pub problems: Vec<Diagnostic>,
    /// Files and folders that were not read, in the order of their paths.
    pub skipped: Vec<Skipped>,
    /// The findings that the files accept.
    pub allows: Vec<Allow>,
    /// What is wrong with words for hacc in these files, or in `hacc.kdl` beside them.
    pub errors: Vec<Diagnostic>,
    /// Lines of all files together.
    pub lines: usize,
}

/// A file that belongs to the cluster.
#[derive(Debug)]
pub struct File {
    /// Its path as the user would write it.
    pub path: Utf8PathBuf,
    /// Its text.
    pub source: SourceId,
    /// The place of its whole text.
    pub span: Span,
    /// The program that reads it.
    pub kind: Kind,
    /// How hacc knows that, in a few words.
    pub why: &'static str,
    /// The machine or the service that uses it, if the user says so.
    pub user: Option<String>,
    /// What it says.
    pub tree: Tree,
}

impl File {
    /// Whether a command in it has this text.
    pub fn mentions(&self, text: &str) -> bool {
        (self.kind.commands)(&self.tree).iter().any(|command| command.contains(text))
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
    /// The reason, in a few words.
    pub why: String,
    /// Whether it may belong to the cluster: it could not be read.
    pub failed: bool,
}

/// The text of a file, and how it is stored.
type Text = (String, Encoding);

const TEMPLATE: &str = "a template: hacc reads the file that is made from it";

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

    /// The places that hacc does not understand. A line without a line feed at its end is understood, and so is a repeated key.
    pub fn unread(&self) -> impl Iterator<Item = Span> {
        let problems = self.problems.iter().filter(|problem| ![NO_LINE_FEED, REPEATED].contains(&problem.code));
        problems.filter_map(|problem| Some(problem.labels.first()?.span))
    }

    /// As [`read`](Self::read), with what the user says about the files.
    pub fn read_as(world: &dyn World, paths: &[Utf8PathBuf], map: &[Mapping], sources: &mut SourceMap) -> Self {
        let mut used = ignored::References::default();
        for mapping in map {
            used.add(&format!("./{}", mapping.path));
        }
        let mut rounds = 0;
        loop {
            let (mut folder, mut texts) = (Self::default(), sources.clone());
            let (found, ignored) = walk::files(world, paths, &used, &mut folder.skipped);
            let mounted = mounted::kinds(world, &found);
            let folder = folder.with(world, found, (map, &mounted), &mut texts);
            if !ignored.is_empty() {
                texts.iter().skip(sources.iter().count()).for_each(|(_, source)| used.add(source.text()));
            }
            rounds += 1;
            // Someone who names a folder with only ignored files means those.
            used.all = folder.files.is_empty() || rounds == ROUNDS;
            if !ignored.iter().any(|(path, is_folder)| used.include(path, *is_folder)) {
                *sources = texts;
                return folder;
            }
        }
    }

    /// Reads these files.
    fn with(
        self,
        world: &dyn World,
        found: Vec<Found>,
        (map, mounted): (&[Mapping], &mounted::ByMount),
        sources: &mut SourceMap,
    ) -> Self {
        let mut folder = self;
        let names: Vec<Utf8PathBuf> = found.iter().map(|found| found.path.clone()).collect();
        let mut own = Own::read(world, &beside(world, &found), sources, &mut folder.errors);
        own.map.extend_from_slice(map);
        let map = std::mem::take(&mut own.map);
        let mut size = 0;
        for found in found {
            if folder.files.len() >= ADOPTED_FILES || size >= ADOPTED_TEXT {
                let why = format!("nothing is read after {ADOPTED_FILES} files or {} MiB", ADOPTED_TEXT >> 20);
                folder.skipped.push(Skipped { path: found.path, why, failed: true });
                break;
            }
            match taken(world, &found, &names, &map, mounted.get(&found.path).copied()) {
                Ok((kind, why, text)) => {
                    size += text.0.len();
                    let user = map::said(&map, &found.path, |mapping| mapping.user.clone());
                    folder.add(found.path, (kind, why, user), text, sources);
                }
                Err((why, failed)) => folder.skipped.push(Skipped { path: found.path, why, failed }),
            }
        }
        folder.skipped.sort_by(|a, b| a.path.cmp(&b.path));
        folder.allows.extend(own.allows(world, (&folder.files, &folder.skipped), &mut folder.errors));
        folder.projects = projects::read(world, &folder.files, sources, &mut folder.problems);
        folder.problems.sort_by_key(|problem| problem.labels.first().map(|label| label.span));
        folder
    }

    fn add(
        &mut self,
        path: Utf8PathBuf,
        (kind, why, user): (Kind, &'static str, Option<String>),
        (text, encoding): Text,
        sources: &mut SourceMap,
    ) {
        let (text, has_only_cr) = marks::with_line_feeds(kind, text);
        let Some(source) = sources.add_as(SourceKind::Adopted, path.clone(), text) else {
            let why = "all files together have more than 4 GiB".to_owned();
            self.skipped.push(Skipped { path, why, failed: true });
            return;
        };
        let (tree, problems) = (kind.read)(sources.get(source));
        if problems.iter().any(is_template) {
            self.skipped.push(Skipped { path, why: TEMPLATE.to_owned(), failed: false });
            return;
        }
        self.problems.extend(marks::problem(kind, sources.get(source), encoding));
        self.problems.extend(has_only_cr.then(|| marks::line_ends(kind, sources.get(source))));
        self.problems.extend(problems);
        self.allows.extend(allows::allows(kind, sources.get(source), &mut self.errors));
        self.lines += sources.get(source).text().lines().count();
        self.files.push(File { path, source, span: sources.get(source).span(), kind, why, user, tree });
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
    problem.message == IS_TEMPLATE
}

fn in_templates(path: &Utf8Path) -> bool {
    path.parent().is_some_and(|folder| folder.ends_with("templates"))
}

/// What a file is, how hacc knows, and its text.
///
/// # Errors
/// Why it is not read, and whether it may belong to the cluster.
fn taken(
    world: &dyn World,
    found: &Found,
    names: &[Utf8PathBuf],
    map: &[Mapping],
    by_mount: Option<(Kind, &'static str)>,
) -> Result<(Kind, &'static str, Text), (String, bool)> {
    let path = &found.path;
    match map::said(map, path, |mapping| mapping.take) {
        Some(Take::Never) => return Err(("--map leaves it out".to_owned(), false)),
        Some(Take::As(kind)) => return Ok((kind, "--map says so", text(world, path)?)),
        None => {}
    }
    if let Some((kind, why)) = by_mount {
        return Ok((kind, why, text(world, path)?));
    }
    if found.in_folder {
        if path.file_name() == Some(own::NAME) {
            return Err(("it is for hacc itself".to_owned(), false));
        }
        let name = Name::of(path);
        if name.format == name::Format::Foreign {
            return Err((OTHER.to_owned(), false));
        }
        // `keepalived.conf.backup` is a copy only beside `keepalived.conf`: else it is the other half of `keepalived.conf.master`.
        let original = path.as_str().strip_suffix(".backup").map(Utf8PathBuf::from);
        let copy = original.is_some_and(|original| names.binary_search(&original).is_ok());
        // The same for `keepalived.conf.1` and `keepalived.conf.2`.
        let is_machine = name::without_number(path).is_some_and(|plain| names.binary_search(&plain).is_err());
        if let Some(why) =
            name.unused.filter(|_| !is_machine).or_else(|| copy.then_some("a copy of the file beside it"))
        {
            return Err((why.to_owned(), false));
        }
        let start = world.start(path, LOOK_AT).map_err(|error| (error.to_string(), true))?;
        let whole = start.len() < LOOK_AT;
        let start = beginning(start);
        match recognise(path, &start, whole) {
            Verdict::Is(kind, _) if in_templates(path) && (kind.is_template)(&start) => {
                return Err((TEMPLATE.to_owned(), false));
            }
            Verdict::Not(why) => return Err((why.to_owned(), false)),
            Verdict::Is(kind, why) => return Ok((kind, why, text(world, path)?)),
            Verdict::More => {}
        }
    }
    // Of what a large file in a folder is, its beginning says nothing.
    let text = text(world, path).map_err(|(why, failed)| (why, failed && !found.in_folder))?;
    match recognise(path, &text.0, true) {
        Verdict::Is(kind, why) => Ok((kind, why, text)),
        Verdict::Not(why) => Err((why.to_owned(), false)),
        Verdict::More => Err((OTHER.to_owned(), false)),
    }
}

/// The first bytes of a file as text: UTF-16 if it begins with its mark, and whatever can be read of others.
fn beginning(mut bytes: Vec<u8>) -> String {
    if bytes.len() >= LOOK_AT || bytes.contains(&0) {
        // No half character of UTF-16.
        bytes.truncate(bytes.len() & !1);
    }
    match Encoding::decode_with_others(bytes) {
        Ok((text, _)) => text,
        // Binary files have no lines that a program reads.
        Err(_) => String::new(),
    }
}

fn text(world: &dyn World, path: &Utf8Path) -> Result<Text, (String, bool)> {
    let bytes = world.start(path, TEXT + 1).map_err(|error| (error.to_string(), true))?;
    if bytes.len() > TEXT {
        return Err((format!("it is larger than {} MiB, the most that is read", TEXT >> 20), true));
    }
    // Binary files are for other programs.
    Encoding::decode_with_others(bytes).map_err(|found| (found.to_string(), false))
}
