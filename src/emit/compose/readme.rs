mod databases;
mod ports;

use std::collections::BTreeSet;

use serde::Serialize;

use crate::system::{Host, Id, Program, Unit};

use crate::releases::rabbitmq_has;

use super::super::Emitter;
use super::super::application::Deployed;
use super::super::draft::Draft;
use super::super::rabbitmq::OwnFile;
use super::Service;
use super::outside::Outside;
use databases::Database;
use ports::{Entry, Open};

/// The variables of a host's README.txt.
#[derive(Serialize)]
struct Readme {
    topology: String,
    host: String,
    gate_port: i64,
    /// One service for each image, with blanks between them; empty if no two services build the same.
    builders: String,
    /// The host and port of the topology's registry.
    registry: Option<String>,
    own_templates: bool,
    brokers: Vec<Broker>,
    /// Files of the user that have to be in the folders of brokers.
    own_files: Vec<OwnFiles>,
    balancers: Vec<Container>,
    proxies: Vec<Proxy>,
    applications: Vec<Application>,
    vips: Vec<VipEntry>,
    by_hand: Vec<ByHand>,
    servers: Vec<Server>,
    /// Ports with host networking that other machines need.
    open: Vec<Open>,
    /// The ports of balancers with host networking and without a VIP, on all their hosts.
    entries: Vec<Entry>,
    /// Ports that Docker publishes for other machines.
    published: Vec<Open>,
    /// Servers that run elsewhere.
    outside: Vec<Outside>,
    /// Subnets of the host's bridges, with blanks between them; empty if no port uses host networking.
    bridges: String,
}

/// An application or a service.
#[derive(Serialize)]
struct Application {
    #[serde(flatten)]
    deployed: Deployed,
    database: Option<Database>,
}

/// A node on another host.
#[derive(Clone, Serialize)]
struct Elsewhere {
    host: String,
    container: String,
    service: String,
    /// Whether it runs there as a package.
    packages: bool,
}

#[derive(Serialize)]
#[allow(clippy::struct_excessive_bools)] // each is an optional line
struct Broker {
    container: String,
    service: String,
    volume: String,
    node: String,
    /// A container of the same cluster from which it can be administered.
    peer: Option<String>,
    /// One on another host, if there is none here.
    peer_elsewhere: Option<Elsewhere>,
    /// The other hosts of its cluster, with blanks between them; empty if there are none.
    other_hosts: String,
    /// Those of them with Docker.
    docker_hosts: String,
    /// Whether its release can add replicas of quorum queues to it.
    grow: bool,
    /// Whether the release mirrors queues, and whether it has streams.
    mirrors: bool,
    streams: bool,
    /// Whether it has a maintenance mode that keeps all messages.
    drains: bool,
    /// Whether it can import definitions while it runs.
    imports: bool,
    /// Whether it waits for the brokers that ran last, after all were stopped.
    waits: bool,
}

/// Files that have to be copied into the folders of some brokers.
#[derive(Serialize)]
struct OwnFiles {
    files: String,
    folders: String,
    containers: Vec<String>,
}

/// A Consul server.
#[derive(Serialize)]
struct Server {
    container: String,
    service: String,
    volume: String,
    /// Whether gossip has a key.
    gossip: bool,
    /// Whether it has ACLs.
    acl: bool,
    /// Whether it is the only one of its cluster.
    alone: bool,
}

#[derive(Serialize)]
struct Container {
    container: String,
    service: String,
}

/// An nginx.
#[derive(Serialize)]
struct Proxy {
    container: String,
    service: String,
    /// Whether it has a dump of the servers that upsync knows.
    upsync: bool,
    /// Whether keepalived runs beside it.
    vip: bool,
}

#[derive(Serialize)]
struct VipEntry {
    name: String,
    address: String,
    /// Whether clients on other machines can reach it.
    on_lan: bool,
    /// Whether a script of the user moves it.
    floating: bool,
    /// The members on this host.
    holders: Vec<Container>,
}

