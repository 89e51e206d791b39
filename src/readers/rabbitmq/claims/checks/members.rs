//! What has to be equal or unique among the brokers of a cluster, and brokers that nothing joins to it.

use std::collections::BTreeMap;

use rustc_hash::{FxHashMap, FxHashSet};

use super::super::broker::Broker;
use super::super::cluster::Found;
use super::Checker;
use super::passwords::without_passwords;
use crate::system::line::rabbitmq::RabbitmqEffect;
use crate::system::{Agreement, Consequence, Fact, Guess, GuessKind, MemberValuesClaim, ValueKind};

pub(super) const fn equal(noun: &'static str, is_fatal: bool, effect: &'static str) -> ValueKind {
    let consequence = Consequence { is_fatal, effect, help: "write the same for every broker" };
    ValueKind { noun, agreement: Agreement::Equal, consequence }
}

const FIRST: &str = "clients can be refused: the cluster keeps only the value of the broker that starts first";
static USER: ValueKind = equal("default user", false, FIRST);
static PASSWORD: ValueKind = equal("default password", false, FIRST);
static VHOST: ValueKind = equal("default vhost", false, FIRST);
static DEFINITIONS: ValueKind = equal(
    "file of definitions",
    false,
    "users and policies change whenever another broker restarts and imports its own file",
);
static NAME_TYPE: ValueKind =
    equal("kind of node name", true, "the cluster does not form: nodes with long and short names cannot connect");
static EPMD_PORT: ValueKind =
    equal("port of epmd", true, "the cluster does not form: each broker asks the others at its own port of epmd");
static NODE: ValueKind = ValueKind {
    noun: "node name",
    agreement: Agreement::Unique,
    consequence: Consequence {
        is_fatal: true,
        effect: "only one of them can be a member: the others stop, or start alone",
        help: "set `hostname` or `RABBITMQ_NODENAME` for each broker, not in a shared place",
    },
};

