//! Changes while a host is lost or drained. Its steps wait, and the first run that has it again does them.

use std::collections::BTreeSet;

use super::planner::{Kind, Node, Task, Wanted, members};
use super::revoked::revoked;
use super::situation::Situation;
use super::{Cluster, Console, Failure, Options};
use crate::diagnostic::Diagnostic;

/// Why the other hosts cannot go on without a step of an absent one.
#[derive(Clone, Copy)]
enum Obstacle {
    /// It restarts a member with data or a vote, or needs a person.
    Member,
    /// The change waits for its end.
    Task,
    /// Its component has no member on another host.
    OnlyHost,
    /// At its boot, the member would bring back what the change takes away.
    OldLogins,
}

/// What a change is, for the steps of absent hosts.
struct Absence<'a> {
    situation: &'a Situation,
    wanted: &'a Wanted<'a>,
    hosts: BTreeSet<String>,
    revokes: bool,
}

impl Absence<'_> {
    fn obstacle(&self, task: &Task) -> Option<Obstacle> {
        let Situation { old, new, members, lost, .. } = self.situation;
        let is_reload = matches!(task.kind, Kind::Reload | Kind::Configure);
        let starts = task.places(|of| &of.starts).next().is_some();
        task.services.iter().filter_map(|service| self.wanted.find(&task.host, service)).find_map(|node| {
            let Node { place, member, .. } = self.wanted.nodes[node];
            // Brokers and Consul servers load these for the whole cluster.
            let loads_others = ["definitions.json", "acl.json"].iter().any(|file| {
                let path = format!("{}/{}/{file}", place.host, place.service);
                let [before, after] = [old, new].map(|side| side.tree.get(path.as_str().into()).map(|file| &file.body));
                before != after
            });
            let mut peers = members.iter().filter(|(_, of)| of.component == member.component);
            if member.is_stateful() && !is_reload || task.kind == Kind::Manual {
                Some(Obstacle::Member)
            } else if member.is_stateful() && lost.contains(&place.host) && (self.revokes || loads_others) {
                Some(Obstacle::OldLogins)
            } else if member.runs_once && starts {
                Some(Obstacle::Task)
            } else {
                let is_new = starts && task.kind == Kind::Membership;
                (is_new && peers.all(|(place, _)| self.hosts.contains(&place.host))).then_some(Obstacle::OnlyHost)
            }
        })
    }

    fn refusal(&self, host: &String) -> Option<Diagnostic> {
        let Self { situation, wanted, .. } = self;
        let (stays, is_lost) =
            (situation.members.keys().any(|place| place.host == *host), situation.lost.contains(host));
        let mut left =
            wanted.steps.iter().map(|step| &*step.task).filter(|task| task.host == *host && !wanted.is_done(task));
        // A lost host that leaves the topology needs no step.
        let (task, obstacle) = left.find_map(|task| {
            Some((task, if stays { self.obstacle(task) } else { (!is_lost).then_some(Obstacle::Member) }?))
        })?;
        let (code, state) = if is_lost { ("lost-host", "lost") } else { ("drained", "drained") };
        let why = match obstacle {
            Obstacle::Member => "Without a host, members with data or a vote can only reload",
            Obstacle::Task => "The change waits for this task. A `before-release` runs where the first instance is",
            Obstacle::OnlyHost => "No other host has a node of its component",
            Obstacle::OldLogins => "When the host boots, this member would bring the old users and settings back",
        };
        let help = if is_lost {
            "leave that part of the change out until the host is back, or move those nodes to another host".to_owned()
        } else {
            format!("run `hacc undrain {host}` first")
        };
        let refusal = Diagnostic::new(code, format!("{host} is {state}, and a step there cannot wait: {}", task.what));
        Some(refusal.note(format!("nothing was changed. {why}")).help(help))
    }
}

impl Cluster<'_> {
    /// The hosts that take no part in a change.
    pub(super) fn absent(&self) -> BTreeSet<String> {
        &self.lost() | &self.journal.drained
    }

    /// Loads the generations that a host which answers may still have.
    pub(super) fn load_behind(&mut self) -> Result<(), Failure> {
        let present = self.journal.behind.iter().filter(|(host, _)| self.hosts.contains_key(*host));
        Vec::from_iter(present.flat_map(|(_, all)| all).copied()).into_iter().try_for_each(|number| self.load(number))
    }

    /// Makes the hosts that have missed a change, and are back, part of this one.
    pub(super) fn take_back_hosts(&mut self) -> Result<(), Failure> {
        let is_back = |host: &&String| self.hosts.contains_key(*host) && !self.journal.drained.contains(*host);
        for host in Vec::from_iter(self.journal.behind.keys().filter(is_back).cloned()) {
            self.journal.behind[&host].clone().into_iter().try_for_each(|number| self.load(number))?;
            let mut services = BTreeSet::new();
            for number in self.journal.behind[&host].iter().copied().chain(self.journal.installed()) {
                let places = members(&self.compare(&self.builds[&number])?.0).into_keys();
                services.extend(places.filter(|place| place.host == host).map(|place| place.service));
            }
            self.journal.take_back(&host, &Vec::from_iter(services));
        }
        Ok(())
    }

    /// `hacc undrain` of a host that has missed a change: its members start with the installed generation.
    pub(super) fn undrain_behind(&mut self, host: &str, console: &dyn Console) -> Result<(), Failure> {
        self.read_history()?;
        self.target = self.base().clone();
        self.read_files(None)?;
        self.journal.drained.remove(host);
        self.change(&Options::default(), console)
    }

    /// An error for each absent host with a step that cannot wait for it.
    pub(super) fn needed_hosts(&self, situation: &Situation, wanted: &Wanted<'_>) -> Vec<Diagnostic> {
        let revokes = !situation.lost.is_empty() && !revoked(&situation.new, &situation.old).is_empty();
        let absence = Absence { situation, wanted, hosts: self.absent(), revokes };
        absence.hosts.iter().filter_map(|host| absence.refusal(host)).collect()
    }
}
