//! The steps of every pair, in both directions, done by a Docker made of sets: nothing is asked of a container that is not there, no
//! address, port or subnet is taken twice, and at the end all runs as the new topology says.

use std::collections::{BTreeMap, BTreeSet};

use hacc::diff::Side;
use hacc::diff::impact::{Class, Step};

use super::pairs::{CHANGES, Change, Place, compared, pairs};
use crate::common::sweep::scaled;

/// A container or a network, by its host and name.
type Name = (String, String);

#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Service {
    networks: BTreeSet<String>,
    /// Addresses, and ports of the host.
    holds: BTreeSet<String>,
}

/// What compose files say.
#[derive(Clone, Debug, Default)]
struct Files {
    name: String,
    services: BTreeMap<Name, Service>,
    /// All that is said of each network.
    networks: BTreeMap<Name, String>,
}

impl Files {
    fn of(side: &Side) -> Self {
        let mut files = Self { name: side.checked.system.name.value.clone(), ..Self::default() };
        for artifact in side.tree.iter().filter(|artifact| artifact.path().as_str().ends_with("/docker-compose.yml")) {
            files.read(artifact.path().as_str().split('/').next().unwrap(), &artifact.text());
        }
        files
    }

    fn read(&mut self, host: &str, text: &str) {
        let (mut section, mut item, mut key) = ("", (String::new(), String::new()), "");
        for line in text.lines().filter(|line| !line.trim().is_empty()) {
            let indent = line.len() - line.trim_start().len();
            let line = line.trim();
            match indent {
                0 => section = line,
                2 => item = (host.to_owned(), format!("{}-{}", self.name, line.trim_matches([':', '"']))),
                4 => key = line,
                _ => {}
            }
            match section {
                "services:" if indent >= 2 => {
                    let service = self.services.entry(item.clone()).or_default();
                    match (key, indent) {
                        ("networks:", 6) => {
                            let network = line.split(':').next().unwrap().trim_matches('"');
                            service.networks.insert(format!("{}-{network}", self.name));
                        }
                        ("networks:", 8) => _ = service.holds.insert(line.to_owned()),
                        ("ports:", 6) => _ = service.holds.insert(line.rsplit_once(':').unwrap().0.to_owned()),
                        _ => {}
                    }
                }
                "networks:" if indent >= 2 => self.networks.entry(item.clone()).or_default().push_str(line),
                _ => {}
            }
        }
    }
}

/// A container that is there.
#[derive(Debug)]
struct Container {
    service: Service,
    runs: bool,
    /// Made anew, or told to read its files again.
    fresh: Option<Class>,
}

struct Docker {
    files: Files,
    containers: BTreeMap<Name, Container>,
    networks: BTreeMap<Name, String>,
}

fn subnet(network: &str) -> Option<ipnet::Ipv4Net> {
    network.split("subnet: \"").nth(1)?.split('"').next()?.parse().ok()
}

