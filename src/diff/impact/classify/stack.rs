//! What Docker Compose runs on a host: its services and networks, what each of them uses, and which of their keys differ.
//!
//! Compose recreates a container if its part of the file has other values, so the files are compared, not the plans. What a
//! service uses is known from the plan. It is read from the file only if native keys or a template of the user can change it.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

use ipnet::Ipv4Net;

use crate::diff::Side;
use crate::diff::compose::{ComposeFile, Value};
use crate::emit::{COMPOSE, Service};
use crate::system::System;
use crate::{digest, threads};

/// A key that each service gets if hacc cannot read all of its file. Its value is a digest of that file.
const UNREAD: &str = "docker-compose.yml";

/// The services and networks of a host, by the names that they have in the compose file.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Stack<'a> {
    pub(crate) services: BTreeMap<&'a str, Footprint<'a>>,
    pub(crate) networks: BTreeMap<&'a str, Network<'a>>,
}

/// The stacks of one side, by host.
pub(crate) type Stacks<'a> = BTreeMap<&'a str, Stack<'a>>;

/// What a service uses on its host.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Footprint<'a> {
    part: Part<'a>,
    /// Whether it uses host networking.
    pub(crate) on_host_network: bool,
    /// Networks to which it is attached.
    networks: BTreeSet<&'a str>,
    /// What only one container of a host can have.
    pub(crate) holds: BTreeSet<Hold<'a>>,
    /// Whether Docker checks its health.
    pub(crate) is_checked: bool,
    /// The folder that its image is built from.
    pub(crate) recipe: Option<&'a str>,
}

/// A network of a host.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Network<'a> {
    part: Part<'a>,
    subnet: Option<Ipv4Net>,
}

/// What only one container of a host can have.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Hold<'a> {
    /// A port of the host, after its address: `0.0.0.0:5672`.
    Port(&'a str),
    /// The ports of an image with host networking.
    Image(&'a str),
    /// A port on which a node with host networking listens. No footprint has it: see [`crate::diff::impact::order::handover`].
    Listen(i64),
    /// An address on a network.
    Address(&'a str),
}

/// The keys of a service or network.
type Part<'a> = BTreeMap<&'a str, Value<'a>>;

/// For each side, the stack of each host.
pub(crate) fn stacks<const N: usize>(sides: [&Side; N]) -> [Stacks<'_>; N] {
    // Most hosts have the same file on all sides.
    let distinct: BTreeSet<&str> = sides.into_iter().flat_map(texts).map(|(_, text)| text).collect();
    let files = BTreeMap::from_iter(threads::map(Vec::from_iter(distinct), |text| (text, ComposeFile::read(text))));
    sides.map(|side| of_side(side, &files))
}

/// Each host with the text of its compose file.
fn texts(side: &Side) -> impl Iterator<Item = (&str, &str)> {
    side.tree.iter().filter(|artifact| artifact.template == COMPOSE).filter_map(|artifact| {
        let (host, _) = artifact.path().as_str().split_once('/')?;
        Some((host, std::str::from_utf8(artifact.body.lasting()).unwrap_or_default()))
    })
}

/// The stack of each host. `files` has each text, parsed.
fn of_side<'a>(side: &'a Side, files: &BTreeMap<&'a str, ComposeFile<'a>>) -> Stacks<'a> {
    let system = &side.checked.system;
    // The plan of a service does not have its native keys.
    let merged = system.natives.iter().filter(|(_, all)| all.iter().any(|native| native.section == "compose"));
    let merged: BTreeSet<&String> = merged.map(|(unit, _)| &system.units[*unit].name.value).collect();
    let planned = side
        .services
        .iter()
        .filter(|service| !merged.contains(&service.name))
        .map(|service| (service.name.as_str(), service));
    let segments = side.checked.system.segments.values();
    let subnets = segments.map(|segment| (segment.name.value.as_str(), segment.subnet.known().copied()));
    let known = if side.own_compose {
        Known::default()
    } else {
        Known { services: planned.collect(), subnets: subnets.collect() }
    };
    let mut stacks = Stacks::new();
    for (host, text) in texts(side) {
        let file = &files[text];
        let mut stack = Stack::of(&file.root, &known);
        if !file.is_whole {
            stack.doubt(side, host, text);
        }
        stacks.insert(host, stack);
    }
    stacks.extend(packaged(system));
    stacks
}

