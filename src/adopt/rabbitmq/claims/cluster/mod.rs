//! Which brokers form a cluster. Only what proves that they belong together joins them:
//!
//! * one lists the other as a member, or a script or its image joins them;
//! * machines with names such as `node1` and `node2` have the same list, and it has room for them;
//! * services of one project with the same image, and the same cookie, the same discovery, or a number each in their names and a cookie.

mod scripts;

use rustc_hash::{FxHashMap, FxHashSet};

use super::broker::{Broker, uses_host};
use super::calls::{Call, all};
use super::lines::NODES;
use super::names::{Names, Surroundings};
use super::project::Project;
use crate::adopt::folder::Folder;
use crate::adopt::machines::{Machines, Member, stem};
use crate::source::SourceId;
use crate::suggest::is_one_step;
use crate::system::Program;

/// Variables with the broker to join: in Bitnami's image, and in those derived from `bijukunjummen/rabbitmq-server`.
const JOINS: [&str; 2] = ["RABBITMQ_CLUSTER_NODE_NAME", "CLUSTER_WITH"];

/// All brokers of a folder, and their clusters.
pub(in crate::adopt::rabbitmq) struct Brokers<'f> {
    folder: &'f Folder,
    /// The brokers, in the order of the members.
    pub(super) all: Vec<Broker<'f>>,
    /// What scripts do with them.
    pub(super) calls: Vec<Call>,
    /// For each broker, the first one of its cluster.
    roots: Vec<usize>,
    /// For each broker, what its own list names: the line, and the broker.
    pub(super) lists: Vec<Vec<(usize, Found)>>,
    /// The calls that join brokers.
    pub(super) joins: Vec<Join>,
    /// Projects whose brokers can belong to a larger cluster.
    open: FxHashSet<usize>,
}

/// What a name of a node leads to; brokers by their number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Found {
    To(usize),
    Past(usize),
    Nowhere,
    Elsewhere,
}

impl Found {
    /// The broker that is meant.
    pub const fn broker(self) -> Option<usize> {
        match self {
            Self::To(broker) | Self::Past(broker) => Some(broker),
            Self::Nowhere | Self::Elsewhere => None,
        }
    }
}

/// A script joins brokers.
pub(super) struct Join {
    /// The number of the call.
    pub call: usize,
    /// The brokers that join.
    pub brokers: Vec<usize>,
    /// The one to which they are joined.
    pub to: Found,
}

/// By which names brokers are found.
struct Index<'f> {
    /// Names of nodes.
    nodes: Names<'f>,
    /// Host names, and names of services and containers.
    hosts: Names<'f>,
    /// The brokers that use a script.
    scripts: FxHashMap<SourceId, Vec<usize>>,
    /// The projects.
    projects: Vec<Project<'f>>,
}

impl<'f> Brokers<'f> {
    pub(in crate::adopt::rabbitmq) fn of(folder: &'f Folder, machines: &'f Machines) -> Self {
        let members = machines.members.iter().enumerate().filter(|(_, member)| member.program == Program::Rabbitmq);
        let mut counts = vec![0; folder.projects.len()];
        for (project, _) in members.clone().filter_map(|(_, member)| member.service) {
            counts[project] += 1;
        }
        let is_alone = |member: &Member| member.service.is_none_or(|(project, _)| counts[project] == 1);
        let brokers: Vec<_> =
            members.map(|(number, member)| Broker::of(folder, machines, number, is_alone(member))).collect();
        let mut found = Self {
            folder,
            roots: (0..brokers.len()).collect(),
            calls: if brokers.is_empty() { Vec::new() } else { all(folder) },
            all: brokers,
            lists: Vec::new(),
            joins: Vec::new(),
            open: FxHashSet::default(),
        };
        let index = found.index();
        found.join_by_lists(&index);
        found.find_misspelt();
        found.join_by_equal_lists();
        found.join_by_projects();
        found.join_by_images(&index);
        found.join_by_scripts(&index);
        for broker in 0..found.roots.len() {
            found.roots[broker] = found.root(broker);
        }
        found.assign(&index);
        found.open = found.open_projects(&index);
        found
    }

