//! Each machine with its projects or files: what it is for, and the hosts that it can never run with.

use camino::Utf8Path;
use rustc_hash::{FxHashMap, FxHashSet};

use super::{Environment, Evidence, Part, Purpose, names};
use crate::readers::folder::{File, FileType, Folder, Project};
use crate::readers::machines::{Machines, Member, base, stem, word};
use crate::source::Owner;
use crate::system::Program;

/// A machine, or a Compose file without a container.
pub(super) struct Host<'f> {
    pub members: Vec<&'f Member>,
    /// The numbers of its projects, the main one first.
    pub projects: Vec<usize>,
    /// Its first Compose file, or the configuration that makes it a machine.
    pub file: &'f File,
    pub parts: Vec<Part>,
    pub site: Site<'f>,
}

impl Host<'_> {
    /// Whether it belongs to a numbered form of a project.
    pub fn is_of_series(&self) -> bool {
        names::is_version(self.file) || self.site.example.and_then(Utf8Path::file_name).is_some_and(names::is_of_series)
    }
}

/// Only hosts of one site are one deployment, unless a VIP joins them.
#[derive(PartialEq, Eq, Hash)]
pub(super) struct Site<'f> {
    pub environment: Environment,
    /// The folder above it that is one of several [`examples`].
    example: Option<&'f Utf8Path>,
    /// What tells it from an alternative in its own folder.
    form: Option<String>,
}

/// All hosts: default projects first, and else in the order of their files.
pub(super) fn all<'f>(folder: &'f Folder, machines: &'f Machines) -> Vec<Host<'f>> {
    let mut groups: Vec<(Vec<&Member>, Vec<usize>)> = vec![(Vec::new(), Vec::new()); machines.machines.len()];
    let mut placed: FxHashMap<usize, usize> = FxHashMap::default();
    for member in &machines.members {
        groups[member.machine].0.push(member);
        placed.extend(member.service.map(|(project, _)| (project, member.machine)));
    }
    let bases: FxHashMap<usize, usize> = placed.keys().map(|p| (folder.projects[*p].files[0], *p)).collect();
    for (p, project) in folder.projects.iter().enumerate() {
        // An overlay without a container of its own is on the host of the project below it.
        let below = project.base.and_then(|file| bases.get(&file));
        let below = below.filter(|below| folder.projects[**below].environment == project.environment);
        match placed.get(&p).or_else(|| placed.get(below?)) {
            Some(machine) => groups[*machine].1.push(p),
            None => groups.push((Vec::new(), vec![p])),
        }
    }
    let mut rows: FxHashMap<usize, usize> = FxHashMap::default();
    for machine in &machines.machines {
        *rows.entry(machine.row).or_default() += 1;
    }
    let examples = examples(folder, &whole_folders(folder, machines));
    let rank = |p: &usize| (folder.projects[*p].is_fragment, !folder.projects[*p].is_default);
    let mut hosts = Vec::new();
    for (members, mut projects) in groups {
        projects.sort_by_key(rank);
        let host = if projects.is_empty() {
            of_machine(folder, machines, members, &rows)
        } else {
            Some(of_projects(folder, members, projects))
        };
        hosts.extend(host);
    }
    hosts.sort_by_key(|host| (host.projects.first().map_or((true, true), rank), host.file.span));
    separate_forms(folder, &mut hosts);
    let serves = hosts.iter().flat_map(|host| &host.parts).any(|part| part.purpose == Purpose::Runs);
    for host in &mut hosts {
        let file = host.file;
        host.site.example = file.path.ancestors().find(|above| examples.contains(above));
        if host.site.environment.stated.is_some() {
            (host.site.example, host.site.form) = (None, None);
        }
        // Machines with keepalived in `dev/` run all day, unlike a stack on a laptop.
        let is_paired = host.members.iter().any(|member| {
            rows[&machines.machines[member.machine].row] > 1
                && member.files.iter().any(|used| folder.files[used.file].kind.is_sidecar)
        });
        for part in host.parts.iter_mut().filter(|part| part.machine.is_some()) {
            let runs = part.purpose == Purpose::Runs
                || is_paired && matches!(part.purpose, Purpose::Development | Purpose::Test);
            part.is_aside = serves && !runs && part.evidence != Evidence::Stated;
        }
    }
    hosts
}

fn of_projects<'f>(folder: &'f Folder, members: Vec<&'f Member>, projects: Vec<usize>) -> Host<'f> {
    let parts = projects.iter().map(|p| &folder.projects[*p]).map(|project| Part {
        name: project.files.iter().map(|n| folder.files[*n].path.as_str()).collect::<Vec<_>>().join(" + "),
        purpose: project.purpose,
        evidence: project.evidence.clone(),
        amendment: project.amendment_or_stop().cloned(),
        is_swarm: project.swarm.is_some(),
        is_aside: project.is_aside,
        machine: None,
    });
    let (parts, main): (Vec<Part>, _) = (parts.collect(), &folder.projects[projects[0]]);
    let site = Site { environment: main.environment, example: None, form: None };
    Host { members, projects, file: &folder.files[main.files[0]], parts, site }
}

