//! Brokers that get another list of members while they run, through their script `update-members`.
//!
//! With packages, `fixed` in `install` decides the same for the files on the machine.

use crate::derive::availability::majority;
use crate::emit::{Apply, Artifact, Rule};

use super::Class;
use super::rollout::Rollout;
use super::services::{Service, Services};
use super::stack::Footprint;
use super::step::{Action, Container, Purpose, Request, Step};

pub(super) const UPDATE: Rule = Rule {
    apply: Apply::Reload,
    why: "a running broker takes a new list of members and a new membership check",
    source: "stdlib/templates/rabbitmq/update-members.j2",
};

const NEXT_START: Rule =
    Rule { apply: Apply::Nothing, why: "the difference concerns only a start of the broker", source: "" };

const NODES: &str = "cluster_formation.classic_config.nodes.";

/// Beginnings of the lines of `rabbitmq.conf` and `start` that depend on the list.
const UPDATED: &[&str] = &[
    NODES,
    "cluster_formation.target_cluster_size_hint ",
    "cluster_partition_handling ",
    // Only hacc's own value, which a single broker lacks.
    "net_ticktime = 20\n",
    "quorum_queue.initial_cluster_size ",
    "quorum_queue.continuous_membership_reconciliation.enabled ",
    "quorum_queue.continuous_membership_reconciliation.target_group_size ",
    "HACC_GATE_NODES=",
    "HACC_GATE_MEMBERS=",
    "HACC_GATE_CONNECTED=",
    "HACC_GATE_LEAVES=",
    "export HACC_GATE_LEAVES",
    // This line has the addresses.
    "    HACC_OWN=",
];

/// Beginnings of lines that mean nothing to a running broker, also in the files of earlier releases of hacc.
const IGNORED: &[&str] = &["# ", "own=", "data=", "chown rabbitmq:rabbitmq \"$run\"", "\"$from/update-members\""];

/// The lines that need a restart, and those that need an update. The wait on an empty disk needs neither.
fn sorted(text: &str) -> [Vec<&str>; 2] {
    let (mut fixed, mut updated, mut in_wait) = (Vec::new(), Vec::new(), false);
    for line in text.split_inclusive('\n').filter(|line| *line != "\n") {
        let is = |beginnings: &[&str]| beginnings.iter().any(|beginning| line.starts_with(beginning));
        in_wait |= line.starts_with("if [ -z \"${HACC_NO_WAIT-}\" ]");
        if is(UPDATED) {
            updated.push(line);
        } else if !in_wait && !is(IGNORED) {
            fixed.push(line);
        }
        in_wait &= line != "fi\n";
    }
    [fixed, updated]
}

/// What a changed file of a broker needs instead of a restart.
pub(super) fn lighter_rule(before: &Artifact, after: &Artifact) -> Option<Rule> {
    let is_start = match after.template {
        "rabbitmq/health.erl" => return Some(UPDATE),
        "rabbitmq/start" => true,
        "rabbitmq/rabbitmq.conf" => false,
        _ => return None,
    };
    let (old, new) = (before.text(), after.text());
    let ([old_fixed, old], [new_fixed, new]) = (sorted(&old), sorted(&new));
    let is_node = |line: &&&str| line.starts_with(NODES);
    // The user's own change of such a setting gets a restart, in which RabbitMQ checks the value.
    let follows_list = is_start || old.iter().filter(is_node).ne(new.iter().filter(is_node));
    (follows_list && old_fixed == new_fixed).then_some(if old == new { NEXT_START } else { UPDATE })
}

impl Services<'_> {
    /// Whether the new scripts of a service support `update-members`; those from the user's templates may not.
    pub(super) fn can_update(&self, host: &str, service: &str) -> bool {
        let marks = if self.packaged.has(host) {
            [("install".to_owned(), "needs members"), ("usr/local/lib/hacc/rabbitmq-health.erl".to_owned(), "Replace(")]
        } else {
            [(format!("{service}/start"), "update-members"), (format!("{service}/health.erl"), "Replace(")]
        };
        let text = |path: &String| self.sides[1].tree.get(format!("{host}/{path}").as_str().into()).map(Artifact::text);
        marks.iter().all(|(path, mark)| text(path).is_some_and(|text| text.contains(mark)))
    }

    /// What a changed key of the compose file needs instead of a new container.
    pub(super) fn lighter_key(&self, at: (&str, &str), key: &str, sides: [&Footprint<'_>; 2]) -> Option<Rule> {
        // A template of the user can add names of its own.
        let is_node = |line: &str| {
            let name = line.split(':').next().unwrap_or_default().trim_matches('"');
            name == key || self.units.iter().any(|side| side.contains_key(name))
        };
        let [old, new] = sides.map(|side| side.lines(key).filter(|line| !is_node(line)).collect::<Vec<_>>());
        (key == "extra_hosts" && old == new && self.can_update(at.0, at.1)).then_some(UPDATE)
    }
}

impl<'a> Rollout<'a, '_> {
    /// Whether a broker gets the new list before members come and go. It has to know the name of one that joins, and
    /// its old membership check would fail in a cluster that loses half of its members.
    pub(super) fn updates_first(&self, service: &Service<'a>) -> bool {
        let (Some(was), Some(is)) = (service.was, self.component(service.unit)) else { return false };
        let system = &self.new.checked.system;
        let mut members = is.units.iter().map(|unit| &system.units[*unit]).filter_map(|unit| {
            self.services.all.get(&(system.hosts[unit.host].name.value.as_str(), unit.name.value.as_str()))
        });
        service.member_list
            && service.class == Class::Reload
            && (is.units.len() < majority(self.former(was).units.len()) || members.any(|of| of.class >= Class::Start))
    }

    /// The steps of [those brokers](Self::updates_first).
    pub(super) fn update_members(&self, left: &[&Service<'a>]) -> Vec<Step<'a>> {
        let step = |service: &&Service<'a>| {
            let update = Action::Exec(Container::New(service.name), Request::UpdateMembers);
            self.services.step(service.host, &[service.name], Purpose::UpdateMembers(service.name), vec![update])
        };
        left.iter().filter(|service| self.updates_first(service)).map(step).collect()
    }
}
