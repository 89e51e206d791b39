//! The Compose files that each command means.

use std::collections::BTreeSet;

use camino::{Utf8Path, Utf8PathBuf};
use rustc_hash::{FxHashMap, FxHashSet};

use super::MAX_COMPARED;
use super::commands::{Command, Commands, Verb};
use crate::readers::folder::{File, FileType};
use crate::readers::names::{clean, glob_matcher};
use crate::readers::{among, compose};

/// A command whose files were found.
#[derive(Clone)]
pub(super) struct Use<'a> {
    pub command: &'a Command,
    pub line: usize,
    pub files: Vec<usize>,
    /// Whether hacc found every file that the command names.
    pub is_whole: bool,
    /// The folder from which its paths lead to them.
    from: Utf8PathBuf,
}

impl Use<'_> {
    /// Whether it is an `up` or a `stack deploy` that runs.
    pub fn starts(&self) -> bool {
        self.is("up") || (!self.command.is_idle && self.command.verb == Verb::Deploy)
    }

    /// Whether it runs, and its arguments begin with this verb.
    pub fn is(&self, verb: &str) -> bool {
        !self.command.is_idle && self.command.arguments.first().is_some_and(|own| own == verb)
    }

    /// Whether it starts, or has arguments that can make it a start: `docker compose "$@"`.
    pub fn may_start(&self) -> bool {
        let command = self.command;
        self.starts() || (!command.is_idle && command.verb == Verb::Use && command.has_more)
    }

    /// Whether it can leave containers behind.
    pub fn may_leave_containers(&self) -> bool {
        self.may_start() || self.is("create") || (self.is("run") && self.is_detached())
    }

    pub fn is_detached(&self) -> bool {
        self.command.arguments.iter().any(|word| among("--detach --wait -d -dit -itd", word))
    }

    /// Whether it is a `scale` or an `up --scale` that runs.
    pub fn scales(&self) -> bool {
        self.is("scale")
            || ((self.is("up") || self.is("create")) && self.command.arguments.iter().any(|word| word == "--scale"))
    }

    /// Whether it names all of these files.
    pub fn has_all(&self, files: &[usize]) -> bool {
        files.iter().all(|n| self.files.contains(n))
    }

    /// The paths of its `--env-file`.
    pub fn env_files(&self) -> Vec<Utf8PathBuf> {
        self.command.env_files.iter().map(|path| clean(&self.from.join(known_part(path)))).collect()
    }
}

/// All commands whose files were found.
#[derive(Default)]
pub(super) struct Uses<'a> {
    files: &'a [File],
    /// The numbers of the Compose files.
    compose: Vec<usize>,
    all: Vec<Use<'a>>,
    /// The numbers of the uses of each file.
    named: FxHashMap<usize, Vec<usize>>,
    /// For each file, the starts that may mean it but that hacc cannot follow; each with whether no other folder can be meant.
    pub loose: FxHashMap<usize, Vec<(Use<'a>, bool)>>,
    /// Files that are named first, or alone.
    pub firsts: FxHashSet<usize>,
    /// The files with which each one is named.
    pub partners: FxHashMap<usize, BTreeSet<usize>>,
    /// The files of `COMPOSE_FILE`, by the folder of the `.env`.
    pub defaults: FxHashMap<Utf8PathBuf, Vec<usize>>,
    /// Whether a text has `docker stack deploy`, and hacc has found no file for it.
    pub deploys_unknown: bool,
}

impl<'a> Uses<'a> {
    pub fn new(files: &'a [File], commands: &'a Commands) -> Self {
        let compose = (0..files.len()).filter(|n| files[*n].kind == FileType::COMPOSE).collect();
        let mut uses = Self { files, compose, ..Self::default() };
        for (command, line) in &commands.all {
            let is_beside_whole = command.project_src.as_ref().is_some_and(|of| commands.started_whole.contains(of));
            uses.resolve(command, *line, is_beside_whole && !command.amends);
        }
        uses.deploys_unknown = commands.deploys && !uses.all.iter().any(|used| used.command.verb == Verb::Deploy);
        uses
    }

