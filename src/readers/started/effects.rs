//! What the scripts around a Compose project do to it, beyond starting it as it is written.

use std::collections::BTreeMap;

use camino::{Utf8Path, Utf8PathBuf};
use rustc_hash::FxHashSet;

use super::amendment::Effect;
use super::changes::{Changes, EXPORTERS};
use super::uses::{Use, Uses};
use super::{Amendment, Commands, Purpose, names};
use crate::readers::compose::Project;
use crate::readers::folder::{Folder, Tree};
use crate::readers::shell::Word;

pub(super) struct Effects<'a> {
    folder: &'a Folder,
    alone: &'a BTreeMap<usize, &'a Project>,
    changes: &'a BTreeMap<Utf8PathBuf, Changes>,
    /// The texts, by the nearest folder with Compose files around them.
    by_folder: BTreeMap<&'a Utf8Path, Vec<&'a Utf8Path>>,
    /// The names of the texts whose commands hacc has read.
    known: FxHashSet<&'a str>,
    /// For each name, the texts and lines that stop it.
    stopped: BTreeMap<&'a str, Vec<(&'a Utf8Path, usize)>>,
    /// For the name of each service, the folders of the projects that have it.
    homes: BTreeMap<&'a str, FxHashSet<&'a Utf8Path>>,
}

impl<'a> Effects<'a> {
    pub fn new(folder: &'a Folder, alone: &'a BTreeMap<usize, &'a Project>, commands: &'a Commands) -> Self {
        let folders: FxHashSet<&Utf8Path> = alone.keys().map(|n| folder.files[*n].parent()).collect();
        let mut by_folder: BTreeMap<&Utf8Path, Vec<&Utf8Path>> = BTreeMap::new();
        let mut stopped: BTreeMap<&str, Vec<_>> = BTreeMap::new();
        for (source, of) in commands.changes.iter().filter(|(_, of)| of.is_runner || !of.stopped.is_empty()) {
            let around = source.ancestors().find(|at| folders.contains(at));
            by_folder.entry(around.unwrap_or(Utf8Path::new(""))).or_default().push(source);
            for (name, line) in &of.stopped {
                stopped.entry(name.as_str()).or_default().push((source.as_path(), *line));
            }
        }
        let mut homes: BTreeMap<&str, FxHashSet<&Utf8Path>> = BTreeMap::new();
        for (n, project) in alone {
            for service in &project.services {
                homes.entry(service.name.masked()).or_default().insert(folder.files[*n].parent());
            }
        }
        let known = commands.changes.keys().filter_map(|path| path.file_name()).collect();
        Self { folder, alone, changes: &commands.changes, by_folder, known, stopped, homes }
    }

