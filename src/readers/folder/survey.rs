//! Looks at each file that was found, and decides whether hacc reads it, and as what.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use camino::{Utf8Path, Utf8PathBuf};

use super::excluded::Exclusions;
use super::hints::Hints;
use super::name::{self, Format, Name};
use super::recognise::{Verdict, recognise};
use super::unchecked::{self, Unchecked, UncheckedReason};
use super::walk::Found;
use super::{FileType, Kind, LOOK_AT, Mapping, Skip, Skipped, Take, Text, Why, map, mounted, own, quoted, text};
use crate::readers::among;
use crate::readers::started::{Commands, MANUALS, PROGRAMS, names};
use crate::source::limits::{ADOPTED_FILES, ADOPTED_TEXT};
use crate::source::{Encoding, Generated};
use crate::threads;
use crate::world::{EntryKind, World};

/// Bytes of a file in which hacc looks for commands.
const WITH_COMMANDS: usize = 1 << 20;

/// What a file is, how hacc knows, and its text; or why it is not read.
type Decision = Result<(Kind, Why, Text), Skip>;

/// The decisions on all files.
#[derive(Default)]
pub(super) struct Survey {
    pub files: BTreeMap<Utf8PathBuf, Decision>,
    pub unchecked: Vec<Unchecked>,
    /// The files that are not read because they may only quote a configuration of this kind.
    pub quoted: BTreeMap<Utf8PathBuf, Kind>,
    pub hints: Hints,
    pub generated: BTreeMap<Utf8PathBuf, Arc<Generated>>,
    /// The files that are still to be read, only for their commands.
    with_commands: Vec<Utf8PathBuf>,
}

impl Survey {
    /// `found` is sorted by path.
    pub fn of(world: &dyn World, found: &[Found], map: &[Mapping], mounted: &mounted::ByMount) -> Self {
        let (mut survey, mut files) = (Self::default(), Vec::new());
        let (mut count, mut size) = (0, 0);
        let stated = map.iter().filter(|mapping| mapping.overlays.is_some()).flat_map(Mapping::paths);
        let stated: BTreeSet<&Utf8PathBuf> = stated.collect();
        for file in found {
            let path = &file.path;
            if count >= ADOPTED_FILES || size >= ADOPTED_TEXT {
                let why = format!("nothing is read after {ADOPTED_FILES} files or {} MiB", ADOPTED_TEXT >> 20);
                files.push((path.clone(), Err(Skip::Unreadable(why))));
                break;
            }
            let decision = match (map::said(map, path, |mapping| mapping.take), mounted.get(path)) {
                (Some(Take::Never), _) => Err(Skip::Unmapped),
                (Some(Take::As(kind)), _) => text(world, path).map(|text| (kind, Why::Mapped, text)),
                (None, Some(&(kind, why))) => text(world, path).map(|text| (kind, Why::Plain(why), text)),
                (None, None) if stated.contains(&path) => text(world, path).and_then(|text| {
                    // An overlay can have too little to be recognised.
                    let overlay = (Name::of(path).format == Format::Yaml).then_some(FileType::COMPOSE);
                    let kind = FileType::of(path, &text.0).or(overlay).ok_or(Skip::Other)?;
                    Ok((kind, if kind == FileType::COMPOSE { Why::Mapped } else { Why::Plain("you named it") }, text))
                }),
                (None, None) if file.in_folder => survey.in_folder(world, path, found),
                (None, None) => text(world, path).and_then(|text| survey.whole(path, &Name::of(path), text)),
            };
            if let Ok((.., (text, _))) = &decision {
                (count, size) = (count + 1, size + text.len());
                survey.hints.add(path, text);
            }
            files.push((path.clone(), decision));
        }
        survey.files = files.into_iter().collect();
        survey.take_given(world);
        survey
    }

    fn in_folder(&mut self, world: &dyn World, path: &Utf8Path, all: &[Found]) -> Decision {
        if path.file_name() == Some(own::NAME) {
            return Err(Skip::plain("it is for hacc itself"));
        }
        let name = Name::of(path);
        let start = || world.start(path, LOOK_AT).map_err(|error| Skip::Unreadable(error.to_string()));
        if crate::values::is_kdl(path.as_str()) {
            return Err(Skip::Kdl);
        }
        if name.format == Format::Foreign {
            if among("ini properties tf toml", name.ending()) || name.plain == "vagrantfile" {
                self.other(path, &name, &beginning(start().unwrap_or_default()));
            } else if name.plain.starts_with("readme") || among("justfile makefile", &name.plain) {
                self.note(path, &beginning(start().unwrap_or_default()));
            } else if [MANUALS, PROGRAMS, "mk ps1"].iter().any(|list| among(list, name.ending()))
                || among("jenkinsfile rakefile", &name.plain)
            {
                self.with_commands.push(path.to_owned());
            }
            return Err(Skip::Other);
        }
        if let Some(why) = unused(path, &name, all) {
            if matches!(why, Skip::Sample | Skip::Template) {
                self.other(path, &name, &beginning(start().unwrap_or_default()));
            }
            return Err(why);
        }
        if among("composer.json deno.json package.json", &name.plain) || name.plain.ends_with(".tf.json") {
            self.with_commands.push(path.to_owned());
        }
        let start = start()?;
        let whole = start.len() < LOOK_AT;
        let start = beginning(start);
        match recognise(path, &name, &start, whole) {
            Verdict::Is(kind, _) if path.iter().rev().nth(1) == Some("templates") && (kind.is_template)(&start) => {
                self.unchecked.push(Unchecked::new(path, UncheckedReason::Template, unchecked::program_of(kind)));
                Err(Skip::Placeholders)
            }
            Verdict::Is(kind, why) => {
                let text = text(world, path)?;
                if !quoted::is_quoted(path, &name, kind, &text.0) {
                    return Ok((kind, Why::Plain(why), text));
                }
                self.hints.add(path, &start);
                self.quoted.insert(path.to_owned(), kind);
                self.unchecked.push(Unchecked::new(path, UncheckedReason::Embedded, unchecked::program_of(kind)));
                Err(Skip::Quotes)
            }
            Verdict::Not(Skip::Other) => {
                self.other(path, &name, &start);
                Err(Skip::Other)
            }
            Verdict::Not(why) => {
                self.hints.add(path, &start);
                Err(why.clone())
            }
            // Of what a large file is, its beginning says nothing.
            Verdict::More => self.whole(path, &name, text(world, path).map_err(|why| Skip::plain(why.to_string()))?),
        }
    }

