//! The topologies between which the histories move. Their routes are those that hacc calculates.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{LazyLock, OnceLock};

use hacc::diff::impact::impact;
use hacc::diff::{Side, UnrenderedSide, sides};
use hacc::operate::planner::{Members, Route, Rules, members};
use hacc::source::SourceMap;
use hacc::world::Memory;
use ipnet::IpNet;

/// What stores the data, behind two balancers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum System {
    /// A `service` with a primary, hooks and a switchover, as the pieces have them.
    Database,
    Brokers,
}

/// The facts of a topology. The model knows only these, and never what hacc has concluded from them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Config {
    /// The image of the database; for brokers, the release.
    pub image: u8,
    /// A file of the database; for brokers, the memory limit.
    pub setting: u8,
    pub password: u8,
    /// For a database that votes, a variable with `change="together"`.
    pub cookie: u8,
    /// `Some`: the database votes, and has `configure`, which sets these users. Its fourth node comes with a fifth.
    pub users: Option<u8>,
    /// A setting of the balancers.
    pub balance: u8,
    pub has_fourth: bool,
    /// Whether the third node is on host d, and not on c.
    pub is_moved: bool,
}

/// With this image, the server ends at once.
pub const CRASHING: u8 = 9;
/// With this setting, it runs and never becomes healthy.
pub const BROKEN: u8 = 9;

impl Config {
    pub const fn is_correct(self) -> bool {
        self.image != CRASHING && self.setting != BROKEN
    }

    /// Host and name of each member.
    pub fn places(self) -> Vec<(&'static str, &'static str)> {
        let third = (if self.is_moved { "d" } else { "c" }, "n3");
        let fourth = self.has_fourth.then_some(("e", "n4"));
        let fifth = (self.has_fourth && self.users.is_some()).then_some(("f", "n5"));
        [("a", "n1"), ("b", "n2"), third, ("a", "lb1"), ("b", "lb2")].into_iter().chain(fourth).chain(fifth).collect()
    }

    fn text(self, system: System) -> String {
        let Self { image, setting, password, cookie, balance, .. } = self;
        let hosts = ["a", "b", "c", "d", "e", "f"]
            .iter()
            .zip(1..)
            .map(|(name, n)| format!("host \"{name}\" address=\"192.0.2.{n}\""));
        let nodes = self.places().into_iter().filter(|(_, name)| name.starts_with('n'));
        let nodes = nodes.map(|(host, name)| format!("node \"{name}\" on=\"{host}\";")).collect::<Vec<_>>().join(" ");
        let needs = if self.has_fourth && self.users.is_some() { 3 } else { 2 };
        let votes = self.users.map_or_else(String::new, |users| {
            format!(
                r#"env "PROTOCOL" "{cookie}" change="together"; leave "hook leave"
                configure "hook configure" {{ env "USERS" "{users}"; }}"#
            )
        });
        let store = match system {
            System::Database => format!(
                r#"service "store" image="shop/db:1.{image}" needs={needs} {{
                    attach "lan"; {nodes} port "client" 7000; volume "data" at="/data"; files "conf"
                    env "PASSWORD" secret="password{password}"; env "MEMBERS" to="store/client"
                    health "ping"; before-change "hook before"; after-change "hook after"; switchover "switchover.sh"
                    {votes}
                }}"#
            ),
            System::Brokers => format!(
                r#"secret "cookie{cookie}" generate=32
                rabbitmq "store" version="{}" cookie="cookie{cookie}" memory="{}MiB" {{
                    attach "lan"; {nodes}
                    vhost "/" {{ user "app" password="password{password}" configure=".*" write=".*" read=".*"; }}
                }}"#,
                ["4.2.5", "4.3.6"][usize::from(image)],
                1024 + u32::from(setting)
            ),
        };
        format!(
            r#"topology "shop"
            {}
            network "lan" subnet="192.0.2.0/24"
            secret "password{password}" generate=24
            {store}
            haproxy "lb" version="3.2.26" {{
                attach "lan"; node "lb1" on="a"; node "lb2" on="b"
                listen "in" port=5600 to="store/{}" {{ check every="{}s"; }}
            }}"#,
            hosts.collect::<Vec<_>>().join("\n"),
            if system == System::Brokers { "amqp" } else { "client" },
            1 + balance
        )
    }
}

