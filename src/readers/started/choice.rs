//! Which Compose files are started together: `docker compose -f compose.yaml -f compose.prod.yaml`.
//!
//! The default file of a folder is merged with one set of overlays, so that each container exists once. Every other file is read alone.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use camino::Utf8Path;
use rustc_hash::FxHashSet;

use super::commands::Verb;
use super::effects::Effects;
use super::uses::{Use, Uses, default_files, number};
use super::{Commands, Environment, Evidence, Invocation, MANUALS, MAX_COMPARED, Purpose, names};
use crate::readers::among;
use crate::readers::compose::{self, MountKind, Project};
use crate::readers::folder::{File, Folder};
use crate::source::Span;

/// Keys that are made for Swarm, and that Compose accepts.
const FOR_SWARM: [&str; 5] = ["placement:", "update_config:", "endpoint_mode:", "mode: replicated", "mode: ingress"];

/// The key at the top level, and a name below it.
type Name<'p> = (&'static str, &'p str);

/// What a file alone defines, and what it needs from another one.
struct Outline<'p> {
    defined: FxHashSet<Name<'p>>,
    needed: Vec<Name<'p>>,
    /// The services that it has without an image.
    changed: Vec<Name<'p>>,
    publishes: bool,
    /// The host names that it gives to containers.
    hosts: FxHashSet<&'p str>,
    /// A value that needs Swarm.
    swarm: Option<Span>,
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
        let services = project.services.iter().map(|service| ("services", service.name.written()));
        let changed = services.filter(|name| !defined.contains(name)).collect();
        let publishes = project.services.iter().any(|service| !service.ports.is_empty());
        let deploys = project.services.iter().filter_map(|service| service.deploy.as_ref());
        let placed = deploys
            .flat_map(|deploy| deploy.mode.iter().filter(|mode| mode.masked() == "global").chain(&deploy.constraints));
        let drivers = project.networks.iter().filter_map(|network| network.driver.as_ref());
        let swarm = placed.chain(drivers.filter(|driver| driver.masked() == "overlay")).next().map(|text| text.span);
        Self { defined, needed, changed, publishes, hosts, swarm }
    }

    fn needs(&self, other: &Self) -> bool {
        self.needed.iter().any(|name| other.defined.contains(name))
    }
}

/// The invocations, in the order of their files. `alone`: what each Compose file says without the others.
pub(in crate::readers) fn choose(
    folder: &Folder,
    alone: &BTreeMap<usize, &Project>,
    commands: &Commands,
) -> Vec<Invocation> {
    let files = &folder.files;
    let outlines: BTreeMap<usize, Outline<'_>> = alone.iter().map(|(n, project)| (*n, Outline::of(project))).collect();
    let anywhere = outlines.values().flat_map(|of| &of.defined).copied().collect();
    let mut folders: BTreeMap<&Utf8Path, Vec<usize>> = BTreeMap::new();
    for n in alone.keys() {
        folders.entry(files[*n].parent()).or_default().push(*n);
    }
    let (uses, effects) = (Uses::new(files, commands), Effects::new(folder, alone, commands));
    let mut choice = Choice { folder, outlines, anywhere, folders, uses, effects, merged: FxHashSet::default() };
    // Each with the number of the statement that lists its files.
    let mut forms: Vec<(Vec<usize>, Option<usize>)> = Vec::new();
    for (n, stated) in folder.stated.iter().enumerate() {
        forms.push((stated.paths().filter_map(|path| number(files, path)).collect(), Some(n)));
    }
    let listed: FxHashSet<usize> = forms.iter().flat_map(|(form, _)| form).copied().collect();
    let open = choice.folders.iter().filter(|(at, _)| !folder.is_settled(at) || folder.statement_about(at).is_some());
    let chosen = open.map(|(at, beside)| (choice.default_form(at, beside), None));
    forms.extend(chosen.filter(|(form, _)| !form.iter().any(|n| listed.contains(n))));
    forms.retain(|(form, _)| !form.is_empty());
    choice.merged.extend(forms.iter().flat_map(|(form, _)| form));
    let with_form: FxHashSet<&Utf8Path> = forms.iter().map(|(form, _)| files[form[0]].parent()).collect();
    let others = alone.keys().filter(|n| !choice.merged.contains(n)).map(|n| (vec![*n], None));
    let mut all = Vec::new();
    for (own, listing) in forms.into_iter().chain(others) {
        let (file, is_default) = (&files[own[0]], choice.merged.contains(&own[0]));
        let mut one = choice.invocation(own, is_default, listing.is_some());
        // A stated folder stands for its default files, or else for all that run.
        let is_meant = is_default || one.purpose == Purpose::Runs && !with_form.contains(file.parent());
        let stated = listing.or_else(|| folder.statement_about(file.parent()).filter(|_| is_meant));
        if listing.is_some() {
            (one.is_fragment, one.is_open, one.base) = (false, false, None);
        }
        if stated.is_some() {
            (one.evidence, one.purpose) = (Evidence::Stated, Purpose::Runs);
        } else if folder.is_settled(&file.path) {
            one.purpose = Purpose::Unstated;
        }
        one.environment = Environment::of(folder, &file.path, one.purpose, stated);
        all.push(one);
    }
    // A repository with nothing but demonstrations is about those.
    let serves = all.iter().any(|one| one.purpose == Purpose::Runs);
    let last = if serves { Purpose::Part } else { Purpose::Manual };
    for one in &mut all {
        // That CI tests the only project does not make it one for tests.
        let is_subject =
            !serves && one.purpose == Purpose::Test && names::purpose(folder, &files[one.files[0]].path).is_none();
        one.is_aside = one.purpose > last && one.evidence != Evidence::Stated && !is_subject;
    }
    all.sort_by_key(|one| one.files.iter().min().copied());
    all
}

