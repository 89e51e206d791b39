//! Compose files: each key of each service. Values that can be secrets are in keys, but never in the words for people.

use camino::Utf8Path;
use rustc_hash::{FxHashMap, FxHashSet};

use super::brokers::{is_of_the_node, setting};
use super::{Concern, Reader, Sheet, among};
use crate::adopt::compose::{Limits, Mount, MountKind, Pair, Service, Text};
use crate::adopt::folder::{Folder, Kind, Tree};
use crate::adopt::machines::{Machines, Member, program_of_image};
use crate::source::Span;
use crate::system::Program;

/// The key of members whose ports are those of their machine.
pub(super) const HOST_NETWORK: &str = "network_mode host";

/// What hacc writes in a form of its own, so that only the topology shows that it is there.
#[derive(Clone, Copy, Debug)]
pub enum Part<'a> {
    /// `entrypoint` and `command`.
    Start,
    /// `healthcheck`.
    Health,
    /// `build`.
    Build,
    /// A variable whose value is not in the files.
    Variable(&'a str),
    /// The number of containers.
    Replicas(usize),
    /// A path in the container that has files of the user.
    Files(&'a str),
}

/// The key of a part.
#[must_use]
pub fn key(part: Part<'_>) -> String {
    format!("{part:?}")
}

/// Keys without a place in the model that change nothing for clients.
const HARMLESS: &str = "attach cache_from cache_to develop init links no_cache pull pull_policy stdin_open tags tty";

/// What the services of a project say about each other.
pub(super) struct Project<'a> {
    /// Every word in the variables and commands of other programs that can be a host name, with the service that has it; `None`: several.
    mentioned: FxHashMap<&'a str, Option<usize>>,
    /// How many services mount each volume.
    writers: FxHashMap<&'a str, usize>,
}

pub(super) fn projects<'a>(folder: &'a Folder, machines: &Machines) -> Vec<Project<'a>> {
    let empty = |_| Project { mentioned: FxHashMap::default(), writers: FxHashMap::default() };
    let mut all: Vec<Project<'a>> = folder.projects.iter().map(empty).collect();
    for member in &machines.members {
        let Some((p, s)) = member.service else { continue };
        let service = &folder.projects[p].model.services[s];
        let commands = [&service.entrypoint, &service.command].into_iter().flatten().flat_map(|of| &of.words);
        let texts = service.environment.iter().filter_map(|pair| pair.value.as_ref()).chain(commands);
        let words = texts.flat_map(|text| text.masked().split(|c: char| !c.is_alphanumeric() && !"-_.".contains(c)));
        for word in words.filter(|_| member.program.is_foreign()) {
            let known = all[p].mentioned.entry(word).or_insert(Some(s));
            *known = known.filter(|first| *first == s);
        }
        let volumes = service.volumes.iter().filter(|mount| mount.kind == Some(MountKind::Volume));
        for name in volumes.filter_map(|mount| mount.source.as_ref()) {
            *all[p].writers.entry(name.masked()).or_default() += 1;
        }
    }
    all
}

fn plain(text: &Text, word: &str, concern: Concern, sheet: &mut Sheet) {
    let key = format!("{word} {}", text.masked());
    sheet.add(text.span, concern, key).said(format!("{word}: {}", text.written()));
}

fn pair(pair: &Pair, word: &str, concern: Concern, sheet: &mut Sheet) {
    let key = format!("{word} {}={}", pair.name.masked(), pair.value.as_ref().map_or("", Text::masked));
    sheet.add(pair.name.span, concern, key).said(format!("{word}: {}", pair.name.written()));
}