/// One topology.
pub struct Entry {
    pub config: Config,
    pub members: Members,
    /// The text of firewall.nft, by host.
    pub rules: BTreeMap<String, String>,
    addresses: Vec<IpNet>,
    side: Side,
    /// The same as an unfinished change that has started none of the nodes.
    unreached: OnceLock<Side>,
    /// To each entry: from the first side, and from the second.
    routes: Vec<[OnceLock<Route>; 2]>,
}

impl Entry {
    /// Its rules, on the hosts that have their file.
    pub fn rules(&self, has_file: impl Fn(&str) -> bool) -> Rules<'_> {
        let texts = self.rules.iter().map(|(host, text)| (host.as_str(), text.as_str()));
        Rules { texts: texts.filter(|(host, _)| has_file(host)).collect(), members: self.addresses.clone() }
    }
}

pub struct Catalogue {
    pub system: System,
    pub entries: Vec<Entry>,
}

pub static CATALOGUES: LazyLock<[Catalogue; 3]> = LazyLock::new(|| {
    let base = Config::default();
    let shared = [
        base,
        Config { setting: 1, ..base },
        Config { password: 1, ..base },
        Config { image: 1, ..base },
        Config { has_fourth: true, balance: 1, ..base },
        Config { image: 1, has_fourth: true, balance: 1, ..base },
        Config { setting: BROKEN, password: 2, ..base },
    ];
    let database = [Config { image: CRASHING, has_fourth: true, ..base }, Config { password: 2, balance: 1, ..base }];
    let brokers = [Config { cookie: 1, ..base }, Config { setting: BROKEN, cookie: 1, has_fourth: true, ..base }];
    let voting = [base, shared[1], shared[4], Config { setting: BROKEN, ..base }, Config { cookie: 1, ..base }];
    let voting = voting.iter().flat_map(|of| [0, 1].map(|users| Config { users: Some(users), ..*of })).collect();
    let with = |own: [Config; 2]| shared.into_iter().chain(own).collect::<Vec<_>>();
    [(System::Database, with(database)), (System::Brokers, with(brokers)), (System::Database, voting)].map(
        |(system, all)| {
            let configs: Vec<Config> = all.iter().flat_map(|of| [*of, Config { is_moved: true, ..*of }]).collect();
            let entry = |config: &Config| {
                let (side, routes) = (side(system, *config), configs.iter().map(|_| Default::default()).collect());
                let rules = side.tree.iter().filter_map(|file| {
                    Some((file.path().as_str().strip_suffix("/firewall.nft")?.to_owned(), file.text().into_owned()))
                });
                let (rules, addresses) = (rules.collect(), Rules::of(&side.checked, BTreeMap::new()).members);
                Entry {
                    config: *config,
                    members: members(&side),
                    rules,
                    addresses,
                    side,
                    unreached: OnceLock::new(),
                    routes,
                }
            };
            Catalogue { system, entries: configs.iter().map(entry).collect() }
        },
    )
});

fn side(system: System, config: Config) -> Side {
    let world = Memory::new().file("topo.kdl", config.text(system)).file("switchover.sh", "hand-over\n");
    let world = world.file("conf/db.conf", format!("setting {}\n", config.setting));
    let side = UnrenderedSide::topology(&world, "topo.kdl".into(), &mut SourceMap::new()).unwrap();
    sides(side.clone(), side).unwrap().1
}

impl Catalogue {
    /// `started`: the services that have started with `from`, if that is an unfinished change.
    pub fn route(&self, from: usize, to: usize, started: Option<&BTreeSet<String>>) -> &Route {
        let (entry, new) = (&self.entries[from], &self.entries[to].side);
        let is_unreached = entry.config.image != self.entries[to].config.image
            && started.is_some_and(|names| names.iter().all(|name| name.starts_with("lb")));
        entry.routes[to][usize::from(is_unreached)].get_or_init(|| {
            let unreached = || {
                let mut side = side(self.system, entry.config);
                side.unfinished = Some(BTreeSet::new());
                side
            };
            let old = if is_unreached { entry.unreached.get_or_init(unreached) } else { &entry.side };
            Route::of(old, new, impact(old, new))
        })
    }

    pub fn entry(&self, config: Config) -> &Entry {
        &self.entries[self.find(config)]
    }

    pub fn find(&self, config: Config) -> usize {
        self.entries.iter().position(|entry| entry.config == config).unwrap()
    }
}
