//! The firewalls of the hosts. They interpret the text of hacc's rules.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::net::IpAddr;

use hacc::operate::planner::{Command, Loaded};
use ipnet::IpNet;

use super::catalogue::System;
use super::cluster::{Cluster, STORE};

const HOSTS: [&str; 6] = ["a", "b", "c", "d", "e", "f"];
/// The sources behind the hosts: a stranger on the LAN, and one outside of it.
const NEIGHBOUR: usize = 6;
const OUTSIDER: usize = 7;
const ADDRESSES: [[u8; 4]; 8] = [
    [192, 0, 2, 1],
    [192, 0, 2, 2],
    [192, 0, 2, 3],
    [192, 0, 2, 4],
    [192, 0, 2, 5],
    [192, 0, 2, 6],
    [192, 0, 2, 99],
    [198, 51, 100, 7],
];

/// The positions of the ports: between the nodes of the store, for its balancers, and for their clients.
const PEERS: usize = 0;
const CLIENTS: usize = 1;
const ENTRY: usize = 2;

#[derive(Clone)]
struct Rules {
    digest: Loaded,
    /// By port and source.
    admits: [[bool; 8]; 3],
}

impl Rules {
    /// Many histories load the same text.
    fn of(text: &str, system: System) -> Self {
        thread_local!(static KNOWN: RefCell<BTreeMap<String, Rules>> = RefCell::default());
        KNOWN.with_borrow_mut(|known| known.entry(text.to_owned()).or_insert_with(|| Self::parse(text, system)).clone())
    }

    fn parse(text: &str, system: System) -> Self {
        let sources = |line: &str| {
            let list = line.rsplit_once("{ ").unwrap().1.split_once(" }").unwrap().0.split(", ");
            let all: Vec<IpNet> =
                list.map(|of| of.parse().unwrap_or_else(|_| of.parse::<IpAddr>().unwrap().into())).collect();
            ADDRESSES.map(|ip| all.iter().any(|network| network.contains(&IpAddr::from(ip))))
        };
        let ports = if system == System::Brokers { ["25672", "5672", "5600"] } else { ["7000", "7000", "5600"] };
        // The first verdict of each table. A packet has to pass all tables.
        let (mut tables, mut table) = (BTreeMap::<&str, [[Option<bool>; 8]; 3]>::new(), "");
        for line in text.lines().map(str::trim) {
            if let Some(name) = line.strip_prefix("table inet ").and_then(|rest| rest.strip_suffix(" {")) {
                table = name;
                tables.insert(name, Default::default());
            } else if let Some(rest) = line.strip_prefix("add element inet ") {
                for port in tables.get_mut(rest.split_once(" joining ").unwrap().0).unwrap() {
                    port.iter_mut().zip(sources(line)).filter(|(_, is_in)| *is_in).for_each(|(of, _)| *of = Some(true));
                }
            } else if let Some((number, _)) = line.split_once("tcp dport ").and_then(|(_, rest)| rest.split_once(' ')) {
                let meant = if line.contains("ip saddr") { sources(line) } else { [true; 8] };
                for (port, _) in tables.get_mut(table).unwrap().iter_mut().zip(ports).filter(|(_, of)| *of == number) {
                    for (verdict, _) in port.iter_mut().zip(meant).filter(|(_, is_meant)| *is_meant) {
                        verdict.get_or_insert(line.ends_with("accept"));
                    }
                }
            }
        }
        let passes = |port: usize, source: usize| tables.values().all(|table| table[port][source] != Some(false));
        Self {
            digest: Loaded::of(text),
            admits: [PEERS, CLIENTS, ENTRY].map(|port| std::array::from_fn(|n| passes(port, n))),
        }
    }
}

/// That of one host.
#[derive(Clone, Default)]
pub struct Firewall {
    /// What it loads at a boot.
    kept: Option<Rules>,
    /// What is in force instead, until this time.
    tried: Option<(Rules, u64)>,
}

impl Firewall {
    pub fn run(&mut self, command: &Command, cluster: &Cluster) {
        match command.script.split(' ').collect::<Vec<_>>()[..] {
            ["try_rules", seconds] => {
                let rules = Rules::of(&command.root.as_ref().unwrap().input, cluster.system);
                self.tried = Some((rules, cluster.now + seconds.parse::<u64>().unwrap()));
            }
            ["keep_rules"] => self.kept = Some(self.tried.take().expect("no rules are on trial").0),
            ["remove_rules"] => *self = Self::default(),
            _ => panic!("the model does not know `{}`", command.script),
        }
    }

    pub fn reboot(&mut self) {
        self.tried = None;
    }

    fn on_trial(&self, now: u64) -> Option<&Rules> {
        self.tried.as_ref().filter(|(_, end)| now < *end).map(|(rules, _)| rules)
    }

    pub fn observe(&self, now: u64) -> Loaded {
        match &self.kept {
            Some(_) if self.on_trial(now).is_some() => Loaded::Changed,
            kept => kept.as_ref().map_or_default(|rules| rules.digest.clone()),
        }
    }
}

#[derive(Default)]
pub struct Firewalls {
    hosts: [Firewall; 6],
    /// Whether host c has missed a run, so that it and the others may keep each other out.
    pub is_c_behind: bool,
}

fn position(host: &str) -> usize {
    HOSTS.iter().position(|name| *name == host).unwrap()
}

impl Firewalls {
    pub fn of(&mut self, host: &str) -> &mut Firewall {
        &mut self.hosts[position(host)]
    }

    /// No port of a running member is open to strangers, and the members reach each other.
    pub fn check(&self, cluster: &Cluster) {
        let slots = cluster.slots.iter().enumerate();
        let running =
            slots.filter(|(n, slot)| cluster.is_reachable(*n) && slot.container.is_some_and(|of| of.since.is_some()));
        let running: Vec<_> = running.map(|(n, slot)| (STORE.contains(&n), position(slot.host), slot.name)).collect();
        let is_behind = |host: usize| self.is_c_behind && HOSTS[host] == "c";
        for &(is_store, host, name) in &running {
            let firewall = &self.hosts[host];
            let rules = firewall.on_trial(cluster.now).or(firewall.kept.as_ref());
            let admits = rules.map_or([[true; 8]; 3], |rules| rules.admits);
            let is_open =
                if is_store { admits[PEERS][NEIGHBOUR] || admits[CLIENTS][NEIGHBOUR] } else { admits[ENTRY][OUTSIDER] };
            assert!(!is_open, "a port of {name} on {} is open to all", HOSTS[host]);
            for &(is_peer, from, client) in running.iter().filter(|_| is_store && !is_behind(host)) {
                let is_admitted = from == host || admits[if is_peer { PEERS } else { CLIENTS }][from];
                assert!(is_admitted || is_behind(from), "the rules of {} cut {client} off from {name}", HOSTS[host]);
            }
        }
    }

    /// Each host that answers has exactly these rules, or none.
    pub fn require(&self, texts: &BTreeMap<String, String>, cluster: &Cluster) {
        for (host, firewall) in HOSTS.iter().zip(&self.hosts).filter(|(host, _)| !cluster.is_dead || **host != "c") {
            let wanted = texts.get(*host).map_or_default(|text| Loaded::of(text));
            assert_eq!(firewall.observe(cluster.now), wanted, "{host} has other rules than the topology");
        }
    }
}