impl Docker {
    fn run(&mut self, step: &Step, command: &str) -> Result<(), String> {
        let words: Vec<&str> = command.split(' ').collect();
        let at = |name: &str| (step.host.to_owned(), name.to_owned());
        match words.as_slice() {
            // What is to lie there is the user's affair.
            ["ls", _, ..] => Ok(()),
            // A node is checked for old data before it exists.
            ["if", "docker", "volume", "ls", ..] => {
                let name = at(&format!("{}-{}", self.files.name, step.services[0]));
                if self.containers.contains_key(&name) { Err(format!("{name:?} exists")) } else { Ok(()) }
            }
            ["docker", "stop", names @ ..] => {
                // One that has stopped already is no error.
                names.iter().try_for_each(|name| {
                    let container = self.containers.get_mut(&at(name)).ok_or(format!("there is no {name}"))?;
                    container.runs = false;
                    Ok(())
                })
            }
            ["docker", "rm", names @ ..] => names.iter().try_for_each(|name| match self.containers.remove(&at(name)) {
                Some(container) if !container.runs => Ok(()),
                other => Err(format!("{name} is {other:?}")),
            }),
            ["docker", "network", "rm", names @ ..] => names.iter().try_for_each(|name| {
                let on = |(of, container): (&Name, &Container)| {
                    of.0 == step.host && container.service.networks.contains(*name)
                };
                if self.containers.iter().any(on) {
                    return Err(format!("somebody stands on {name}"));
                }
                self.networks.remove(&at(name)).map(drop).ok_or(format!("there is no network {name}"))
            }),
            ["docker", "update", "--restart=no", name] => self.running(&at(name)).map(drop),
            ["docker", "exec", name, ..] | ["t=$(date", _, "&&", "docker", "exec", name, ..] => {
                let container = self.running(&at(name))?;
                if command.contains("-HUP")
                    || command.contains("reload")
                    || command.ends_with("/update-members")
                    || command.ends_with("definitions.json /etc/rabbitmq/")
                {
                    container.fresh = container.fresh.max(Some(Class::Reload));
                }
                Ok(())
            }
            ["docker", "compose", "build", names @ ..] => names.iter().try_for_each(|name| {
                let name = at(&format!("{}-{name}", self.files.name));
                self.files.services.get(&name).map(drop).ok_or(format!("no file has {name:?}"))
            }),
            ["docker", "compose", "stop", names @ ..] => names.iter().try_for_each(|name| {
                let name = format!("{}-{name}", self.files.name);
                self.running(&at(&name)).map(|container| container.runs = false)
            }),
            ["docker", "compose", "up", "-d", "--no-deps", names @ ..] => {
                let anew = names.contains(&"--force-recreate");
                let names = names.iter().filter(|name| !name.starts_with("--"));
                names.into_iter().try_for_each(|name| self.up(&at(&format!("{}-{name}", self.files.name)), anew))
            }
            _ => Err("nobody knows this command".to_owned()),
        }
    }

    fn running(&mut self, name: &Name) -> Result<&mut Container, String> {
        self.containers.get_mut(name).filter(|container| container.runs).ok_or(format!("{name:?} does not run"))
    }

    fn up(&mut self, name: &Name, anew: bool) -> Result<(), String> {
        let service = self.files.services.get(name).ok_or(format!("no file has {name:?}"))?.clone();
        for network in &service.networks {
            let at = (name.0.clone(), network.clone());
            let said = &self.files.networks[&at];
            match self.networks.get(&at) {
                Some(there) if there != said => return Err(format!("{network} is another one")),
                Some(_) => {}
                None => {
                    let net = subnet(said);
                    let taken = self.networks.iter().find(|(of, other)| {
                        let other = subnet(other);
                        of.0 == name.0 && net.zip(other).is_some_and(|(a, b)| a.contains(&b) || b.contains(&a))
                    });
                    if let Some((other, _)) = taken {
                        return Err(format!("{network} wants the subnet of {other:?}"));
                    }
                    self.networks.insert(at, said.clone());
                }
            }
        }
        let held = self.containers.iter().find(|(of, container)| {
            of.0 == name.0 && *of != name && container.runs && !container.service.holds.is_disjoint(&service.holds)
        });
        if let Some((other, _)) = held {
            return Err(format!("{name:?} wants what {other:?} holds"));
        }
        let before = self.containers.get(name);
        // Without being told so, Compose leaves a container that is as its file says.
        let fresh = if before.is_none_or(|before| anew || before.service != service) {
            Some(Class::Recreate)
        } else {
            before.and_then(|before| before.fresh)
        };
        self.containers.insert(name.clone(), Container { service, runs: true, fresh });
        Ok(())
    }
}