impl<'a> Reader<'a> {
    pub(super) fn service(&self, member: &'a Member, sheet: &mut Sheet) {
        let Some((p, s)) = member.service else { return };
        let service = &self.of.adopted.folder.projects[p].model.services[s];
        // Without `..`: a new field of the model has to be decided here. Those with `_` are read below, or say nothing by themselves.
        let Service {
            name,
            image,
            container_name,
            hostname,
            network_mode,
            pid,
            networks,
            ports,
            tmpfs,
            user,
            extra_hosts,
            sysctls,
            configs,
            secrets,
            labels,
            volumes,
            environment,
            env_files,
            profiles,
            origin: _,
            expose: _,
            build: _,
            command: _,
            entrypoint: _,
            depends_on: _,
            healthcheck: _,
            restart: _,
            stop_grace_period: _,
            stop_signal: _,
            privileged: _,
            cap_add: _,
            cap_drop: _,
            ulimits: _,
            limits: _,
            deploy: _,
            logging: _,
        } = service;
        let is_foreign = member.program.is_foreign();
        let is_official = |image: &&Text| !is_foreign && program_of_image(image.masked()) == Some(member.program);
        if let Some(image) = image.as_ref().filter(|image| service.build.is_none() && !is_official(image)) {
            plain(image, "image", Concern::Container, sheet);
        }
        let aliases = networks.iter().flat_map(|network| &network.aliases);
        for name in [name].into_iter().chain(container_name).chain(hostname).chain(aliases) {
            if self.projects[p].mentioned.get(name.masked()).is_some_and(|by| *by != Some(s))
                && name.masked() != sheet.member
            {
                let statement = sheet.alone(name.span, Concern::Traffic).said(format!("the name {}", name.written()));
                statement.note("a variable or a command has it, but the container has another one");
            }
        }
        for (word, text) in [("network_mode", network_mode), ("pid", pid)] {
            text.iter()
                .filter(|text| text.masked() != "bridge")
                .for_each(|text| plain(text, word, Concern::Traffic, sheet));
        }
        for network in networks {
            if let Some(ip) = &network.ipv4_address {
                sheet.add(ip.span, Concern::Traffic, format!("address {:?}", ip.value));
            }
            if let Some(ip) = &network.ipv6_address {
                sheet.alone(ip.span, Concern::Traffic);
            }
        }
        // With the network of the host, Docker ignores them.
        for port in ports.iter().filter(|_| network_mode.as_ref().is_none_or(|mode| mode.masked() != "host")) {
            let address = port.address.as_ref().and_then(|ip| ip.value).filter(|ip| !ip.is_unspecified());
            let first = port.published.as_ref().map(|range| range.value.map(|range| range.first));
            let targets = port.target.value.into_iter().flat_map(|range| range.ports()).take(1_024);
            let said = format!("ports: {}", port.text.written());
            for (n, target) in (0..).zip(targets) {
                let any = format!("port {address:?} {target}/{}", port.protocol);
                sheet.give(any.clone());
                let key =
                    first.map_or(any.clone(), |first| format!("{any} {:?}", first.map(|first| u32::from(first) + n)));
                sheet.add(port.text.span, Concern::Traffic, key).said(said.as_str());
            }
            if port.target.value.is_none() {
                sheet.alone(port.text.span, Concern::Traffic).said(said);
            }
        }
        // Scripts that start a program of hacc give way to its own, and with them their variables.
        let scripts =
            self.trees(member).filter_map(|tree| if let Tree::Shell(script) = tree { Some(script) } else { None });
        let of_scripts: FxHashSet<&str> =
            scripts.filter(|_| !is_foreign).flat_map(|script| script.variables()).collect();
        let is_own = |name: &str| name.starts_with("RABBITMQ_") || !of_scripts.contains(name);
        for variable in environment.iter().filter(|variable| is_own(variable.name.masked())) {
            self::variable(member, variable, sheet);
        }
        let files = &self.of.adopted.folder.projects[p].model.files;
        for file in env_files
            .iter()
            .filter(|file| !files.iter().any(|used| used.found && Some(&used.path) == file.path.as_ref()))
        {
            let statement = sheet.alone(file.written.span, Concern::Container).note("the file is not there");
            statement.said(format!("env_file: {}", file.written.written()));
        }
        for mount in volumes {
            self.mount(member, p, mount, sheet);
        }
        for (word, files) in [("configs", configs), ("secrets", secrets)] {
            for file in files.iter().filter(|file| is_foreign || !is_read(member, file.source.span)) {
                plain(&file.source, word, Concern::Container, sheet);
            }
        }
        tmpfs.iter().for_each(|text| plain(text, "tmpfs", Concern::Container, sheet));
        profiles.iter().for_each(|text| plain(text, "profiles", Concern::Container, sheet));
        sysctls.iter().for_each(|of| pair(of, "sysctls", Concern::Setting, sheet));
        labels.iter().for_each(|of| pair(of, "labels", Concern::Setting, sheet));
        if is_foreign {
            user.iter().for_each(|text| plain(text, "user", Concern::Access, sheet));
            extra_hosts.iter().for_each(|of| pair(of, "extra_hosts", Concern::Traffic, sheet));
            self.program(p, service, sheet);
        }
        let has_vips = self.files(member).any(|file| file.kind == Kind::Keepalived);
        running(service, is_foreign || !has_vips, sheet);
    }