    fn index(&self) -> Index<'f> {
        let (mut nodes, mut hosts) = (Names::default(), Names::default());
        let mut scripts: FxHashMap<SourceId, Vec<usize>> = FxHashMap::default();
        for (number, broker) in self.all.iter().enumerate() {
            let place = Surroundings::of(self.folder, broker);
            if let Some(node) = broker.node.known() {
                nodes.add(place, node, number);
            }
            for alias in broker.aliases() {
                hosts.add(place, alias, number);
            }
            if broker.is_alone {
                // The folder of a machine can have its full name.
                let short = broker.machine.split('.').next().filter(|short| short.contains(char::is_alphabetic));
                for name in short.into_iter().chain([broker.machine]) {
                    hosts.add(place, name, number);
                }
            }
            for (file, _) in &broker.files {
                scripts.entry(file.source).or_default().push(number);
            }
        }
        let projects = self.folder.projects.iter().map(|project| Project::of(&project.model)).collect();
        Index { nodes, hosts, scripts, projects }
    }

    /// The first member of the cluster of a member, by their numbers among the members.
    pub(in crate::adopt::rabbitmq) fn first_of(&self, member: usize) -> Option<usize> {
        let broker = self.all.binary_search_by_key(&member, |broker| broker.member);
        broker.ok().map(|broker| self.all[self.roots[broker]].member)
    }

    /// The clusters, each with its brokers.
    pub(super) fn clusters(&self) -> Vec<Vec<usize>> {
        let mut place: FxHashMap<usize, usize> = FxHashMap::default();
        let mut clusters: Vec<Vec<usize>> = Vec::new();
        for (broker, root) in self.roots.iter().enumerate() {
            let at = *place.entry(*root).or_insert(clusters.len());
            if at == clusters.len() {
                clusters.push(Vec::new());
            }
            clusters[at].push(broker);
        }
        clusters
    }

    /// Projects that share a network with others, and those in which a script joins a broker to one that does not exist: it is not known
    /// which cluster was meant.
    fn open_projects(&self, index: &Index<'f>) -> FxHashSet<usize> {
        let joins = self.joins.iter().filter(|join| join.to == Found::Nowhere);
        let torn = joins.flat_map(|join| &join.brokers).filter_map(|broker| Some(self.all[*broker].service?.0));
        let shared = index.projects.iter().enumerate().filter(|(_, project)| project.is_open);
        torn.chain(shared.map(|(number, _)| number)).collect()
    }

    /// Whether a cluster has no other brokers: a list names all of them, or they are containers of one project.
    pub(super) fn is_whole(&self, cluster: &[usize]) -> bool {
        let services = || cluster.iter().map(|broker| self.all[*broker].service);
        let names = cluster.iter().flat_map(|broker| &self.lists[*broker]);
        let known = names.clone().all(|(_, found)| found.broker().is_some());
        let scaled = services().flatten().any(|(project, service)| {
            let replicas = service.deploy.as_ref().and_then(|deploy| deploy.replicas.as_ref());
            self.open.contains(&project) || replicas.is_some_and(|replicas| replicas.value != Some(1))
        });
        let contained = || services().all(|service| service.is_some_and(|(_, service)| !uses_host(service)));
        cluster.len() > 1 && known && !scaled && (names.count() > 0 || contained())
    }

    fn root(&mut self, mut broker: usize) -> usize {
        while self.roots[broker] != broker {
            self.roots[broker] = self.roots[self.roots[broker]];
            broker = self.roots[broker];
        }
        broker
    }

    fn join(&mut self, a: usize, b: usize) {
        let (a, b) = (self.root(a), self.root(b));
        self.roots[a.max(b)] = a.min(b);
    }

    fn join_by_lists(&mut self, index: &Index<'f>) {
        for broker in 0..self.all.len() {
            let lines = self.all[broker].lines.iter().enumerate();
            let mut listed: Vec<(usize, Found)> = lines
                .filter(|(_, line)| line.key.value.starts_with(NODES) && !line.is_open)
                .map(|(number, line)| (number, self.lead(index, broker, &line.value.value)))
                .collect();
            // A file that no service mounts, but that lists the containers of a project, is for them: it is no further broker.
            let in_project =
                |(_, found): &(usize, Found)| found.broker().is_some_and(|other| !self.all[other].is_alone);
            if self.all[broker].service.is_none() && listed.iter().all(in_project) {
                for (_, found) in &mut listed {
                    *found = Found::Elsewhere;
                }
            }
            for other in listed.iter().filter_map(|(_, found)| found.broker()) {
                self.join(broker, other);
            }
            // Without another broker here, the cluster is elsewhere.
            let is_here = listed.iter().any(|(_, found)| found.broker().is_some_and(|other| other != broker));
            let place =
                |(line, found)| (line, if is_here || found != Found::Nowhere { found } else { Found::Elsewhere });
            self.lists.push(listed.into_iter().map(place).collect());
        }
    }

    /// A broker that no list has, although it lists the others, is meant by the one name of its list that almost is its own.
    fn find_misspelt(&mut self) {
        let listed: FxHashSet<usize> = self.lists.iter().flatten().filter_map(|(_, found)| found.broker()).collect();
        let mut meant: FxHashMap<(usize, String), usize> = FxHashMap::default();
        for number in (0..self.all.len()).filter(|number| !listed.contains(number)) {
            let (broker, list) = (&self.all[number], &self.lists[number]);
            let mut lost = list.iter().filter(|(_, found)| *found == Found::Elsewhere);
            let (Some((line, _)), None, Some(node)) = (lost.next(), lost.next(), broker.node.known()) else { continue };
            let name = broker.lines[*line].value.value.clone();
            if list.len() > 1 && !broker.is_unnamed() && is_one_step(&name, node) {
                meant.insert((self.root(number), name), number);
            }
        }
        for number in 0..self.all.len() {
            let root = self.root(number);
            for (line, found) in self.lists[number].iter_mut().filter(|(_, found)| *found == Found::Elsewhere) {
                let name = self.all[number].lines[*line].value.value.clone();
                *found = meant.get(&(root, name)).map_or(Found::Elsewhere, |broker| Found::Past(*broker));
            }
        }
    }

    /// Machines whose folders do not have the names of their nodes.
    fn join_by_equal_lists(&mut self) {
        let mut equal: FxHashMap<(usize, String, Vec<&str>), Vec<usize>> = FxHashMap::default();
        for (number, (broker, list)) in self.all.iter().zip(&self.lists).enumerate() {
            if broker.is_alone && list.iter().all(|(_, found)| *found == Found::Elsewhere) {
                let mut names: Vec<&str> = list.iter().map(|(line, _)| &*broker.lines[*line].value.value).collect();
                names.sort_unstable();
                equal.entry((broker.row, stem(broker.machine), names)).or_default().push(number);
            }
        }
        let fit = equal.into_iter().filter(|((.., names), brokers)| brokers.len() <= names.len());
        for brokers in fit.map(|(_, brokers)| brokers).collect::<Vec<_>>() {
            for broker in &brokers[1..] {
                self.join(brokers[0], *broker);
            }
        }
    }

    /// What the name of a node leads to for a broker.
    fn lead(&self, index: &Index<'f>, from: usize, name: &str) -> Found {
        let place = Surroundings::of(self.folder, &self.all[from]);
        if let Some(broker) = index.nodes.find(place.scopes(), name) {
            return Found::To(broker);
        }
        let host = name.rsplit('@').next().unwrap_or(name);
        // The folder of a machine has its short name, and its node the long one.
        let short = || {
            let broker = index.hosts.find(place.scopes(), host.split_once('.')?.0)?;
            self.all[broker].is_unnamed().then_some(broker)
        };
        match index.hosts.find(place.scopes(), host).or_else(short) {
            // Another broker has this name too.
            Some(broker) if self.all[broker].node.known().is_some_and(|node| node == name) => Found::To(broker),
            // The name of a machine is only a guess.
            Some(broker) if self.all[broker].is_unnamed() => Found::To(broker),
            Some(broker) => Found::Past(broker),
            None => {
                let service = self.all[from].service;
                let lost = service.is_some_and(|(project, service)| index.projects[project].lacks(service, host));
                if lost { Found::Nowhere } else { Found::Elsewhere }
            }
        }
    }

    /// Images other than the official one join the broker that a variable names.
    fn join_by_images(&mut self, index: &Index<'f>) {
        for number in 0..self.all.len() {
            let broker = &self.all[number];
            let is_other = broker.image.is_some_and(|image| !image.is_official());
            let name = JOINS.iter().find_map(|name| broker.variable(name)?.known()).filter(|_| is_other);
            if let Some(other) = name.and_then(|name| self.lead(index, number, name).broker()) {
                self.join(number, other);
            }
        }
    }

    /// Services of one project with the same image, if something else shows that they are one cluster.
    fn join_by_projects(&mut self) {
        let mut first: FxHashMap<(usize, String, String), usize> = FxHashMap::default();
        for number in 0..self.all.len() {
            let broker = &self.all[number];
            let (Some((project, service)), Some(image)) = (broker.service, broker.image) else { continue };
            let mut signs: Vec<String> = discovery(broker).into_iter().collect();
            if let Some(cookie) = broker.cookie() {
                signs.push(format!("cookie {}", cookie.text));
                let name = service.name.written();
                let stem = name.trim_end_matches(|c: char| c.is_ascii_digit());
                if stem.len() < name.len() {
                    signs.push(format!("name {stem}"));
                }
            }
            for sign in signs {
                let other = *first.entry((project, image.name().to_owned(), sign)).or_insert(number);
                self.join(other, number);
            }
        }
    }
}

/// How a broker finds the others, if by a service for that: equal ones find each other.
fn discovery(broker: &Broker<'_>) -> Option<String> {
    let backend = broker.line("cluster_formation.peer_discovery_backend")?;
    let of = ["consul", "dns", "etcd"].into_iter().find(|of| backend.value.value.contains(of))?;
    let before = format!("cluster_formation.{of}.");
    let lines = broker.lines.iter().filter(|line| line.key.value.starts_with(&before));
    let mut lines: Vec<String> = lines
        .filter(|line| !line.key.value.ends_with("svc_addr"))
        .map(|line| format!("{}={}", line.key.value, line.value.value))
        .collect();
    lines.sort();
    Some(format!("{of} {}", lines.join(" ")))
}