/// What systemd runs on hosts with packages. No file has it as a whole: its files tell what changes.
fn packaged(system: &System) -> Stacks<'_> {
    let mut stacks = Stacks::new();
    for unit in system.units.values() {
        let host = &system.hosts[unit.host];
        if host.packages.is_some() {
            let service = Footprint { on_host_network: true, is_checked: true, ..Footprint::default() };
            stacks.entry(&host.name.value).or_default().services.insert(&unit.name.value, service);
        }
    }
    stacks
}

/// What is known apart from the text of compose files.
#[derive(Default)]
struct Known<'a> {
    services: BTreeMap<&'a str, &'a Service>,
    /// By network.
    subnets: BTreeMap<&'a str, Option<Ipv4Net>>,
}

impl<'a> Stack<'a> {
    fn of(root: &Value<'a>, known: &Known<'a>) -> Self {
        let mut stack = Self::default();
        for (name, keys) in root.get("services").entries() {
            let planned = known.services.get(name).copied();
            let service = planned.map_or_else(|| Footprint::read(keys), |service| Footprint::planned(keys, service));
            stack.services.insert(*name, service);
        }
        for (name, keys) in root.get("networks").entries() {
            let subnet = known.subnets.get(name).copied().unwrap_or_else(|| subnet(keys));
            stack.networks.insert(*name, Network { part: part(keys), subnet });
        }
        stack
    }

    /// For a text that was read only in part: no planned service counts as removed, and any change concerns all.
    fn doubt(&mut self, side: &'a Side, host: &str, text: &str) {
        let system = &side.checked.system;
        let units = system.units.values().filter(|unit| system.hosts[unit.host].name.value == host);
        let nodes: BTreeSet<&String> = units.map(|unit| &unit.name.value).collect();
        for service in &side.services {
            if nodes.contains(service.registers.as_ref().unwrap_or(&service.name)) {
                self.services.entry(&service.name).or_insert_with(|| Footprint::planned(&Value::Null, service));
            }
        }
        let print = Value::Text(digest::hex(&digest::of([text])).into());
        for service in self.services.values_mut() {
            service.part.insert(UNREAD, print.clone());
        }
    }

    /// The services that are attached to one of these networks.
    pub(crate) fn on<'b>(&'b self, networks: &'b BTreeSet<&'a str>) -> impl Iterator<Item = &'a str> + 'b {
        self.services.iter().filter(|(_, of)| !of.networks.is_disjoint(networks)).map(|(name, _)| *name)
    }
}

impl<'a> Footprint<'a> {
    fn planned(keys: &Value<'a>, service: &'a Service) -> Self {
        let networks = &service.networks;
        let ports = service.ports.iter().filter_map(|port| Some(Hold::Port(port.rsplit_once(':')?.0)));
        let image = service.network_mode.map(|_| Hold::Image(service.declared_image()));
        let addresses = networks.iter().filter_map(|network| Some(Hold::Address(network.address.as_ref()?)));
        Self {
            part: part(keys),
            on_host_network: service.network_mode.is_some(),
            networks: networks.iter().map(|network| network.name.as_str()).collect(),
            holds: ports.chain(image).chain(addresses).collect(),
            is_checked: service.healthcheck.is_some(),
            recipe: service.build.as_deref(),
        }
    }

    fn read(keys: &Value<'a>) -> Self {
        let [attached, check, build] = ["networks", "healthcheck", "build"].map(|key| keys.get(key));
        let addresses = attached.entries().iter().map(|(_, network)| network.get("ipv4_address"));
        let addresses = addresses.filter(|ip| ip.is_set()).map(|ip| Hold::Address(ip.word()));
        let ports = keys.get("ports").items().iter().filter_map(|port| match port.get("published") {
            // `127.0.0.1:8102:8100`: the last one is the container's.
            Value::Null => port.word().rsplit_once(':').map(|(outside, _)| Hold::Port(outside)),
            published => Some(Hold::Port(published.word())),
        });
        let on_host_network = keys.get("network_mode").is_set();
        let image = (on_host_network && keys.get("image").is_set()).then(|| Hold::Image(keys.get("image").word()));
        let listed = attached.items().iter().map(Value::word);
        let (test, context) = (check.get("test"), build.get("context"));
        Self {
            part: part(keys),
            on_host_network,
            networks: attached.entries().iter().map(|(name, _)| *name).chain(listed).collect(),
            holds: ports.chain(image).chain(addresses).collect(),
            is_checked: check.is_set()
                && !check.get("disable").word().eq_ignore_ascii_case("true")
                && test.items().first().unwrap_or(test).word() != "NONE",
            recipe: [context, build].into_iter().find(|folder| folder.is_set()).map(Value::word),
        }
    }

