//! Which Compose files are started together: `docker compose -f compose.yaml -f compose.prod.yaml`.
//!
//! The default file of a folder is merged in one form, so that each container exists once. Every other file is read alone.

use std::collections::{BTreeMap, BTreeSet};

use camino::Utf8Path;
use rustc_hash::{FxHashMap, FxHashSet};

use super::hints::Hints;
use super::{File, FileType};
use crate::readers::among;
use crate::readers::compose::{self, MountKind, Project};
use crate::readers::names::clean;

/// Words in the names of files that are not for the cluster that serves.
const TRIALS: &str = "ci debug dev development e2e local override test testing tests";

const PRODUCTION: &str = "prod production";

/// With more Compose files in one folder, hacc does not compare them: each may be an overlay.
const MOST: usize = 64;

/// The files of one project.
#[expect(clippy::struct_excessive_bools, reason = "independent facts about the files")]
pub(super) struct Plan {
    /// Their numbers, in the order in which Compose merges them.
    pub files: Vec<usize>,
    /// Whether Compose reads the first one if no file is named.
    pub is_default: bool,
    /// Whether it is laid over a file that is not among them.
    pub is_fragment: bool,
    /// The number of that file, if it is in the same folder.
    pub base: Option<usize>,
    /// Whether commands name it only for `docker compose run`.
    pub is_run_only: bool,
    /// Whether these need a service, network or volume of another file.
    pub is_open: bool,
    /// The host names that other files may add.
    pub other_hosts: BTreeSet<String>,
}

/// The key at the top level, and a name below it.
type Name<'p> = (&'static str, &'p str);

/// What a file alone defines, and what it needs from another one.
struct Outline<'p> {
    defined: FxHashSet<Name<'p>>,
    needed: Vec<Name<'p>>,
    /// The host names that it gives to containers.
    hosts: FxHashSet<&'p str>,
}

impl<'p> Outline<'p> {
    fn of(project: &'p Project) -> Self {
        let (mut defined, mut needed, mut hosts) = (FxHashSet::default(), Vec::new(), FxHashSet::default());
        defined.extend(project.networks.iter().map(|network| ("networks", network.key.written())));
        defined.extend(project.volumes.iter().map(|volume| ("volumes", volume.key.written())));
        for service in &project.services {
            let name = ("services", service.name.written());
            defined.extend((service.image.is_some() || service.build.is_some()).then_some(name));
            needed.push(name);
            needed.extend(service.depends_on.iter().map(|on| ("services", on.service.written())));
            needed.extend(service.networks.iter().map(|on| ("networks", on.network.written())));
            let volumes = service.volumes.iter().filter(|mount| mount.kind == Some(MountKind::Volume));
            needed.extend(volumes.filter_map(|mount| Some(("volumes", mount.source.as_ref()?.known()?))));
            let aliases = service.networks.iter().flat_map(|on| &on.aliases);
            let names = aliases.chain(&service.container_name).chain(&service.hostname).chain([&service.name]);
            hosts.extend(names.map(compose::Text::masked));
        }
        needed.retain(|name| !defined.contains(name) && *name != ("networks", "default"));
        Self { defined, needed, hosts }
    }

    fn needs(&self, other: &Self) -> bool {
        self.needed.iter().any(|name| other.defined.contains(name))
    }
}

/// The projects of these files. `alone`: what each Compose file says without the others.
pub(super) fn plans(files: &[File], alone: &BTreeMap<usize, &Project>, hints: &Hints) -> Vec<Plan> {
    let outlines: BTreeMap<usize, Outline<'_>> = alone.iter().map(|(n, project)| (*n, Outline::of(project))).collect();
    let anywhere: FxHashSet<Name<'_>> = outlines.values().flat_map(|of| &of.defined).copied().collect();
    let stacks = Stacks::of(files, hints);
    let mut folders: BTreeMap<&Utf8Path, Vec<usize>> = BTreeMap::new();
    for n in alone.keys() {
        folders.entry(files[*n].parent()).or_default().push(*n);
    }
    let forms = folders.iter().map(|(folder, beside)| default_form(files, (folder, beside), &outlines, &stacks));
    let forms: Vec<Vec<usize>> = forms.filter(|form| !form.is_empty()).collect();
    let merged: FxHashSet<usize> = forms.iter().flatten().copied().collect();
    let others = alone.keys().filter(|n| !merged.contains(n)).map(|n| (vec![*n], false));
    let mut plans = Vec::new();
    for (own, is_default) in forms.into_iter().map(|form| (form, true)).chain(others) {
        let (first, beside) = (own[0], &folders[files[own[0]].parent()]);
        let is_own = |name: &Name<'_>| own.iter().any(|n| outlines[n].defined.contains(name));
        let needed: Vec<_> = own.iter().flat_map(|n| &outlines[n].needed).filter(|name| !is_own(name)).collect();
        let is_overlay = || needed.iter().any(|name| anywhere.contains(*name)) || has(&files[first], "override");
        let is_fragment =
            !stacks.firsts.contains(&first) && (stacks.partners.contains_key(&first) || (!is_default && is_overlay()));
        let near = beside.iter().take(MOST).chain(stacks.partners.get(&first).into_iter().flatten().take(MOST));
        let near: Vec<usize> = near.copied().filter(|n| !own.contains(n)).collect();
        let is_needed = |n: &usize| needed.iter().any(|name| outlines[n].defined.contains(*name));
        let is_open = is_fragment || beside.len() > MOST || near.iter().any(is_needed);
        let is_partner = |n: &usize| stacks.partners.get(&first).is_some_and(|all| all.contains(n));
        let below = near.iter().copied().filter(|n| is_fragment && files[*n].parent() == files[first].parent());
        let base = below.filter(|n| is_needed(n) || is_partner(n)).min_by_key(|n| !merged.contains(n));
        let other_hosts = near.iter().flat_map(|n| &outlines[n].hosts).map(|name| name.to_ascii_lowercase()).collect();
        let is_run_only = !is_default && stacks.runs.get(&first) == Some(&true);
        plans.push(Plan { files: own.clone(), is_default, is_fragment, base, is_run_only, is_open, other_hosts });
    }
    plans.sort_by_key(|plan| plan.files.iter().min().copied());
    plans
}