/// A machine without containers. `rows`: how many machines each row has.
fn of_machine<'f>(
    folder: &'f Folder,
    machines: &Machines,
    members: Vec<&'f Member>,
    rows: &FxHashMap<usize, usize>,
) -> Option<Host<'f>> {
    let number = members.first()?.machine;
    let machine = &machines.machines[number];
    let files: Vec<&'f File> = members.iter().flat_map(|one| &one.files).map(|used| &folder.files[used.file]).collect();
    // Of `haproxy.cfg` and `keepalived-master.conf`, the second one is that of this machine.
    let named = files.iter().copied().find(|file| {
        let word = word(&file.path);
        !word.is_empty() && machine.name.value.starts_with(&word)
    });
    let file = named.or(files.first().copied())?;
    let path = if named.is_some() { file.path.as_path() } else { base(file.parent()) };
    let (stated, generated) = (folder.statement_about(&file.path), file.generated.as_deref());
    let purpose = match generated.map(|generated| &generated.owner) {
        Some(Owner::Host(_)) => Purpose::Runs,
        _ if stated.is_some() => Purpose::Runs,
        _ if folder.is_settled(&file.path) => Purpose::Unstated,
        _ => names::purpose(folder, path).unwrap_or_default(),
    };
    let is_named = files.iter().any(|file| file.user.is_some() || folder.is_named(&file.path));
    let evidence = match generated {
        _ if is_named || stated.is_some() => Evidence::Stated,
        Some(generated) => Evidence::Generated(generated.template.clone()),
        // Beside Compose files, a configuration is stray unless its machine has peers.
        None if !folder.projects.is_empty() && rows[&machine.row] == 1 => Evidence::None,
        None => Evidence::Machine,
    };
    // A script may write the same file that the repository has, or be one of several ways to install.
    let form = match generated.map(|generated| &generated.owner) {
        Some(Owner::Script(script)) => Some(stem(script.as_str())),
        _ => None,
    };
    let name = if path.as_str().is_empty() { file.path.to_string() } else { path.to_string() };
    let part =
        Part { name, purpose, evidence, amendment: None, is_swarm: false, is_aside: false, machine: Some(number) };
    let site = Site { environment: Environment::of(folder, path, purpose, stated), example: None, form };
    Some(Host { members, projects: Vec::new(), file, parts: vec![part], site })
}

/// The name of a project's file. It has no number if it can be that of a machine, as in `compose.node1.yaml`.
pub(super) fn label(file: &File, project: &Project) -> String {
    let mut stems = FxHashSet::default();
    let has_group = !project.model.services.iter().all(|service| stems.insert(stem(service.name.written())));
    let name = file.path.file_name().unwrap_or_default();
    if has_group || names::is_version(file) { name.to_owned() } else { stem(name) }
}

/// Projects of one folder that define the same service are alternatives, unless they are named after machines.
fn separate_forms(folder: &Folder, hosts: &mut [Host<'_>]) {
    let mut first: FxHashMap<(&Utf8Path, Environment, &str), String> = FxHashMap::default();
    for host in hosts {
        let Some(project) = host.projects.first().map(|p| &folder.projects[*p]) else { continue };
        let label = label(host.file, project);
        for service in &project.model.services {
            let key = (project.folder.as_path(), project.environment, service.name.written());
            if *first.entry(key).or_insert_with(|| label.clone()) != label {
                host.site.form = Some(label.clone());
            }
        }
    }
}

/// Folders beside each other that are a series, or that are whole and have a configuration at the same path.
fn examples<'f>(folder: &'f Folder, whole: &FxHashSet<&Utf8Path>) -> FxHashSet<&'f Utf8Path> {
    let mut first: FxHashMap<(&Utf8Path, Option<&Utf8Path>), &'f Utf8Path> = FxHashMap::default();
    let mut all = FxHashSet::default();
    let written = folder.files.iter().filter(|file| file.generated.is_none());
    for file in written.filter(|file| file.kind == FileType::COMPOSE || file.kind.is_configuration()) {
        for above in file.parent().ancestors() {
            let (Some(parent), Some(name)) = (above.parent(), above.file_name()) else { continue };
            // `lab1` can be a machine.
            let is_series = names::is_of_series(name) && (whole.contains(above) || !name.starts_with("lab"));
            if is_series || whole.contains(above) && file.kind != FileType::COMPOSE {
                let inside = file.path.strip_prefix(above).ok().filter(|_| !is_series);
                let other = *first.entry((parent, inside)).or_insert(above);
                if other != above && (is_series || stem(name) != stem(other.file_name().unwrap_or_default())) {
                    all.extend([other, above]);
                }
            }
        }
    }
    all
}

/// The folders that hold a whole group, or that are [`documented`].
pub(in crate::readers) fn whole_folders<'f>(folder: &'f Folder, machines: &Machines) -> FxHashSet<&'f Utf8Path> {
    let mut roles: FxHashSet<(&Utf8Path, Program, usize, String)> = FxHashSet::default();
    let mut whole: FxHashSet<&Utf8Path> = documented(folder).collect();
    for member in machines.members.iter().filter(|member| member.program != Program::Application) {
        let (row, name) = (machines.machines[member.machine].row, stem(&member.name.value));
        let above = folder.file_at(member.span).into_iter().flat_map(|file| file.parent().ancestors());
        whole.extend(above.filter(|above| !roles.insert((*above, member.program, row, name.clone()))));
    }
    whole
}

/// The folders with a README or a licence: each is probably a project.
pub(in crate::readers) fn documented(folder: &Folder) -> impl Iterator<Item = &Utf8Path> {
    let paths = folder.skipped.iter().map(|skipped| skipped.path.as_path());
    let is_mark = |name: &str| ["license", "readme"].iter().any(|mark| name.eq_ignore_ascii_case(mark));
    paths.filter(move |path| path.file_stem().is_some_and(is_mark)).filter_map(Utf8Path::parent)
}