    fn whole(&mut self, path: &Utf8Path, name: &Name, text: Text) -> Decision {
        match recognise(path, name, &text.0, true) {
            Verdict::Is(kind, why) => Ok((kind, Why::Plain(why), text)),
            Verdict::Not(Skip::Other) | Verdict::More => {
                self.other(path, name, &text.0[..text.0.floor_char_boundary(4 * LOOK_AT)]);
                Err(Skip::Other)
            }
            Verdict::Not(why) => Err(why.clone()),
        }
    }

    /// Notes the hints in the beginning of a file. A command can come later, or be cut off.
    fn note(&mut self, path: &Utf8Path, start: &str) {
        // Large files of other formats are data.
        let is_script = || start.starts_with("#!") || matches!(Name::of(path).format, Format::Foreign | Format::Yaml);
        if start.len() >= LOOK_AT - 4 && is_script() {
            self.hints.add_without_commands(path, start);
            self.with_commands.push(path.to_owned());
        } else {
            self.hints.add(path, start);
        }
    }

    /// Adds the commands of programs, of manuals, and of `.github`, which is not entered.
    pub fn take_commands(&mut self, world: &dyn World, map: &[Mapping], skipped: &[Skipped]) {
        let mut paths = std::mem::take(&mut self.with_commands);
        for github in skipped.iter().filter(|of| of.path.ends_with(".github") && of.why != Skip::Excluded) {
            let mut exclusions = Exclusions::of(world, map);
            for above in github.path.ancestors().skip(1) {
                exclusions.enter(world, above);
            }
            let mut folders = vec![github.path.clone()];
            while let Some(folder) = folders.pop() {
                for entry in world.entries(&folder, ADOPTED_FILES).unwrap_or_default() {
                    let (path, is_folder) = (folder.join(&entry.name), entry.kind == EntryKind::Folder);
                    let is_skipped = among(names::SKIPPED_FOLDERS, &entry.name) || entry.name == "ISSUE_TEMPLATE";
                    if !is_skipped && exclusions.reason(&path, is_folder).is_none() {
                        (if is_folder { &mut folders } else { &mut paths }).push(path);
                    }
                }
            }
        }
        let each = threads::map_chunks(&paths, 64, |paths| {
            let mut commands = Commands::default();
            for path in paths {
                let bytes = world.start(path, WITH_COMMANDS).unwrap_or_default();
                if Commands::can_be_in(path, &bytes) {
                    commands.add(path, &beginning(bytes));
                }
            }
            commands
        });
        for commands in each {
            self.hints.commands.append(commands);
        }
    }

    /// Notes what a file holds that is not read.
    fn other(&mut self, path: &Utf8Path, name: &Name, text: &str) {
        if name.unused.is_some() || !matches!(name.format, Format::Json | Format::Source | Format::Notes) {
            self.note(path, text);
            self.unchecked.extend(unchecked::in_other(path, name, text));
        } else if name.format == Format::Source {
            self.hints.commands.add(path, text);
        }
    }
}

/// Why no program reads a file with this name.
fn unused(path: &Utf8Path, name: &Name, all: &[Found]) -> Option<Skip> {
    let exists = |path: &Utf8Path| all.binary_search_by(|found| found.path.as_path().cmp(path)).is_ok();
    // `keepalived.conf.backup` is a copy only beside `keepalived.conf`: else it is the other half of `keepalived.conf.master`.
    let is_copy = path.as_str().strip_suffix(".backup").is_some_and(|original| exists(Utf8Path::new(original)));
    // The same for `keepalived.conf.1` and `keepalived.conf.2`.
    let by_name = name.unused.filter(|_| name::without_number(path).is_none_or(|plain| exists(&plain)));
    by_name.cloned().or_else(|| is_copy.then(|| Skip::plain("a copy of the file beside it")))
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