/// Brokers that are gone while others of their cluster stay where they are, with their data.
fn left<'a>(old: &'a Side, new: &'a Side) -> Vec<&'a str> {
    let (was, is) = (&old.checked.system, &new.checked.system);
    if was.name.value != is.name.value {
        return Vec::new();
    }
    let now: BTreeSet<(&str, &str)> =
        is.units.values().map(|unit| (unit.name.value.as_str(), is.hosts[unit.host].name.value.as_str())).collect();
    let stays =
        |unit: &hacc::system::Unit| now.contains(&(unit.name.value.as_str(), was.hosts[unit.host].name.value.as_str()));
    let clusters = was.components.values().filter(|component| component.program == hacc::system::Program::Rabbitmq);
    let clusters = clusters.map(|component| component.units.iter().map(|unit| &was.units[*unit]).collect::<Vec<_>>());
    let clusters = clusters.filter(|units| units.iter().any(|unit| stays(unit)));
    clusters.flatten().filter(|unit| !stays(unit)).map(|unit| unit.name.value.as_str()).collect()
}

#[test]
fn every_step_can_be_done() {
    let mut wrong = Vec::new();
    let mut done = 0;
    for Change { title, is_back, compared } in CHANGES.iter() {
        let result = compared.as_ref().map(|compared| {
            let (before, files) = (Files::of(compared.old), Files::of(compared.new));
            let runs = |(name, service): (&Name, &Service)| {
                (name.clone(), Container { service: service.clone(), runs: true, fresh: None })
            };
            let containers = before.services.iter().map(runs).collect();
            let mut docker = Docker { files, containers, networks: before.networks };
            let impact = &compared.difference.impact;
            for step in &impact.steps {
                for command in &step.commands() {
                    docker.run(step, command).map_err(|error| format!("{command}: {error}"))?;
                    done += 1;
                }
                for wait in &step.waits {
                    let name = &format!("{}-{}", docker.files.name, wait.service);
                    if !docker.containers.iter().any(|((_, of), container)| of == name && container.runs) {
                        return Err(format!("{name} cannot be healthy"));
                    }
                }
            }
            if impact.refused {
                return if impact.steps.is_empty() { Ok(()) } else { Err("steps that do not lead there".to_owned()) };
            }
            let forgotten = |name: &str| {
                let command = format!("rabbitmqctl forget_cluster_node rabbit@{name}");
                impact.steps.iter().flat_map(Step::commands).any(|of| of.ends_with(&command))
            };
            if let Some(name) = left(compared.old, compared.new).into_iter().find(|name| !forgotten(name)) {
                return Err(format!("{name} is never forgotten"));
            }
            let there: BTreeSet<&Name> = docker.containers.keys().collect();
            if there != docker.files.services.keys().collect() || docker.containers.values().any(|of| !of.runs) {
                return Err(format!("at the end there are {there:?}"));
            }
            if docker.networks.iter().any(|(name, said)| docker.files.networks.get(name) != Some(said)) {
                return Err(format!("at the end there are the networks {:?}", docker.networks.keys()));
            }
            for effect in impact.effects.iter().filter(|effect| ![Class::Nothing, Class::Stop].contains(&effect.class))
            {
                let name = (effect.host.clone(), format!("{}-{}", docker.files.name, effect.service));
                let needs = if effect.class == Class::Reload { Class::Reload } else { Class::Recreate };
                // One broker imports for its cluster.
                let imported =
                    |step: &Step| step.commands().iter().any(|command| command.contains("import_definitions"));
                let defined = effect.because.iter().all(|cause| cause.what == "definitions.json");
                if effect.class == Class::Reload && defined && !impact.steps.iter().any(imported) {
                    return Err(format!("no import for {name:?}"));
                }
                if docker.containers[&name].fresh < Some(needs) {
                    return Err(format!("{name:?} goes on as it was"));
                }
            }
            Ok(())
        });
        if let Ok(Err(error)) = result {
            wrong.push(format!("{title}, {}: {error}", if *is_back { "back" } else { "there" }));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    assert!(done > scaled(500, 2), "{done}");
}

/// What is done for a pair, there or back, and who is cut off.
fn impact(title: &str, back: bool) -> (Vec<String>, Vec<String>) {
    let (_, old, new) = pairs().into_iter().find(|(of, ..)| *of == title).unwrap();
    let (old, new) = if back { (new.as_str(), old) } else { (old, new.as_str()) };
    compared(Place::of(old), Place::of(new), |compared| {
        let tell = |step: &Step| format!("{}: {}", step.host, step.description(compared.new));
        let impact = &compared.difference.impact;
        (impact.steps.iter().map(tell).collect(), impact.outages.clone())
    })
    .unwrap()
}

/// Balancers with the old and the new VRID, password or list of addresses each hold the VIP, so that one has it alone meanwhile. What
/// keepalived takes for another instance after a reload (`vrrp_exist` in its vrrp.c) is on nobody for three adverts.
#[test]
fn balancers_change_around_the_one_that_has_the_vip() {
    let alone = ["vm: stop lb2, lb4, so that only lb3 has the VIP meanwhile", "vm: reload lb3"];
    let unheld = "no member holds VIP 172.30.8.100 for about 3 s after the reload of `lb3`";
    for (title, back, lets_go) in [
        ("VRID of all", false, true),
        ("unicast", false, true),
        ("unicast", true, true),
        ("advert", false, false),
        ("authentication", false, false),
        ("authentication", true, false),
    ] {
        let (steps, outages) = impact(title, back);
        assert_eq!(steps[..2], alone, "{title}");
        assert_eq!(steps[2..], ["vm: restart lb4", "vm: restart lb2"], "{title}");
        assert!(outages.iter().any(|outage| outage.contains("keep to the order of the steps")), "{title}: {outages:?}");
        assert_eq!(outages.iter().any(|outage| outage.starts_with(unheld)), lets_go, "{title}: {outages:?}");
    }
    // One that goes, goes before, and one that comes, comes after: either would hold the VIP as well.
    let (steps, _) = impact("VRID, and another balancer added", false);
    assert_eq!((&steps[..2], steps.last().unwrap().as_str()), (&alone.map(str::to_owned)[..], "vm: start lb5"));
    let (steps, _) = impact("VRID, and another balancer added", true);
    assert_eq!(steps[..2], ["vm: remove lb5", alone[0]]);
    // On the hosts' own networks another address needs new containers: the last of them is the one that holds the VIP.
    let (steps, outages) = impact("hosts, second address of the VIP", false);
    let order =
        ["m2: stop lb2", "m3: stop lb3", "m1: reload lb1", "m3: recreate lb3", "m2: recreate lb2", "m1: recreate lb1"];
    assert!(steps.len() == 6 && steps.iter().zip(order).all(|(step, start)| step.starts_with(start)), "{steps:?}");
    assert!(outages.iter().any(|outage| outage.contains("before 2.3.3")), "{outages:?}");
    assert!(!outages.iter().any(|outage| outage.starts_with("nobody")), "{outages:?}");
}

/// A balancer that gets no adverts takes the VIP, and a broker that starts looks for all that run: on the hosts' own networks nobody
/// is forgotten who still runs, and nobody runs who is not known yet.
#[test]
fn members_that_know_each_other_by_their_files() {
    let order = |title: &str, back: bool| impact(title, back).0;
    assert_eq!(
        order("hosts, balancer moved", false),
        ["m3: remove lb3", "m2: reload lb2", "m1: reload lb1", "m4: start lb3"]
    );
    assert_eq!(order("hosts, balancer removed", false), ["m3: remove lb3", "m2: reload lb2", "m1: reload lb1"]);
    assert_eq!(order("hosts, balancer removed", true), ["m2: reload lb2", "m1: reload lb1", "m3: start lb3"]);
    let removed = order("hosts, broker removed", false);
    assert_eq!(removed[..3], ["m3: remove mq3", "m1: let `mq` forget mq3", "m1: update the list of brokers in mq1"]);
}

/// Brokers that start wait for those who ran last, and never reach them with another cookie.
#[test]
fn a_broker_goes_before_the_others_get_another_cookie() {
    let old = include_str!("../../examples/srm/topo.kdl");
    let stays = |line: &&str| !line.contains("node \"mq4\"");
    let new = old.lines().filter(stays).collect::<Vec<_>>().join("\n");
    let new = new.replace("secret \"vrrp\"", "secret \"other\" generate=32\nsecret \"vrrp\"");
    let new = new.replace("cookie=\"cookie\"", "cookie=\"other\"");
    let steps: Vec<String> = compared(Place::of(old), Place::of(&new), |compared| {
        compared.difference.impact.steps.iter().map(|step| step.description(compared.new)).collect()
    })
    .unwrap();
    assert_eq!(steps[..2], ["remove mq4, let `mq` forget mq4", "stop mq2, mq3"], "{steps:#?}");
}

/// A Consul server that only stops still counts, and one of three has no majority.
#[test]
fn servers_of_consul_take_their_leave() {
    let old = include_str!("../../examples/srm/topo.kdl");
    let stays = |line: &&str| !line.contains("node \"c2\"") && !line.contains("node \"c3\"");
    let new = old.lines().filter(stays).collect::<Vec<_>>().join("\n");
    let commands: Vec<String> = compared(Place::of(old), Place::of(&new), |compared| {
        compared.difference.impact.steps.iter().flat_map(Step::commands).collect()
    })
    .unwrap();
    let at = |command: &str| commands.iter().position(|of| of == command).unwrap_or_else(|| panic!("{commands:#?}"));
    let one = |name: &str| {
        let (leaves, stops) = (format!("docker exec srm-{name} consul leave"), format!("docker stop srm-{name}"));
        [at(&format!("docker update --restart=no srm-{name}")), at(&leaves), at(&stops)]
    };
    assert!(one("c3").is_sorted() && one("c2").is_sorted() && at("docker stop srm-c3") < one("c2")[0], "{commands:#?}");
}

/// Of two copies of a quorum queue one alone decides nothing: a broker that goes gives its own up before it stops.
#[test]
fn brokers_go_one_at_a_time() {
    let old = include_str!("../../examples/srm/topo.kdl");
    let stays = |line: &&str| !line.contains("node \"mq2\"") && !line.contains("node \"mq4\"");
    let new = old.lines().filter(stays).collect::<Vec<_>>().join("\n");
    let commands: Vec<String> = compared(Place::of(old), Place::of(&new), |compared| {
        compared.difference.impact.steps.iter().flat_map(Step::commands).collect()
    })
    .unwrap();
    let about = commands.iter().filter(|command| command.contains("mq2") || command.contains("mq4"));
    let about = about.filter(|command| !command.contains("rabbitmq-streams"));
    let about: Vec<&str> = about.filter_map(|command| command.split(" '").next()).collect();
    let one = |name: &str| {
        [
            format!("docker exec srm-{name} rabbitmqctl eval"),
            format!("docker exec srm-{name} rabbitmq-queues shrink rabbit@{name}"),
            format!("docker stop srm-{name}"),
            format!("docker rm srm-{name}"),
            format!("docker exec srm-mq3 rabbitmqctl forget_cluster_node rabbit@{name}"),
        ]
    };
    assert_eq!(about, [one("mq4"), one("mq2")].concat());
}

/// Brokers that go while the others cannot hear them later: they take their leave first, and queues get an odd number of replicas
/// again, which RabbitMQ does itself from 3.13 on.
#[test]
fn brokers_go_before_the_others_stop_together() {
    for (title, then) in [
        ("two brokers more, and another cookie", "vm: stop mq2, mq3, mq4"),
        ("two brokers more, and another subnet", "vm: recreate the network back, with all containers there"),
    ] {
        let steps = impact(title, true).0;
        let first = [
            "vm: remove mq5, let `mq` forget mq5",
            "vm: remove mq6, let `mq` forget mq6",
            "vm: give the quorum queues of `mq` an odd number of replicas again",
            then,
        ];
        assert_eq!(steps[..4], first, "{title}");
    }
}