/// The last resort without VRRP, for all VIPs of some balancers.
#[derive(Serialize)]
struct ByHand {
    /// Balancers with VRRP on this host.
    holders: Vec<Container>,
    /// Balancers with VRRP on other hosts.
    elsewhere: Vec<Elsewhere>,
    /// The container for that time, and its service.
    container: String,
    service: String,
    /// The scripts in it, each of which takes the addresses of a VIP.
    scripts: Vec<String>,
}

impl Emitter<'_> {
    pub(in crate::emit) fn readme(&mut self, host: Id<Host>, services: &[Service]) -> Draft {
        let (name, mut problems) = (&self.tables.system.hosts[host].name, Vec::new());
        let mut readme = Readme {
            topology: self.system.name.value.clone(),
            host: name.value.clone(),
            gate_port: crate::system::MEMBER_PORT,
            builders: super::builders(services).join(" "),
            registry: self.system.registry.as_ref().map(|registry| registry.host().to_owned()),
            own_templates: self.system.templates.is_some(),
            brokers: Vec::new(),
            own_files: Vec::new(),
            balancers: Vec::new(),
            proxies: Vec::new(),
            applications: Vec::new(),
            vips: Vec::new(),
            by_hand: Vec::new(),
            servers: Vec::new(),
            open: self.open(host, false),
            entries: self.entries_without_vip(host),
            published: self.open(host, true),
            outside: self.outside(host),
            bridges: self.bridges(host),
        };
        for (id, here) in &self.units_on[host.index()] {
            let component = &self.system.components[*id];
            let away = || self.listed(&component.units).iter().filter(|unit| self.system.units[**unit].host != host);
            match component.program {
                Program::Rabbitmq => {
                    let version = component.release.version.known().copied();
                    let hosts: BTreeSet<Id<Host>> = away().map(|unit| self.system.units[*unit].host).collect();
                    let hosts = || hosts.iter().map(|host| &self.system.hosts[*host]);
                    let in_words = |hosts: Vec<&str>| hosts.join(" ");
                    let docker = hosts().filter(|host| host.packages.is_none());
                    let docker_hosts = in_words(docker.map(|host| host.name.value.as_str()).collect());
                    let other_hosts = in_words(hosts().map(|host| host.name.value.as_str()).collect());
                    let own = self.confs.get(id).map_or_default(OwnFile::all);
                    if !own.is_empty() {
                        let folder = |unit: &Id<Unit>| format!("{}/", self.system.units[*unit].name.value);
                        readme.own_files.push(OwnFiles {
                            files: own.iter().map(|file| file.source.as_str()).collect::<Vec<_>>().join(" "),
                            folders: here.iter().map(folder).collect::<Vec<_>>().join(" "),
                            containers: here.iter().map(|unit| self.container(*unit)).collect(),
                        });
                    }
                    let has = |feature| version.is_some_and(|version| rabbitmq_has(feature, version));
                    readme.brokers.extend(here.iter().map(|unit| {
                        let service = self.system.units[*unit].name.value.clone();
                        Broker {
                            container: self.container(*unit),
                            volume: format!("{}-{service}-data", self.system.name.value),
                            node: format!("rabbit@{service}"),
                            peer: here.iter().find(|peer| *peer != unit).map(|peer| self.container(*peer)),
                            peer_elsewhere: away().next().filter(|_| here.len() < 2).map(|peer| self.elsewhere(*peer)),
                            other_hosts: other_hosts.clone(),
                            docker_hosts: docker_hosts.clone(),
                            grow: has("quorum-queues"),
                            mirrors: has("mirrored-queues"),
                            streams: has("streams"),
                            drains: has("drain-is-safe"),
                            imports: has("load-definitions"),
                            waits: component.units.len() > 1 && !has("khepri-by-default"),
                            service,
                        }
                    }));
                }
                Program::Haproxy => readme.balancers.extend(here.iter().map(|unit| self.named(*unit))),
                Program::Nginx => readme.proxies.extend(here.iter().map(|unit| self.proxy(*unit))),
                Program::Consul => readme.servers.extend(here.iter().map(|unit| {
                    let service = self.system.units[*unit].name.value.clone();
                    let claim = self.consul_of.get(unit).map(|claim| &self.system.consuls[*claim]);
                    Server {
                        container: self.container(*unit),
                        volume: format!("{}-{}", self.system.name.value, self.system.volume_key(&service, "data")),
                        gossip: claim.is_some_and(|claim| claim.gossip.secret().is_some()),
                        alone: component.units.len() == 1,
                        acl: claim.is_some_and(|claim| claim.acl.secret().is_some()),
                        service,
                    }
                })),
                _ => readme.applications.push(Application {
                    deployed: self.deployed(*id, here),
                    database: self.runbook(*id, here, &mut problems),
                }),
            }
        }
        self.problems.extend(problems);
        (readme.vips, readme.by_hand) = self.vips(host);
        let from = Self::of_host(name);
        let packages = self.packaged.contains(name.value.as_str());
        let template = if packages { "packages/README.txt" } else { "host/README.txt" };
        Draft::new(format!("{}/README.txt", name.value), template, &readme, &from)
    }

    fn vips(&self, host: Id<Host>) -> (Vec<VipEntry>, Vec<ByHand>) {
        let (mut vips, mut ways) = (Vec::new(), Vec::new());
        for (component, here) in &self.units_on[host.index()] {
            let (Some(declared), Some(first)) = (self.vips_of.get(component), here.first()) else { continue };
            let away = self.listed(&self.system.components[*component].units).iter();
            let away = away.filter(|unit| self.system.units[**unit].host != host);
            let holders = || here.iter().map(|unit| self.named(*unit)).collect();
            let addressed = declared.iter().filter_map(|vip| Some((vip, vip.addresses.first()?)));
            let before = if self.system.is_packaged(*first) { "hacc-" } else { "/etc/hacc/" };
            let script = |name: &str| match declared.len() {
                1 => format!("{before}vip-fallback"),
                _ => format!("{before}vip-fallback-{name}"),
            };
            let scripts: Vec<String> = addressed.clone().map(|(vip, _)| script(&vip.name.value)).collect();
            vips.extend(addressed.map(|(vip, address)| VipEntry {
                name: vip.name.value.clone(),
                address: address.value.to_string(),
                on_lan: self.system.units[*first].on_host_network,
                floating: vip.floating.is_some(),
                holders: holders(),
            }));
            if !scripts.is_empty() {
                ways.push(ByHand {
                    holders: holders(),
                    elsewhere: away.map(|unit| self.elsewhere(*unit)).collect(),
                    container: format!("{}-by-hand", self.container(*first)),
                    service: self.system.units[*first].name.value.clone(),
                    scripts,
                });
            }
        }
        (vips, ways)
    }

    fn bridges(&self, host: Id<Host>) -> String {
        let mut units = self.units_on[host.index()].values().flatten();
        if !units.any(|unit| self.system.units[*unit].on_host_network) {
            return String::new();
        }
        let here = self.host_segments[host.index()].iter().map(|id| &self.system.segments[*id]);
        let subnets = here.filter_map(|segment| segment.subnet.known().map(ToString::to_string));
        subnets.collect::<Vec<_>>().join(" ")
    }

    fn elsewhere(&self, unit: Id<Unit>) -> Elsewhere {
        let declared = &self.system.units[unit];
        Elsewhere {
            host: self.system.hosts[declared.host].name.value.clone(),
            container: self.container(unit),
            service: declared.name.value.clone(),
            packages: self.system.is_packaged(unit),
        }
    }

    fn proxy(&self, unit: Id<Unit>) -> Proxy {
        let Container { container, service } = self.named(unit);
        Proxy { container, service, upsync: self.uses_upsync(unit), vip: self.has_vip(unit) }
    }

    fn named(&self, unit: Id<Unit>) -> Container {
        Container { container: self.container(unit), service: self.system.units[unit].name.value.clone() }
    }

    fn container(&self, unit: Id<Unit>) -> String {
        format!("{}-{}", self.system.name.value, self.system.units[unit].name.value)
    }
}