    /// Whether a port is published at this address of the host, and at no other.
    pub(crate) fn is_published_at(&self, address: IpAddr) -> bool {
        let at = |port: &str| port.rsplit_once(':').is_some_and(|(ip, _)| ip.parse() == Ok(address));
        self.holds.iter().any(|hold| matches!(hold, Hold::Port(port) if at(port)))
    }

    /// The keys whose values differ.
    pub(crate) fn differing(&self, other: &Self) -> Vec<&'a str> {
        let keys: BTreeSet<&'a str> = self.part.keys().chain(other.part.keys()).copied().collect();
        // `pull_policy` concerns only a missing image.
        keys.into_iter().filter(|key| *key != "pull_policy" && self.part.get(key) != other.part.get(key)).collect()
    }

    /// Whether both have the same `extra_hosts`, apart from the nodes in a mapping.
    pub(crate) fn has_same_other_hosts(&self, other: &Self, is_node: impl Fn(&str) -> bool) -> bool {
        let none = Value::Null;
        let [own, others] = [self, other].map(|service| {
            let hosts = service.part.get("extra_hosts").unwrap_or(&none);
            (Vec::from_iter(hosts.entries().iter().filter(|entry| !is_node(entry.0))), hosts.items())
        });
        own == others
    }
}

impl Network<'_> {
    /// Whether Docker has to recreate it for this change.
    pub(crate) fn differs(&self, other: Option<&Self>) -> bool {
        other.is_none_or(|other| self.part != other.part)
    }

    /// Whether Docker cannot have both on one host.
    pub(crate) fn overlaps(&self, other: &Self) -> bool {
        self.subnet.zip(other.subnet).is_some_and(|(a, b)| a.contains(&b) || b.contains(&a))
    }
}

/// The keys to compare, without the option `z` of mounts: a container that runs can read its files already.
fn part<'a>(keys: &Value<'a>) -> Part<'a> {
    let mut part: Part<'a> = keys.entries().iter().cloned().collect();
    if let Some(Value::List(mounts)) = part.get_mut("volumes") {
        for mount in mounts {
            if let Some(plain) = mount.word().strip_suffix(",z") {
                *mount = Value::Text(plain.into());
            }
        }
    }
    part
}

fn subnet(network: &Value<'_>) -> Option<Ipv4Net> {
    network.get("ipam").get("config").items().iter().find_map(|range| range.get("subnet").word().parse().ok())
}

#[cfg(test)]
pub(crate) mod tests {
    use camino::Utf8Path;

    use super::*;
    use crate::diff::{UnrenderedSide, sides};
    use crate::emit::Tree;
    use crate::source::SourceMap;
    use crate::world::Memory;

    const TEXT: &str = "# x\nservices:\n  \"a\":\n    image: \"i:1\"\n    networks:\n      \"n\":\n        ipv4_address: \"1.2.3.4\"\n    ports:\n      - \"0.0.0.0:1:2\"\n  b:\n    image: j\n\nnetworks:\n  \"n\":\n    name: \"t-n\"\n    ipam:\n      config:\n        - subnet: \"1.2.3.0/24\"\n\nvolumes:\n  \"v\":\n    name: w\n";