struct Choice<'a> {
    folder: &'a Folder,
    outlines: BTreeMap<usize, Outline<'a>>,
    anywhere: FxHashSet<Name<'a>>,
    folders: BTreeMap<&'a Utf8Path, Vec<usize>>,
    uses: Uses<'a>,
    effects: Effects<'a>,
    /// The files of the default forms.
    merged: FxHashSet<usize>,
}

impl Choice<'_> {
    /// What the commands and the path of a file say of it.
    fn purpose(&self, n: usize, is_default: bool) -> Purpose {
        let file = &self.folder.files[n];
        let uses = self.uses.of(n).filter(|of| of.command.verb < Verb::Check);
        let is_meant = is_default || names::is_production(self.folder, &file.path);
        // A file that publishes ports is started somehow, also if hacc finds no `up`.
        let can_serve = is_meant || self.outlines[&n].publishes;
        let is_test = |of: &Use<'_>| names::runs_tests(self.folder, &of.command.source);
        let deploys =
            |used: &Use<'_>| used.starts() && names::is_deployed_by(self.folder, &file.path, &used.command.source);
        let named = names::purpose(self.folder, &file.path);
        let named = named.filter(|named| *named == Purpose::Manual || !uses.clone().any(deploys));
        match (uses.clone().map(|of| of.command.verb).min(), named) {
            (Some(Verb::Build), _) if !can_serve => Purpose::Builds,
            (Some(Verb::Run), _) if !can_serve => Purpose::Task,
            (_, Some(named)) => named,
            (Some(verb), _) if verb != Verb::Deploy && !is_meant && uses.clone().all(is_test) => Purpose::Test,
            _ => Purpose::Runs,
        }
    }

    /// The default file of a folder with its overlays. docs/start/files.md lists the order of preference.
    fn default_form(&self, at: &Utf8Path, beside: &[usize]) -> Vec<usize> {
        let (files, default, of_env) =
            (&self.folder.files, default_files(&self.folder.files, at), self.uses.defaults.get(at));
        let started = |main: usize| {
            let explicit = self.uses.of(main).filter(|of| of.is_whole && !of.command.files.is_empty());
            explicit.filter(move |of| of.files[0] == main && !of.command.is_idle)
        };
        let base = || beside.iter().find(|n| started(**n).any(|of| of.files.len() > 1));
        let Some(&main) = of_env.and_then(|form| form.first()).or(default.first()).or_else(base) else {
            return default;
        };
        let name = |n: &usize| Utf8Path::new(files[*n].path.file_name().unwrap_or_default());
        // In a folder for tests, an overlay is as much for tests as the file below it.
        let last_allowed = self.purpose(main, true);
        let serves = |n: &usize| {
            self.purpose(*n, false) <= last_allowed
                && names::purpose(self.folder, name(n)).is_none()
                && !names::has(name(n), "override")
                // It is the default file of another folder.
                && !default_files(files, files[*n].parent()).contains(n)
        };
        // An `up` tells more than other commands, and a script more than a manual. More files leave less unchecked.
        let mut uses: Vec<&Use<'_>> = started(main).filter(|of| of.files[1..].iter().all(serves)).collect();
        let is_manual = |of: &Use<'_>| of.command.source.extension().is_some_and(|end| among(MANUALS, end));
        uses.sort_by_key(|of| (of.command.verb > Verb::Up, is_manual(of), Reverse(of.files.len())));
        // What a script starts comes before a guess. A manual often shows only the first steps.
        let is_started = self.uses.of(main).any(|used| {
            let source = &used.command.source;
            let is_script = !is_manual(used) && number(files, source).is_none();
            let is_plain = used.files == default && used.is_whole && !used.command.has_more;
            used.starts() && is_plain && is_script && names::purpose(self.folder, source).is_none()
        });
        let unnamed =
            beside.iter().filter(|n| !self.uses.partners.contains_key(n) && !self.uses.firsts.contains(n) && serves(n));
        let unnamed: Vec<_> = unnamed
            .filter(|n| !is_started && self.outlines[n].needs(&self.outlines[&main]))
            .map(|n| vec![main, *n])
            .collect();
        let commanded = uses.iter().map(|of| &of.files).filter(|form| form.len() > 1);
        let is_production = |form: &&Vec<usize>| form[1..].iter().any(|n| names::is_production(self.folder, name(n)));
        if let Some(form) = of_env.into_iter().chain(commanded.clone()).find(is_production).or(of_env) {
            return form.clone();
        }
        if let Some(form) = unnamed.iter().find(is_production) {
            return form.clone();
        }
        let forms: BTreeSet<&Vec<usize>> = commanded.clone().chain(&unnamed).collect();
        let starts_alone = |of: &&Use<'_>| of.files.len() == 1 && of.command.verb <= Verb::Up;
        let best = commanded.chain(&unnamed).next().filter(|best| match forms.len() {
            _ if default.len() > 1 => false,
            1 => !unnamed.contains(best) || !uses.iter().any(starts_alone),
            _ => !unnamed.contains(best) && !self.uses.of(main).any(|of| starts_alone(&of)),
        });
        best.cloned().unwrap_or(default)
    }

    /// Whether users complete a default file with an override, for which the repository has an example.
    fn awaits_override(&self, file: &File) -> bool {
        let skipped = &self.folder.skipped;
        let start = file.path.with_extension("override");
        let next = skipped.get(skipped.partition_point(|of| of.path < start));
        next.is_some_and(|of| of.path.as_str().starts_with(start.as_str()))
    }

    /// The place that shows that Swarm runs these files. Without a command for Compose, a hint is enough.
    fn swarm(&self, own: &[usize]) -> Option<Span> {
        let files = &self.folder.files;
        let has_hint =
            |file: &File| names::has(&file.path, "stack swarm") || FOR_SWARM.iter().any(|key| file.text.contains(key));
        let is_swarm = match own.iter().flat_map(|n| self.uses.of(*n)).map(|used| used.command.verb).min() {
            Some(Verb::Deploy) => true,
            Some(Verb::Up) => false,
            _ => self.uses.deploys_unknown || own.iter().any(|n| has_hint(&files[*n])),
        };
        let start = files[own[0]].span.start;
        own.iter().find_map(|n| self.outlines[n].swarm).or(is_swarm.then_some(Span::new(start, start)))
    }

    /// The first command that builds or pushes the images of a file, unless another one needs its containers.
    fn preparation(&self, file: usize) -> Option<&Use<'_>> {
        let mut uses = self.uses.of(file).filter(|used| !used.command.is_default);
        let is_unstarted = uses.clone().all(|used| used.command.verb >= Verb::Build);
        uses.find(|used| is_unstarted && !used.command.is_idle && used.command.verb == Verb::Build)
    }

    /// `is_listed`: the user has listed its files.
    fn invocation(&self, own: Vec<usize>, is_default: bool, is_listed: bool) -> Invocation {
        let (files, outlines, first) = (&self.folder.files, &self.outlines, own[0]);
        let (file, partners) = (&files[first], self.uses.partners.get(&first));
        let beside = &self.folders[file.parent()];
        let is_own = |name: &Name<'_>| own.iter().any(|n| outlines[n].defined.contains(name));
        let needed: Vec<_> = own.iter().flat_map(|n| &outlines[n].needed).filter(|name| !is_own(name)).collect();
        let is_overlay = if is_default {
            // A default name does not show that a file starts alone, if it has no image at all or changes a service of another.
            let changed = || own.iter().flat_map(|n| &outlines[n].changed).filter(|name| !is_own(name));
            let has_image = own.iter().any(|n| outlines[n].defined.iter().any(|name| name.0 == "services"));
            changed().any(|name| {
                self.anywhere.contains(name) && beside.len() == own.len() || !has_image && outlines.len() > own.len()
            })
        } else {
            needed.iter().any(|name| self.anywhere.contains(*name)) || names::has(&file.path, "override")
        };
        let is_fragment = !self.uses.firsts.contains(&first) && (partners.is_some() || is_overlay);
        let near = beside.iter().take(MAX_COMPARED).chain(partners.into_iter().flatten().take(MAX_COMPARED));
        let near: Vec<usize> = near.copied().filter(|n| !own.contains(n)).collect();
        let is_needed = |n: &usize| needed.iter().any(|name| outlines[n].defined.contains(*name));
        let below = near.iter().copied().filter(|n| is_fragment && files[*n].parent() == file.parent());
        let base = below.filter(|n| is_needed(n) || partners.is_some_and(|all| all.contains(n)));
        let uses = self.uses.of(first);
        let serving =
            uses.clone().filter(|of| !is_default || names::purpose(self.folder, &of.command.source).is_none());
        let is_completed = serving.map(|of| of.is_whole).max() == Some(false)
            || is_default && own.len() == 1 && self.awaits_override(file);
        // Of the commands for this very form, the one that tells most.
        let best = uses.clone().filter(|used| !used.command.is_idle && used.has_all(&own)).min_by_key(|used| {
            let command = used.command;
            (used.files != own, command.verb, command.source.iter().count(), &command.source, used.line)
        });
        let purpose = self.purpose(first, is_default);
        let tells = |of: &&Use<'_>| of.command.verb <= Verb::Use || purpose != Purpose::Runs || is_fragment;
        let evidence = match (self.preparation(first).filter(|_| is_default && !is_fragment), best.filter(tells)) {
            _ if self.folder.is_named(&file.path) => Evidence::Stated,
            (Some(of), _) => Evidence::Prepared(of.command.source.clone(), of.line),
            (None, Some(of)) => Evidence::Command(of.command.source.clone(), of.line),
            _ if is_default && !is_fragment => Evidence::DefaultName,
            _ => Evidence::None,
        };
        let starts = uses.clone().filter(|of| of.command.verb <= Verb::Up && of.files == own);
        let env_files: BTreeSet<Vec<_>> = starts.map(Use::env_files).collect();
        let env_files = env_files.first().filter(|_| env_files.len() == 1).cloned().unwrap_or_default();
        let amendments = self.effects.amendments(&self.uses, (&own, is_default), purpose, &env_files);
        Invocation {
            purpose: if is_fragment { purpose.max(Purpose::Part) } else { purpose },
            evidence,
            environment: Environment::default(),
            swarm: self.swarm(&own),
            is_aside: false,
            is_default,
            is_fragment,
            base: base.min_by_key(|n| !self.merged.contains(n)),
            is_open: is_fragment || beside.len() > MAX_COMPARED || near.iter().any(is_needed) || is_completed,
            is_amended: uses.clone().any(|of| of.command.amends),
            amendment: amendments.into_iter().find(|one| !is_listed || !one.is_question()),
            stops: self.effects.stops(&self.uses, &own, purpose),
            env_files,
            other_hosts: near.iter().flat_map(|n| &outlines[n].hosts).map(|name| name.to_ascii_lowercase()).collect(),
            files: own,
        }
    }
}
