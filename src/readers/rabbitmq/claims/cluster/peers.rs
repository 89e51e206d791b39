//! Which broker the name of a node leads to, and the lists of such names.

use rustc_hash::{FxHashMap, FxHashSet};

use super::super::broker::Broker;
use super::super::lines::NODES;
use super::super::names::Surroundings;
use super::super::project::looks_outward;
use super::{Brokers, Found, Index};
use crate::readers::machines::stem;
use crate::suggest::is_one_step;

impl<'f> Brokers<'f> {
    pub(super) fn join_by_lists(&mut self, index: &Index<'f>) {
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
            let is_here = !self.all[broker].is_alone
                || listed.iter().any(|(_, found)| found.broker().is_some_and(|other| other != broker));
            let place =
                |(line, found)| (line, if is_here || found != Found::Nowhere { found } else { Found::Elsewhere });
            self.lists.push(listed.into_iter().map(place).collect());
        }
    }

    /// A broker that no list has, although it lists the others, is meant by the one name of its list that almost is its own.
    pub(super) fn find_misspelt(&mut self) {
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
    pub(super) fn join_by_equal_lists(&mut self) {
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
    pub(super) fn lead(&self, index: &Index<'f>, from: usize, name: &str) -> Found {
        let place = Surroundings::of(self.folder, &self.all[from]);
        let host = name.rsplit('@').next().unwrap_or(name);
        let own = &self.all[from];
        // The peers of a single broker can be in the DNS, and another project can attach its brokers to the network of this one.
        let is_outside = || own.is_alone && host.contains('.') || index.attached.contains(name);
        let is_lost = || {
            own.service.is_some_and(|(_, service)| !looks_outward(service)) && !is_outside() && self.lacks(own, host)
        };
        if let Some(broker) = index.nodes.find(place.scopes(), name) {
            let is_beside = broker != from && self.all[broker].service.map(|(project, _)| project) == place.project;
            return if is_beside && is_lost() { Found::Unresolvable(broker) } else { Found::To(broker) };
        }
        // The folder of a machine has its short name, and its node the long one.
        let short = || {
            let broker = index.hosts.find(place.scopes(), host.split_once('.')?.0)?;
            (self.all[broker].is_unnamed() || !self.all[broker].is_alone && is_lost()).then_some(broker)
        };
        match index.hosts.find(place.scopes(), host).or_else(short) {
            // Another broker has this name too.
            Some(broker) if self.all[broker].node.known().is_some_and(|node| node == name) => Found::To(broker),
            // The name of a machine is only a guess.
            Some(broker) if self.all[broker].is_unnamed() => Found::To(broker),
            Some(broker) => Found::Past(broker),
            None if is_lost() => Found::Nowhere,
            None => Found::Elsewhere,
        }
    }

    /// Whether no container has a host name for this broker. Only an outer name server can then know it.
    fn lacks(&self, broker: &Broker<'_>, host: &str) -> bool {
        broker.service.is_some_and(|(project, service)| self.projects[project].lacks(service, host))
            && !broker.mentions("/etc/hosts")
    }

    /// The same for the host of its own node. Its `/etc/hosts` also has the first part of its host name.
    pub(in super::super) fn lacks_own_host(&self, broker: &Broker<'_>, host: &str) -> bool {
        let Some((_, service)) = broker.service else { return false };
        let short = service.hostname.as_ref().and_then(|name| name.masked().split('.').next());
        short != Some(host) && !(broker.is_alone && looks_outward(service)) && self.lacks(broker, host)
    }
}