    /// The stack of a file of which nothing is known.
    pub(crate) fn read(text: &str) -> Stack<'_> {
        Stack::of(&ComposeFile::read(text).root, &Known::default())
    }

    #[test]
    fn services_and_networks_are_told_apart_with_their_keys() {
        let stack = read(TEXT);
        assert_eq!(stack.services.keys().collect::<Vec<_>>(), [&"a", &"b"]);
        assert_eq!(stack.networks.len(), 1);
        assert_eq!(stack.on(&["n"].into()).collect::<Vec<_>>(), ["a"]);
        assert_eq!(stack.networks["n"].subnet, Some("1.2.3.0/24".parse().unwrap()));
        assert_eq!(stack.services["a"].holds, [Hold::Port("0.0.0.0:1"), Hold::Address("1.2.3.4")].into());
        let other = TEXT.replace("0:1:2", "0:3:4");
        assert_eq!(stack.services["a"].differing(&read(&other).services["a"]), ["ports"]);
    }

    #[test]
    fn the_layout_of_a_file_is_no_difference() {
        let wide: Vec<String> = TEXT.lines().map(|line| line.replace("  ", "    ")).collect();
        let flow = "x: &x {image: j}\nnetworks: {n: {name: t-n, ipam: {config: [{subnet: 1.2.3.0/24}]}}}\nservices:\n \
                    b: {<<: *x}\n a: {ports: ['0.0.0.0:1:2'], image: 'i:1', networks: {n: {ipv4_address: 1.2.3.4}}} # a\n";
        for text in [wide.join("\n").as_str(), flow] {
            assert_eq!(read(text), read(TEXT), "{text}");
        }
    }

    #[test]
    fn the_order_of_a_list_is_a_difference_and_that_of_a_mapping_is_not() {
        let cases: [(&str, &[&str]); 4] = [
            ("{environment: {ONE: 1, TWO: 2}}", &[]),
            ("{ulimits: {nofile: {ONE: 1, TWO: 2}}, volumes: [{ONE: a, TWO: b}]}", &[]),
            ("{extra_hosts: {ONE: 1, TWO: 2}}", &[]),
            ("{command: [ONE, TWO]}", &["command"]),
        ];
        for (text, differing) in cases {
            let old = format!("services:\n  a: {text}\n");
            let new = old.replace("ONE: 1, TWO: 2", "TWO: 2, ONE: 1").replace("ONE: a, TWO: b", "TWO: b, ONE: a");
            let new = new.replace("ONE, TWO", "TWO, ONE");
            let (old, new) = (read(&old), read(&new));
            assert_eq!(old.services["a"].differing(&new.services["a"]), differing, "{text}");
            assert!(old.services["a"].has_same_other_hosts(&new.services["a"], |_| false), "{text}");
        }
    }

    #[test]
    fn every_other_value_is_a_difference() {
        for (text, old, new) in [
            ("x: &x {user: VALUE}\nservices:\n  a:\n    <<: *x\n", "a", "b"),
            ("services:\n  a:\n    user: |\n      a\n      VALUE\n      c\n", "# a", "# b"),
            ("services:\n  a:\n    user: VALUE\n", "", "''"),
            ("services:\n  a:\n    user: VALUE\n", "010", "'010'"),
        ] {
            let [old, new] = [old, new].map(|value| text.replace("VALUE", value));
            assert_eq!(read(&old).services["a"].differing(&read(&new).services["a"]), ["user"], "{new}");
        }
    }

    fn side(text: &str) -> Side {
        let world = Memory::new().file("topo.kdl", text);
        let half = || UnrenderedSide::topology(&world, Utf8Path::new("topo.kdl"), &mut SourceMap::new()).ok();
        sides(half().unwrap(), half().unwrap()).ok().unwrap().0
    }

    #[test]
    fn any_change_of_a_file_that_cannot_be_read_concerns_all_its_services() {
        let with = |text: &str| {
            let mut side = side(
                "topology \"a\"\nhost \"vm\" address=\"192.0.2.1\"\nservice \"db\" image=\"db:1.0\" { node \"db1\"; }",
            );
            let mut file = side.tree.get("vm/docker-compose.yml".into()).unwrap().clone();
            file.body = text.to_owned().into();
            side.tree = Tree::new(vec![file]).unwrap_or_default();
            side
        };
        let (old, new) = (with("services: *one\n"), with("services: *other\n"));
        let [before, after] = stacks([&old, &new]);
        assert_eq!(before["vm"].services["db1"].differing(&after["vm"].services["db1"]), [UNREAD]);
    }

    /// A copy of hacc's own template counts as one of the user, and gives the same files.
    #[test]
    fn the_plan_and_the_file_say_the_same() {
        for text in [
            include_str!("../../../../examples/srm/topo.kdl"),
            include_str!("../../../../examples/three-hosts/topo.kdl"),
        ] {
            let mut side = side(text);
            side.own_compose = true;
            let read = format!("{:#?}", stacks([&side]));
            side.own_compose = false;
            assert_eq!(format!("{:#?}", stacks([&side])), read);
        }
    }
}