    /// How a program starts that hacc does not know.
    fn program(&self, p: usize, service: &Service, sheet: &mut Sheet) {
        if let Some(build) = &service.build {
            let at = build.context.as_ref().unwrap_or(&service.name).span;
            sheet.add(at, Concern::Container, key(Part::Build)).said("build");
            build.args.iter().for_each(|of| pair(of, "args", Concern::Container, sheet));
            build.target.iter().for_each(|text| plain(text, "target", Concern::Container, sheet));
        }
        for (word, command) in [("entrypoint", &service.entrypoint), ("command", &service.command)] {
            let words = command.as_ref().map_or(&[][..], |command| &command.words);
            let Some(first) = words.first() else { continue };
            let line = words.iter().map(Text::masked).collect::<Vec<_>>().join(" ");
            let concern = if super::passwords_in(&line).is_empty() { Concern::Container } else { Concern::Access };
            sheet.add(first.span, concern, key(Part::Start)).said(word);
        }
        let check = service
            .healthcheck
            .as_ref()
            .filter(|check| check.disable.as_ref().is_none_or(|off| off.value != Some(true)));
        if let Some(first) =
            check.and_then(|check| check.test.as_ref()?.words.first()).filter(|word| word.masked() != "NONE")
        {
            sheet.add(first.span, Concern::Container, key(Part::Health)).said("healthcheck");
        }
        for on in &service.depends_on {
            let name = self.services.get(&(p, on.service.written())).map(|unit| self.of.names[*unit].as_str());
            let key = format!("after {}", name.unwrap_or_default());
            let ends = on.condition.as_ref().is_some_and(|of| of.masked() == "service_completed_successfully");
            let statement =
                sheet.add(on.service.span, Concern::Container, format!("{key}{}", if ends { " ends" } else { "" }));
            statement.said(format!("depends_on: {}", on.service.written()));
        }
        service.stop_signal.iter().for_each(|text| plain(text, "stop_signal", Concern::Setting, sheet));
    }

    fn mount(&self, member: &Member, p: usize, mount: &Mount, sheet: &mut Sheet) {
        let target = mount.target.masked().trim_end_matches('/');
        let is_foreign = member.program.is_foreign();
        // hacc keeps the data and the logs of its programs, and copies their certificates.
        let of_hacc = ["/var/lib/rabbitmq", "/var/log", "/consul/data", "/dev/log"]
            .iter()
            .any(|own| Utf8Path::new(target).starts_with(own));
        if !is_foreign && (is_read(member, mount.target.span) || of_hacc || self.copied.contains(target)) {
            return;
        }
        let said = match &mount.source {
            Some(source) => format!("volumes: {}:{}", source.written(), mount.target.written()),
            None => format!("volumes: {}", mount.target.written()),
        };
        let statement = sheet.add(mount.target.span, Concern::Container, format!("mount {target}")).said(said.as_str());
        statement.or(key(Part::Files(target)));
        if mount
            .source
            .as_ref()
            .is_some_and(|source| self.projects[p].writers.get(source.masked()).is_some_and(|count| *count > 1))
        {
            sheet.alone(mount.target.span, Concern::Container).said(said).note("containers do not share a volume");
        }
    }

    /// What belongs to no service, and the keys that the model has no place for.
    pub(super) fn projects(&self, sheet: &mut Sheet) {
        for project in self.of.adopted.folder.projects.iter().map(|project| &project.model) {
            for unread in project.unread.iter().filter(|unread| !among(HARMLESS, unread.key.written())) {
                let word = unread.key.written();
                let concern = match word {
                    "read_only" | "security_opt" | "userns_mode" => Concern::Access,
                    _ => Concern::Container,
                };
                sheet.alone(unread.key.span, concern).said(word);
            }
            for network in &project.networks {
                let name = network.key.written();
                for (word, concern, flag) in [
                    ("internal", Concern::Access, &network.internal),
                    ("external", Concern::Traffic, &network.external),
                    ("enable_ipv6", Concern::Traffic, &network.enable_ipv6),
                ] {
                    if let Some(flag) = flag.as_ref().filter(|flag| flag.value != Some(false)) {
                        sheet.alone(flag.span, concern).said(format!("{word} of network {name}"));
                    }
                }
                let driver = network.driver.iter().filter(|driver| driver.masked() != "bridge");
                for text in driver.chain(network.driver_opts.iter().map(|option| &option.name)) {
                    sheet.alone(text.span, Concern::Traffic).said(format!("{} of network {name}", text.written()));
                }
            }
            for volume in &project.volumes {
                let driver = volume.driver.iter().filter(|driver| driver.masked() != "local").map(|driver| driver.span);
                let external = volume.external.iter().filter(|flag| flag.value != Some(false)).map(|flag| flag.span);
                for at in driver.chain(external).chain(volume.driver_opts.first().map(|option| option.name.span)) {
                    sheet.alone(at, Concern::Container).said(format!("the source of volume {}", volume.key.written()));
                }
            }
        }
    }
}