    /// What commands change in the files `own`; the one that tells most first. `is_default`: hacc or the user has merged them.
    pub fn amendments(
        &self,
        all: &Uses<'_>,
        (own, is_default): (&[usize], bool),
        purpose: Purpose,
        env_files: &[Utf8PathBuf],
    ) -> Vec<Amendment> {
        let counts = |used: &Use<'_>| self.counts(&used.command.source, purpose);
        let named = |n: &usize| names::purpose(self.folder, &self.folder.files[*n].path);
        let is_trial = |used: &Use<'_>| used.files.iter().any(|n| !own.contains(n) && named(n) > named(&own[0]));
        let uses: Vec<_> = all.of(own[0]).filter(|used| counts(used)).collect();
        let loose = own.iter().filter_map(|n| all.loose.get(n)).flatten();
        let loose: Vec<_> = loose.filter(|(used, _)| counts(used)).collect();
        let (variables, read) = (own.iter().flat_map(|n| self.variables(*n)).collect::<Vec<_>>(), self.read(own));
        // `exports`: whether a start gets its variables.
        let changed = |changes: &Changes, exports: bool, takes_override: bool| {
            let sets = |name: &&str| exports && (changes.variables.contains("*") || changes.variables.contains(*name));
            if variables.iter().any(|name| sets(name) || changes.files.contains(".env")) {
                return Some(Effect::SetsVariable);
            }
            let is_read =
                |name: &String| read.contains(name.as_str()) || (takes_override && name.contains("compose.override."));
            (changes.has_update || changes.files.iter().any(is_read)).then_some(Effect::ChangesProject)
        };
        let of_env = all.defaults.get(self.folder.files[own[0]].parent());
        let differs = |start: &Use<'_>| {
            let files = of_env.filter(|_| start.command.files.is_empty()).unwrap_or(&start.files);
            if is_default && files != own {
                return Some(Effect::OtherFiles);
            }
            let own_env = start.env_files();
            let is_lost = |path: &Utf8PathBuf| self.folder.skipped.binary_search_by(|of| of.path.cmp(path)).is_err();
            if !variables.is_empty() && (own_env != env_files || own_env.iter().any(is_lost)) {
                return Some(Effect::SetsVariable);
            }
            changed(self.changes.get(&start.command.source)?, true, start.command.files.is_empty())
        };
        let mut found =
            Amendment::all((&uses, &loose), own, self.alone, &differs, [&is_trial, &|used| self.is_sure(used)]);
        // The scripts of containers are followed with their start.
        let mounted = self.mounted(own);
        let mut runners = self.near(all, own, purpose).into_iter().filter(|(_, changes)| changes.is_runner);
        found.extend(runners.find_map(|(source, of)| {
            // Elsewhere, an absolute path is usually one in an image.
            let is_start = || uses.iter().any(|used| used.command.source == *source);
            let is_unread = |path: &String| {
                !path.rsplit('/').next().is_some_and(|name| self.known.contains(name))
                    && (!path.starts_with('/') || is_start())
            };
            let unread = || of.scripts.iter().any(is_unread).then_some(Effect::Unfollowed);
            let effect =
                changed(of, of.has_call, is_default).or_else(unread).filter(|_| !mounted.contains(source.as_path()))?;
            Some(Amendment::at(source, 1, effect))
        }));
        found.extend(self.by_exporter(all, (own, is_default), &variables));
        found
    }

    /// The services of `own` that a command can stop, each with that command.
    pub fn stops(&self, all: &Uses<'_>, own: &[usize], purpose: Purpose) -> BTreeMap<String, Amendment> {
        let mut near = self.near(all, own, purpose);
        near.retain(|_, changes| !changes.stopped.is_empty());
        let project = self.folder.files[own[0]].parent().file_name().unwrap_or_default();
        let each = own.iter().flat_map(|n| &self.alone[n].services).filter_map(|service| {
            let name = service.name.masked();
            let container = service.container_name.as_ref().map(|of| of.masked().to_owned());
            let container = container.unwrap_or_else(|| format!("{project}-{name}-1"));
            let by_near = near.iter().find_map(|(source, changes)| {
                let line = [name, &container, "*"].into_iter().find_map(|word| changes.stopped.get(word))?;
                Some((source.as_path(), *line))
            });
            // The name of a container means the same in every folder, and so does that of a service which only one has.
            let global = [container.as_str()].into_iter().chain((self.homes[name].len() == 1).then_some(name));
            let mut by_any = global.filter_map(|word| self.stopped.get(word)).flatten().copied();
            let (source, line) = by_near.or_else(|| by_any.find(|(source, _)| self.counts(source, purpose)))?;
            Some((name.to_owned(), Amendment::at(source, line, Effect::Stops)))
        });
        each.collect()
    }

    /// Whether an `up` starts this very project whenever its shell script succeeds.
    fn is_sure(&self, used: &Use<'_>) -> bool {
        let Some(file) = self.folder.number(&used.command.source).map(|n| &self.folder.files[n]) else { return false };
        let Tree::Shell(script) = &file.tree else { return false };
        let end_of = |lines: usize| file.text.split_inclusive('\n').take(lines).map(str::len).sum::<usize>();
        let line = end_of(used.line - 1)..=end_of(used.line);
        let mut is_found = false;
        for command in script.commands() {
            let end = command.span().end.saturating_sub(file.span.start) as usize;
            let leaves = command.runs("exit").is_some_and(|exit| !exit.args.first().is_some_and(|code| code.is("1")));
            if end <= *line.end() && (leaves || command.words().next().is_some_and(|first| first.is("exec"))) {
                return false;
            }
            if line.contains(&end) && command.words().any(|word| word.is("up")) {
                let is_docker = command.invocations().iter().any(|of| of.program.starts_with("docker"));
                let is_option = |word: Word<'_>| {
                    ["--context", "--dry-run", "--project-name", "-H", "-p"].iter().any(|of| word.raw().starts_with(of))
                };
                if command.is_conditional() || !is_docker || command.words().any(is_option) {
                    return false;
                }
                is_found = true;
            }
        }
        is_found
    }

    /// The commands of tests do not count for a project that serves users.
    fn counts(&self, source: &Utf8Path, purpose: Purpose) -> bool {
        purpose != Purpose::Runs || !names::runs_tests(self.folder, source)
    }

    /// The texts that name `own`, and those that are not nearer to another project.
    fn near(&self, all: &Uses<'_>, own: &[usize], purpose: Purpose) -> BTreeMap<&'a Utf8PathBuf, &'a Changes> {
        let above = self.folder.files[own[0]].parent().ancestors().chain([Utf8Path::new("")]);
        let around = above.filter_map(|at| self.by_folder.get(at)).flatten().copied();
        let sources = around.chain(all.of(own[0]).map(|used| used.command.source.as_path()));
        sources.filter(|of| self.counts(of, purpose)).filter_map(|source| self.changes.get_key_value(source)).collect()
    }

    /// What one of the [`EXPORTERS`] in or above the folder of `own` changes.
    fn by_exporter(
        &self,
        all: &Uses<'_>,
        (own, is_default): (&[usize], bool),
        variables: &[&str],
    ) -> Option<Amendment> {
        let has_profiles = own.iter().flat_map(|n| &self.alone[n].services).any(|of| !of.profiles.is_empty());
        let above = self.folder.files[own[0]].parent().ancestors();
        above.flat_map(|at| EXPORTERS.map(|name| at.join(name))).find_map(|source| {
            let set = &self.changes.get(&source)?.variables;
            let sets_any = set.contains("*") || set.contains("COMPOSE_ENV_FILES");
            if variables.iter().any(|name| sets_any || set.contains(*name))
                || (has_profiles && set.contains("COMPOSE_PROFILES"))
            {
                return Some(Amendment::at(&source, 1, Effect::SetsVariable));
            }
            let lists = all.of(own[0]).filter(|used| used.command.source == source);
            let is_own = lists.map(|used| used.is_whole && used.files == own).min() == Some(true);
            let differs = set.contains("COMPOSE_FILE") && is_default && !is_own;
            differs.then(|| Amendment::at(&source, 1, Effect::OtherFiles))
        })
    }

    fn mounted(&self, own: &[usize]) -> FxHashSet<&'a Utf8Path> {
        let mounts = own.iter().flat_map(|n| &self.alone[n].services).flat_map(|service| &service.volumes);
        mounts.filter_map(|mount| mount.path.as_deref()).collect()
    }

    /// The names of the files that hacc has read from the disk, as one of `own` or for a mount of theirs.
    fn read(&self, own: &[usize]) -> FxHashSet<&str> {
        let all = &self.folder.files;
        // The folder of the project itself can hold other projects.
        let paths = self.mounted(own).into_iter().filter(|path| !all[own[0]].path.starts_with(path));
        let mounted = paths.flat_map(|path| {
            let after = &all[all.partition_point(|file| file.path.as_path() < path)..];
            after.iter().take_while(move |file| file.path.starts_with(path))
        });
        let files = own.iter().map(|n| &all[*n]).chain(mounted);
        files.filter(|file| file.generated.is_none()).filter_map(|file| file.path.file_name()).collect()
    }

    /// The variables of a file for which hacc takes a default, or the value in `.env`.
    fn variables(&self, n: usize) -> Vec<&str> {
        let known: FxHashSet<&str> = self.alone[&n].variables.iter().map(|of| of.name.written()).collect();
        let each = self.folder.files[n].text.split('$').skip(1).filter_map(|after| {
            let inner = after.trim_start_matches('{');
            let end = inner.find(|c: char| !c.is_ascii_alphanumeric() && c != '_').unwrap_or(inner.len());
            let (name, rest) = inner.split_at(end);
            let has_default = after.starts_with('{') && rest.trim_start_matches(':').starts_with(['-', '+']);
            (has_default || known.contains(name)).then_some(name)
        });
        each.collect()
    }
}
