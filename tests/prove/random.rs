//! What is proven holds: in small random clusters, a second and deliberately simple simulator finds no set of failures that cuts
//! clients off from an entry that survives so many.

use std::fmt::Write as _;

use hacc::values::FailureKind;

use super::{answer, entry, written};
use crate::common::sweep::scaled;

/// Numbers that are the same in every run (splitmix64).
struct Random(u64);

impl Random {
    fn below(&mut self, limit: usize) -> usize {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let z = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        usize::try_from((z ^ (z >> 31)) % limit as u64).unwrap()
    }
}

/// Brokers, balancers and perhaps an nginx on a few hosts.
struct Cluster {
    hosts: usize,
    version: &'static str,
    vip: &'static str,
    /// The host of each node.
    brokers: Vec<usize>,
    balancers: Vec<usize>,
    edges: Vec<usize>,
}

impl Cluster {
    fn of(random: &mut Random) -> Self {
        let hosts = 1 + random.below(6);
        // Two of one kind on one host would use the same ports.
        let mut nodes = |most: usize| -> Vec<usize> {
            let (count, first) = (1 + random.below(most.min(hosts)), random.below(hosts));
            (0..count).map(|n| (first + n) % hosts).collect()
        };
        let (brokers, balancers, edges) = (nodes(5), nodes(4), nodes(3));
        let version = ["3.10.8", "4.0.5", "4.3.6"][random.below(3)];
        let vip =
            ["vip \"v\" \"192.168.10.100\"", "vip \"v\" \"192.168.10.100\" nopreempt=#false", ""][random.below(3)];
        Self { hosts, version, vip, brokers, balancers, edges }
    }

    fn topology(&self) -> String {
        let mut out =
            String::from("topology \"t\"\nsecret \"cookie\" generate=32\nnetwork \"lan\" subnet=\"192.168.10.0/24\"\n");
        for host in 0..self.hosts {
            let _ = writeln!(out, "host \"h{host}\" address=\"192.168.10.{}\"", host + 11);
        }
        let nodes = |name: &str, on: &[usize]| {
            let node = |(n, host): (usize, &usize)| format!("node \"{name}{n}\" on=\"h{host}\"\n");
            on.iter().enumerate().map(node).collect::<String>()
        };
        let (version, mirrored) = (self.version, "ha-mode \"all\"; ha-sync-mode \"automatic\"");
        let policy = if self.is_mirrored() { mirrored } else { "max-length 1000" };
        let _ = writeln!(
            out,
            "rabbitmq \"mq\" version=\"{version}\" cookie=\"cookie\" {{\nattach \"lan\"\n{}\nvhost \"/\" {{ policy \"ha\" pattern=\"^\" {{ {policy} }} }}\n}}",
            nodes("mq", &self.brokers),
        );
        let _ = writeln!(
            out,
            "haproxy \"lb\" version=\"3.0.11\" {{\nattach \"lan\"\n{}\nlisten \"amqp\" port=5600 to=\"mq/amqp\"\n{}\n}}",
            nodes("lb", &self.balancers),
            self.vip
        );
        let _ = writeln!(
            out,
            "nginx \"edge\" version=\"1.26.3\" {{\nattach \"lan\"\n{}\nstream \"amqp\" port=5610 to=\"lb/amqp\"\n}}",
            nodes("edge", &self.edges)
        );
        out
    }

    fn is_mirrored(&self) -> bool {
        self.version == "3.10.8"
    }

    /// Names of everything that can fail as a whole.
    fn parts(&self) -> Vec<String> {
        let named = |name: &str, count: usize| (0..count).map(|n| format!("{name}{n}")).collect::<Vec<_>>();
        let nodes = [("mq", &self.brokers), ("lb", &self.balancers), ("edge", &self.edges)];
        nodes.into_iter().flat_map(|(name, on)| named(name, on.len())).chain(named("h", self.hosts)).collect()
    }

    /// The second simulator: whether clients get through an entry without these parts. It counts what is left, from the numbers with
    /// which the topology was written, and shares no line with hacc.
    fn works(&self, entry: &str, failed: &[&str]) -> bool {
        let left = |name: &str, on: &[usize]| {
            let is_left = |(n, host): &(usize, &usize)| {
                !failed.contains(&format!("{name}{n}").as_str()) && !failed.contains(&format!("h{host}").as_str())
            };
            on.iter().enumerate().filter(is_left).count()
        };
        let all = self.brokers.len();
        // Of two mirrors, each serves alone; a quorum queue always needs more than half of its copies.
        let needed = if self.is_mirrored() && all == 2 { 1 } else { all / 2 + 1 };
        let through = left("mq", &self.brokers) >= needed && left("lb", &self.balancers) > 0;
        through && (!entry.starts_with("edge/") || left("edge", &self.edges) > 0)
    }
}