/// Whether a file that a member gets by the line at `place` is read statement by statement.
fn is_read(member: &Member, place: Span) -> bool {
    member.files.iter().any(|used| used.from == place)
}

fn variable(member: &Member, variable: &Pair, sheet: &mut Sheet) {
    let (name, at) = (variable.name.masked(), variable.name.span);
    let value = variable.value.as_ref().and_then(Text::known);
    match (member.program, name, value) {
        (Program::Rabbitmq, "RABBITMQ_DEFAULT_USER", Some(user)) => setting("default_user", user, at, sheet),
        (Program::Rabbitmq, "RABBITMQ_DEFAULT_VHOST", Some(vhost)) => setting("default_vhost", vhost, at, sheet),
        // These are secrets of the topology.
        (Program::Rabbitmq, "RABBITMQ_DEFAULT_PASS" | "RABBITMQ_ERLANG_COOKIE", Some(_)) => {}
        (Program::Rabbitmq, ..) if is_of_the_node(name) => {}
        (.., Some(_)) => pair(variable, "environment", Concern::Container, sheet),
        (.., None) => {
            let statement = sheet.add(at, Concern::Container, key(Part::Variable(name)));
            statement.said(format!("environment: {name}")).note("its value is not in the files");
        }
    }
}

/// Limits, restarts and logs; with `rights`, also what the container may do: hacc gives keepalived what it needs.
fn running(service: &Service, rights: bool, sheet: &mut Sheet) {
    if rights {
        if let Some(flag) = service.privileged.as_ref().filter(|flag| flag.value != Some(false)) {
            sheet.add(flag.span, Concern::Container, "privileged".to_owned()).said("privileged");
        }
        service.cap_add.iter().for_each(|text| plain(text, "cap_add", Concern::Container, sheet));
    }
    service.cap_drop.iter().for_each(|text| plain(text, "cap_drop", Concern::Access, sheet));
    service.restart.iter().for_each(|text| plain(text, "restart", Concern::Setting, sheet));
    if let Some(time) = &service.stop_grace_period {
        sheet.add(time.span, Concern::Setting, format!("grace {:?}", time.value)).said("stop_grace_period");
    }
    for limit in &service.ulimits {
        let (name, most) =
            (limit.name.written(), [&limit.soft, &limit.hard].map(|of| of.as_ref().and_then(|of| of.value)));
        let statement = sheet.add(limit.name.span, Concern::Setting, format!("ulimit {name} {most:?}"));
        statement.said(format!("ulimits: {name}"));
    }
    for Limits { memory, memory_and_swap, memory_reservation, cpus } in
        [&service.limits].into_iter().chain(service.deploy.as_ref().map(|deploy| &deploy.limits))
    {
        for (word, size) in [("memory", memory), ("swap", memory_and_swap), ("reserved memory", memory_reservation)] {
            if let Some(size) = size {
                sheet
                    .add(size.span, Concern::Setting, format!("{word} {:?}", size.value))
                    .said(format!("{word}: {}", size.written()));
            }
        }
        if let Some(cpus) = cpus {
            sheet.add(cpus.span, Concern::Setting, format!("cpus {:?}", cpus.value)).said("cpus");
        }
    }
    if let Some(deploy) = &service.deploy {
        if let Some(replicas) = deploy.replicas.as_ref().filter(|replicas| replicas.value != Some(1)) {
            let count = Part::Replicas(replicas.value.unwrap_or(0) as usize);
            sheet.add(replicas.span, Concern::Traffic, key(count)).said(format!("replicas: {}", replicas.written()));
        }
        deploy
            .mode
            .iter()
            .filter(|mode| mode.masked() != "replicated")
            .for_each(|text| plain(text, "mode", Concern::Traffic, sheet));
        deploy.constraints.iter().for_each(|text| plain(text, "constraints", Concern::Setting, sheet));
        deploy.labels.iter().for_each(|of| pair(of, "labels", Concern::Setting, sheet));
        if let Some(condition) = &deploy.restart_condition {
            let word = if condition.masked() == "any" { "always" } else { condition.masked() };
            sheet.add(condition.span, Concern::Setting, format!("restart {word}")).said("restart_policy");
        }
    }
    // hacc writes logs to files of Docker, as these drivers do.
    let drivers = service.logging.iter().filter_map(|logging| logging.driver.as_ref());
    drivers
        .filter(|driver| !among("json-file local", driver.masked()))
        .for_each(|text| plain(text, "logging", Concern::Setting, sheet));
}