impl<'f> Checker<'_, 'f> {
    pub(super) fn members(&mut self, cluster: &[usize]) {
        let brokers = self.brokers;
        for broker in
            cluster.iter().filter(|number| brokers.unjoined.contains(number)).map(|number| &brokers.all[*number])
        {
            self.effect(broker, RabbitmqEffect::NotJoined, broker.span, &[]);
        }
        if cluster.len() < 2 {
            return;
        }
        self.guess(cluster);
        self.defaults(cluster);
        self.passwords(cluster);
        self.lists(cluster);
        let fact = |broker: &Broker<'_>, name: &str, text: &str| {
            broker.env(name).map_or_else(|| Fact::usual(text.to_owned()), |of| Fact::written(text.to_owned(), of.span))
        };
        self.compare(&NAME_TYPE, cluster, |broker| {
            Some(fact(broker, "RABBITMQ_USE_LONGNAME", if broker.has_long_name()? { "long" } else { "short" }))
        });
        self.compare(&EPMD_PORT, cluster, |broker| match broker.env("ERL_EPMD_PORT") {
            Some(port) => Some(Fact::written(port.known()?.to_owned(), port.span)),
            None => broker.lacks_variable("ERL_EPMD_PORT").then(|| Fact::usual("4369".to_owned())),
        });
        // Files with the same content have the name of the first one.
        let (mut by_content, mut by_file) = (FxHashMap::default(), FxHashMap::default());
        self.compare(&DEFINITIONS, cluster, |broker| {
            let [file] = broker.loaded_definitions()[..] else { return None };
            let name = by_file
                .entry(file.source)
                .or_insert_with(|| *by_content.entry(without_passwords(file)).or_insert(file.path.as_str()));
            Some(Fact::written((*name).to_owned(), broker.load_line()?.value.span))
        });
        // `node-name-duplicate` reports a name that is written several times.
        let mut places = FxHashMap::default();
        self.compare(&NODE, cluster, |broker| {
            let node = &broker.node;
            let first = *places.entry(node.known()?.clone()).or_insert(node.span());
            (node.is_written() && first == node.span()).then(|| node.clone())
        });
    }

    /// Marks the values of brokers that only a guess joins, so that a difference between them is no error.
    fn guess(&mut self, cluster: &[usize]) {
        let proven = &self.brokers.proven;
        if cluster.iter().all(|number| proven[*number] == proven[cluster[0]]) {
            return;
        }
        let mut sides = BTreeMap::new();
        for number in cluster {
            let broker = &self.brokers.all[*number];
            let values = [broker.cookie(), broker.env("RABBITMQ_USE_LONGNAME"), broker.env("ERL_EPMD_PORT")]
                .into_iter()
                .flatten()
                .map(|of| of.span);
            let networks = broker.service.iter().flat_map(|(_, of)| &of.networks).map(|of| of.network.span);
            let plugins = broker.plugins().into_iter().map(|name| name.span);
            for at in values
                .chain(networks)
                .chain(plugins)
                .chain([broker.span, broker.node.span(), broker.release.span()])
                .filter(|at| at.is_some())
            {
                sides.entry(at).or_insert(proven[*number]);
            }
        }
        self.builder.system.guesses.push(Guess { kind: GuessKind::Joined, places: sides.into_iter().collect() });
    }

    fn compare(
        &mut self,
        kind: &'static ValueKind,
        cluster: &[usize],
        mut value: impl FnMut(&Broker<'f>) -> Option<Fact<String>>,
    ) {
        let brokers = cluster.iter().map(|number| &self.brokers.all[*number]);
        let values = brokers.filter_map(|broker| Some((self.builder.units[broker.member], value(broker)?))).collect();
        self.builder.system.member_values.push(MemberValuesClaim { kind, values });
    }

    fn defaults(&mut self, cluster: &[usize]) {
        if cluster.iter().any(|number| self.brokers.all[*number].load_line().is_some()) {
            return;
        }
        for (kind, key, usual) in
            [(&USER, "default_user", "guest"), (&PASSWORD, "default_pass", "guest"), (&VHOST, "default_vhost", "/")]
        {
            let mut passwords: FxHashMap<String, usize> = FxHashMap::default();
            let mut shown = |text: &str| {
                let next = passwords.len() + 1;
                if key == "default_pass" {
                    format!("no. {}", passwords.entry(text.to_owned()).or_insert(next))
                } else {
                    text.to_owned()
                }
            };
            self.compare(kind, cluster, |broker| match broker.line(key) {
                Some(line) => (!line.is_open).then(|| Fact::written(shown(&line.value.value), line.value.span)),
                None => {
                    (broker.known.settings && broker.discovers() && !broker.waits()).then(|| Fact::usual(shown(usual)))
                }
            });
        }
    }

    /// Brokers that no list has, and those without a list. Both work only if the brokers start in the right order.
    fn lists(&mut self, cluster: &[usize]) {
        let brokers = self.brokers;
        let entries = || {
            cluster.iter().flat_map(|number| {
                brokers.lists[*number].iter().map(|(line, found)| (&brokers.all[*number].lines[*line], *found))
            })
        };
        let listed: FxHashSet<usize> = entries().filter_map(|(_, found)| found.broker()).collect();
        let Some((first, seed)) = entries().next() else { return };
        if listed.len() < 2 || !entries().all(|(_, found)| matches!(found, Found::To(_))) {
            return;
        }
        let is_ordered = cluster.iter().any(|number| brokers.all[*number].waits());
        for number in cluster {
            let (broker, list) = (&brokers.all[*number], &brokers.lists[*number]);
            match (list.last(), listed.contains(number)) {
                (Some((line, _)), false) if !broker.waits() => {
                    self.effect(broker, RabbitmqEffect::NotListed, broker.lines[*line].value.span, &[broker.span]);
                }
                (None, true)
                    if broker.known.settings
                        && !broker.mentions("join_cluster")
                        && !(is_ordered && seed == Found::To(*number)) =>
                {
                    self.effect(broker, RabbitmqEffect::NoList, broker.span, &[first.value.span]);
                }
                _ => {}
            }
        }
    }
}