#[test]
fn no_pair_of_failures_breaks_what_survives_two() {
    let mut random = Random(18);
    let mut seen = [0; 3];
    for _ in 0..scaled(100, 5) {
        let cluster = Cluster::of(&mut random);
        let text = cluster.topology();
        let parts = cluster.parts();
        let parts: Vec<&str> = parts.iter().map(String::as_str).collect();
        for proved in answer(&written(&text), 2, None).entries {
            let name = proved.entry.name.as_str();
            let survives = proved.survives.unwrap_or_else(|| panic!("{name}: {:#?}\n{text}", proved.breaking));
            seen[survives] += 1;
            let singles = parts.iter().map(|part| vec![*part]);
            let pairs = parts.iter().flat_map(|one| parts.iter().map(move |other| vec![*one, *other]));
            let broken = singles.chain(pairs).find(|failed| !cluster.works(name, failed));
            // Other faults, such as a hung program, can break more.
            let size = broken.as_ref().map_or(3, Vec::len);
            assert!(size > survives, "{name}: proven for {survives}, and {broken:?} breaks it\n{text}");
            assert!(proved.complete);
        }
    }
    assert!(seen.iter().filter(|count| **count > 0).count() >= scaled(seen.len(), 2), "{seen:?}");
}

/// Two routes with unused and backup servers, and a dependency: here the answer has to be exact.
#[test]
fn routes_and_dependencies_survive_as_many_hosts_as_their_weakest_part() {
    let mut random = Random(38);
    let mut seen = [0; 4];
    for _ in 0..scaled(150, 6) {
        let mut text = String::from("topology \"t\"\nnetwork \"lan\" subnet=\"10.0.0.0/24\"\n");
        for host in 0..6 {
            let _ = writeln!(text, "host \"h{host}\" address=\"10.0.0.1{host}\"");
        }
        let [lb, shop, blog, db] = ["lb", "shop", "blog", "db"].map(|name| {
            let (count, first) = (2 + random.below(5), random.below(6));
            let node = |n: usize| format!("node \"{name}{n}\" on=\"h{}\"\n", (first + n) % 6);
            (count, format!("attach \"lan\"\n{}", (0..count).map(node).collect::<String>()))
        });
        let (needs, needed) = ([1, db.0 / 2 + 1][random.below(2)], ["always", "never"][random.below(2)]);
        // How many hosts have to fail, for each part.
        let mut cuts = vec![lb.0, if needed == "always" { db.0 - needs + 1 } else { 6 }];
        let _ = writeln!(text, "service \"db\" image=\"d:1.0.0\" needs={needs} {{\n{}port \"p\" 7000\n}}", db.1);
        let mut listens = String::new();
        for (name, port, (count, nodes)) in [("shop", 7001, shop), ("blog", 7002, blog)] {
            let env = format!("env \"DB\" to=\"db/p\" needed=\"{needed}\"");
            let _ = writeln!(text, "service \"{name}\" image=\"a:1.0.0\" {{\n{nodes}port \"p\" {port}\n{env}\n}}");
            let server = |n| {
                format!(
                    "server \"{name}{n}\" {}\n",
                    ["weight=0", "backup=#true", "weight=1", "weight=2"][random.below(4)]
                )
            };
            let servers: String = (1..count).map(server).collect();
            cuts.push(count - servers.matches("weight=0").count());
            let route = format!("port=80 mode=\"http\" server-name=\"{name}.example.org\" to=\"{name}/p\"");
            let _ = writeln!(listens, "listen \"{name}\" {route} {{\n{servers}}}");
        }
        let _ = writeln!(text, "haproxy \"lb\" version=\"3.2.26\" {{\n{}{listens}vip \"v\" \"10.0.0.100\"\n}}", lb.1);
        let expected = cuts.into_iter().min().unwrap().min(4) - 1;
        assert_eq!(
            entry(&answer(&written(&text), 3, Some(FailureKind::Host)), "lb/v").survives,
            Some(expected),
            "{text}"
        );
        seen[expected] += 1;
    }
    assert!(seen.iter().filter(|count| **count > 0).count() >= scaled(seen.len(), 2), "{seen:?}");
}