    /// The commands that name a file.
    pub fn of(&self, file: usize) -> impl Iterator<Item = &Use<'a>> + Clone {
        self.named.get(&file).into_iter().flatten().map(|n| &self.all[*n])
    }

    /// The files that a path with wildcards can mean.
    fn matches(&self, from: &Utf8Path, path: &str) -> Vec<usize> {
        let files = self.files;
        let at = |path: &str| number(files, &clean(&from.join(path)));
        let plain = in_repository(path).find_map(at);
        if plain.is_some() || !path.contains('*') {
            return Vec::from_iter(plain);
        }
        let path = clean(&from.join(if known_part(path).contains('*') { known_part(path) } else { path }));
        let parts: Vec<_> = path.iter().map(glob_matcher).collect();
        let fits =
            |own: &Utf8Path| own.iter().count() == parts.len() && own.iter().zip(&parts).all(|(own, is)| is(own));
        let is_named = path.extension().is_some_and(|end| end.starts_with('y'));
        self.compose.iter().copied().filter(|n| is_named && fits(&files[*n].path)).take(MAX_COMPARED).collect()
    }

    /// Whether a file has the first service of a task. Another command can mean any file.
    fn has_service(&self, n: usize, command: &Command) -> bool {
        let first = command.arguments.get(1).filter(|first| command.project_src.is_some() && !first.contains('*'));
        let mut keys = self.files[n].text.lines().filter_map(|line| line.trim().split_once(':'));
        first.is_none_or(|first| keys.any(|(key, _)| key == first.as_str()))
    }

    /// The files that a command in the folder `own` may mean: all below the nearest folder that has any, and the default files above.
    fn near(&self, own: &Utf8Path, command: &Command) -> Vec<usize> {
        let files = self.files;
        let names = command.files.iter().take(MAX_COMPARED).filter_map(|path| path.rsplit('/').next());
        let names: Vec<_> = names.map(glob_matcher).collect();
        let fits = |n: &usize| {
            let name = files[*n].path.file_name().unwrap_or_default();
            (names.is_empty() || names.iter().any(|is| is(name))) && self.has_service(*n, command)
        };
        let below = |at: &Utf8Path| -> Vec<usize> {
            let after = &self.compose[self.compose.partition_point(|n| files[*n].path.as_path() < at)..];
            after.iter().copied().take_while(|n| files[*n].path.starts_with(at)).filter(fits).collect()
        };
        let mut near = own.ancestors().map(below).find(|all| !all.is_empty()).unwrap_or_default();
        let above = own.ancestors().map(|at| default_files(files, at)).find(|all| !all.is_empty());
        near.extend(above.into_iter().flatten().filter(fits));
        near
    }

    /// Notes a command that hacc cannot follow, if it can start containers. `found`: the files to which its folder leads.
    fn add_loose(&mut self, command: &'a Command, line: usize, found: Option<Vec<usize>>, is_beside_whole: bool) {
        let is_whole = command.files.len() <= 1;
        let used = Use { command, line, files: Vec::new(), is_whole, from: Utf8PathBuf::new() };
        if !used.may_leave_containers() && !used.scales() {
            return;
        }
        let own = command.source.parent().unwrap_or(Utf8Path::new(""));
        let meant = found.unwrap_or_else(|| self.near(own, command));
        let is_sure =
            !is_beside_whole && meant.iter().all(|n| self.files[*n].parent() == self.files[meant[0]].parent());
        for n in meant {
            let known = self.loose.entry(n).or_default();
            if known.len() < MAX_COMPARED {
                known.push((used.clone(), is_sure));
            }
        }
    }

    /// Finds the files of a command. A script often runs in a folder above its own.
    ///
    /// `is_beside_whole`: another task starts all of its project, so it shows nothing about what runs.
    fn resolve(&mut self, command: &'a Command, line: usize, is_beside_whole: bool) {
        let own = command.source.parent().unwrap_or(Utf8Path::new(""));
        let entered = in_repository(&command.folder).flat_map(|to| own.ancestors().map(move |at| clean(&at.join(to))));
        let mut places = entered.chain(own.ancestors().map(Utf8Path::to_owned));
        let found = places.find_map(|from| {
            let mut all: Vec<_> =
                command.files.iter().take(MAX_COMPARED).map(|path| self.matches(&from, path)).collect();
            if command.files.is_empty() {
                all = default_files(self.files, &from).into_iter().map(|n| vec![n]).collect();
            }
            // A task can be for a project that is not here: its folder has to lead to the file, or its first service.
            let is_meant = |n: &usize| !own.starts_with(&from) || self.has_service(*n, command);
            all.iter().flatten().any(is_meant).then_some((from, all))
        });
        let (from, all) = match found {
            Some(found) if !command.is_opaque && !is_beside_whole => found,
            found => {
                let entered = found.filter(|(from, _)| !own.starts_with(from));
                return self.add_loose(command, line, entered.map(|(_, all)| all.concat()), is_beside_whole);
            }
        };
        let choices = all.iter().map(Vec::len).max().unwrap_or_default();
        let is_whole = all.iter().all(|matches| !matches.is_empty());
        // `FILES="$FILES -f $part/compose.yaml"` can have any of them, in any order.
        let is_any = command.has_more && choices > 1;
        let form = |n: usize| all.iter().filter_map(|matches| matches.get(n).or(matches.first())).copied().collect();
        let forms: Vec<Vec<usize>> = if is_any { vec![all.concat()] } else { (0..choices).map(form).collect() };
        for files in forms {
            self.firsts.extend(files.first().filter(|_| !is_any && !all[0].is_empty()));
            let is_whole = is_whole && !is_any && BTreeSet::from_iter(&files).len() == files.len();
            if is_whole && command.is_default {
                self.defaults.insert(own.to_owned(), files.clone());
            }
            for n in &files {
                self.named.entry(*n).or_default().push(self.all.len());
                if command.files.len() > 1 || is_any {
                    self.partners.entry(*n).or_default().extend(&files);
                }
            }
            self.all.push(Use { command, line, files, is_whole, from: from.clone() });
        }
    }
}

/// The files that Compose reads in a folder if a command names none.
pub(super) fn default_files(files: &[File], at: &Utf8Path) -> Vec<usize> {
    let paths = compose::default_files(at, |path| number(files, path).is_some());
    paths.iter().filter_map(|path| number(files, path)).collect()
}

/// A path without an unknown folder at its start, which is usually that of the script or of the repository.
fn known_part(path: &str) -> &str {
    path.strip_prefix("*/").filter(|rest| !rest.starts_with('*')).unwrap_or(path)
}

/// What a path can be in the repository. One on a server ends as it does there.
fn in_repository(path: &str) -> impl Iterator<Item = &str> {
    let slashes = path.match_indices('/').filter(move |_| path.starts_with(['/', '~']));
    std::iter::once(known_part(path)).chain(slashes.map(move |(slash, _)| &path[slash + 1..]))
}

/// The number of the Compose file with this path.
pub(super) fn number(files: &[File], path: &Utf8Path) -> Option<usize> {
    files.binary_search_by(|file| file.path.as_path().cmp(path)).ok().filter(|n| files[*n].kind == FileType::COMPOSE)
}