/// The default file of a folder with its overlays: those of `COMPOSE_FILE`, that for production, the override file, or the only one.
fn default_form(
    files: &[File],
    (folder, beside): (&Utf8Path, &[usize]),
    outlines: &BTreeMap<usize, Outline<'_>>,
    stacks: &Stacks<'_>,
) -> Vec<usize> {
    if let Some(form) = stacks.defaults.get(folder) {
        return form.clone();
    }
    let default = compose::default_files(folder, |path| number(files, path).is_some());
    let default: Vec<usize> = default.iter().filter_map(|path| number(files, path)).collect();
    let base = || beside.iter().find(|n| stacks.started.contains_key(n));
    let Some(&main) = default.first().or_else(base) else { return default };
    let mut forms = stacks.started.get(&main).cloned().unwrap_or_default();
    let unnamed = beside.iter().filter(|n| !stacks.partners.contains_key(n) && !stacks.firsts.contains(n));
    forms.extend(unnamed.filter(|n| outlines[n].needs(&outlines[&main])).map(|n| vec![main, *n]));
    let any = |form: &[usize], words| form[1..].iter().any(|n| has(&files[*n], words));
    forms.retain(|form| !any(form, TRIALS) && !form[1..].iter().any(|n| stacks.runs.get(n) == Some(&true)));
    if forms.len() > 1 || default.len() > 1 {
        forms.retain(|form| any(form, PRODUCTION));
    }
    forms.pop_first().filter(|_| forms.is_empty()).unwrap_or(default)
}

/// The Compose files that commands name, by their numbers.
#[derive(Default)]
struct Stacks<'h> {
    /// By the folder of the `.env`.
    defaults: FxHashMap<&'h Utf8Path, Vec<usize>>,
    /// Lists of several files, by the first one.
    started: FxHashMap<usize, BTreeSet<Vec<usize>>>,
    /// Files that are named first, or alone.
    firsts: FxHashSet<usize>,
    /// The files with which each one is named.
    partners: FxHashMap<usize, BTreeSet<usize>>,
    /// For each overlay, whether all its commands are `run`.
    runs: FxHashMap<usize, bool>,
}

impl<'h> Stacks<'h> {
    fn of(files: &[File], hints: &'h Hints) -> Self {
        let mut all = Self::default();
        for stack in hints.stacks.iter().filter(|stack| stack.files.len() <= MOST) {
            // A script often runs in a folder above its own.
            let find =
                |path: &String| stack.folder.ancestors().find_map(|from| number(files, &clean(&from.join(path))));
            let found: Vec<usize> = stack.files.iter().filter_map(find).collect();
            let different: BTreeSet<usize> = found.iter().copied().collect();
            all.firsts.extend(stack.files.first().and_then(find));
            for n in found.iter().filter(|_| stack.files.len() > 1) {
                all.partners.entry(*n).or_default().extend(&different);
            }
            for n in found.iter().skip(1) {
                *all.runs.entry(*n).or_insert(true) &= stack.is_run && !has(&files[*n], PRODUCTION);
            }
            let is_whole = different.len() == stack.files.len();
            if is_whole && stack.is_default {
                all.defaults.insert(&stack.folder, found);
            } else if is_whole && found.len() > 1 {
                all.started.entry(found[0]).or_default().insert(found);
            }
        }
        all
    }
}

/// The number of the Compose file with this path.
fn number(files: &[File], path: &Utf8Path) -> Option<usize> {
    files.binary_search_by(|file| file.path.as_path().cmp(path)).ok().filter(|n| files[*n].kind == FileType::COMPOSE)
}

/// Whether the name of a file has one of these words.
fn has(file: &File, words: &str) -> bool {
    file.path.file_name().unwrap_or_default().split(['.', '-', '_']).any(|word| among(words, word))
}
