//! One broker, as its files and its service describe it.

use camino::Utf8Path;

use super::image::Image;
use super::project::looks_outward;
use crate::adopt::compose::{Service, Text};
use crate::adopt::dockerfile;
use crate::adopt::folder::{File, Folder, Tree};
use crate::adopt::machines::Machines;
use crate::adopt::rabbitmq::Parsed;
use crate::adopt::rabbitmq::adapter::DEFINITIONS;
use crate::adopt::rabbitmq::env::Env;
use crate::source::{Span, Spanned};
use crate::system::{Fact, Known, Origin, Value};

use super::lines::{self, Line};
use crate::adopt::claims::units::release;
use crate::values::Version;

/// The folder with RabbitMQ's configuration.
const CONFIGURATION: &str = "/etc/rabbitmq";

/// Variables that name other files for the configuration, or change it.
const MOVES: [&str; 6] = [
    "RABBITMQ_ADVANCED_CONFIG_FILE",
    "RABBITMQ_CONFIG_FILE",
    "RABBITMQ_CONFIG_FILES",
    "RABBITMQ_CONF_ENV_FILE",
    "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS",
    "RABBITMQ_SERVER_START_ARGS",
];

/// The settings that load definitions.
pub(super) const LOADS: [&str; 3] = ["load_definitions", "definitions.local.path", "management.load_definitions"];

/// A file of a broker, and its path there.
pub(super) type Used<'f> = (&'f File, Option<&'f Utf8Path>);

/// A broker.
pub(super) struct Broker<'f> {
    /// Its number among the members.
    pub member: usize,
    /// Where its name is.
    span: Span,
    /// The name of its machine, without a number that tells it from others of this name.
    pub machine: &'f str,
    /// The row of its machine.
    pub row: usize,
    /// Whether it is the only broker of its project, or no container.
    pub is_alone: bool,
    /// The project and the service, if it is a container.
    pub service: Option<(usize, &'f Service)>,
    /// The variables that its Dockerfile sets.
    pub built_in: &'f [dockerfile::Pair],
    /// Its image.
    pub image: Option<Image<'f>>,
    /// Its release.
    pub release: Fact<Version>,
    /// Its files.
    pub files: Vec<Used<'f>>,
    /// The name of its node.
    pub node: Fact<String>,
    /// Its keys of rabbitmq.conf.
    pub lines: Vec<Line>,
    /// Which parts of its configuration are complete.
    pub known: Known,
}

impl<'f> Broker<'f> {
    pub fn of(folder: &'f Folder, machines: &'f Machines, number: usize, is_alone: bool) -> Self {
        let member = &machines.members[number];
        let files: Vec<Used<'f>> =
            member.files.iter().map(|used| (&folder.files[used.file], used.at.as_deref())).collect();
        let service = member
            .service
            .and_then(|(project, service)| Some((project, folder.projects.get(project)?.model.services.get(service)?)));
        let mut broker = Self {
            member: number,
            machine: machines.machines[member.machine].name.value.split(" (").next().unwrap_or_default(),
            row: machines.machines[member.machine].row,
            is_alone,
            built_in: &member.variables,
            span: member.name.span,
            service,
            image: service.and_then(|(_, service)| Image::of(service)),
            release: release(member, service.map(|(_, service)| service)).version,
            node: Fact::absent(),
            lines: files.iter().flat_map(|(file, _)| lines::of(file)).collect(),
            files,
            known: Known { settings: false, plugins: false, first_user: false },
        };
        let variables = broker.lines_of_variables();
        broker.lines.extend(variables);
        broker.node = broker.node_name();
        broker.known = Known {
            settings: broker.knows_settings(),
            plugins: broker.knows_plugins(),
            first_user: broker.line("default_user").is_none_or(|line| !line.is_open),
        };
        broker
    }

    /// A variable of its container. `None`: not set.
    pub fn variable(&self, name: &str) -> Option<&'f Text> {
        let (_, service) = self.service?;
        let pair = service.environment.iter().rfind(|pair| pair.name.known() == Some(name))?;
        pair.value.as_ref()
    }

    /// `rabbitmq-env.conf`.
    fn environment(&self) -> Option<&'f Env> {
        self.files.iter().find_map(|(file, _)| match file.tree.get() {
            Some(Parsed::Env(env)) => Some(env),
            _ => None,
        })
    }

    /// The key of rabbitmq.conf that counts.
    pub fn line(&self, key: &str) -> Option<&Line> {
        self.lines.iter().rfind(|line| line.key.value == key)
    }

    /// Host names by which others may mean it, whatever its node is called.
    pub fn aliases(&self) -> impl Iterator<Item = &str> {
        let service = self.service.map(|(_, service)| service);
        let container = service.and_then(|service| service.container_name.as_ref()?.known());
        let networks = service.into_iter().flat_map(|service| &service.networks);
        let aliases = networks.flat_map(|network| &network.aliases).filter_map(Text::known);
        let service = service.map(|service| service.name.written());
        let machine = service.is_none().then_some(self.machine);
        service.into_iter().chain(container).chain(machine).chain(aliases)
    }

    /// Whether brokers of other machines can be members of its cluster.
    pub fn is_outward(&self) -> bool {
        self.is_alone || self.service.is_some_and(|(_, service)| looks_outward(service))
    }

    /// Whether its node has the name of its machine, which no file tells.
    pub fn is_unnamed(&self) -> bool {
        match self.service {
            Some((_, service)) => self.node.known().is_none() && (uses_host(service) || service.hostname.is_some()),
            None => !self.node.is_written() || self.node.known().is_none(),
        }
    }

    fn node_name(&self) -> Fact<String> {
        let written =
            self.variable("RABBITMQ_NODENAME").map(|text| (text.masked().to_owned(), text.is_unresolved(), text.span));
        let written = written.or_else(|| {
            let variable = self.environment()?.get("NODENAME")?;
            let value = variable.value();
            Some((value.value.into_owned(), variable.expands(), value.span))
        });
        let Some((name, open, span)) = written else {
            return self.host_node("rabbit");
        };
        // `rabbit`, or `rabbit@$(hostname -s)`: the host's own name.
        let (before, host) = name.split_once('@').unwrap_or((&name, ""));
        let own = host.is_empty() || open && host.to_ascii_lowercase().contains("hostname");
        if own && !before.contains('$') {
            return self.host_node(before);
        }
        let value = if open { Value::unresolved(name) } else { Value::Known(name) };
        Fact { value, origin: Origin::Written(span) }
    }

    /// The name of a node with its host's name.
    fn host_node(&self, before: &str) -> Fact<String> {
        let Fact { value, origin } = self.host();
        let value = match value {
            Value::Known(host) => Value::Known(format!("{before}@{host}")),
            other => other,
        };
        Fact { value, origin }
    }

    /// The host name as it is in the name of the node.
    fn host(&self) -> Fact<String> {
        let long = self.variable("RABBITMQ_USE_LONGNAME").is_some_and(|text| text.known() == Some("true"))
            || self.environment().is_some_and(|env| env.get("USE_LONGNAME").is_some());
        let short = |name: &str| if long { name } else { name.split('.').next().unwrap_or(name) }.to_owned();
        if let Some((_, service)) = self.service {
            return match &service.hostname {
                Some(name) => match name.known() {
                    Some(known) => Fact::written(short(known), name.span),
                    None => Fact { value: Value::unresolved(name.written()), origin: Origin::Written(name.span) },
                },
                None => Fact { value: Value::unresolved("hostname"), origin: Origin::Written(service.name.span) },
            };
        }
        let written = self.files.iter().find_map(|(file, _)| match &file.tree {
            Tree::Hostname(hostname) => hostname.name(),
            _ => None,
        });
        let guess = || Fact {
            value: Value::Known(short(self.machine)),
            origin: Origin::Inferred { from: self.span, certain: false },
        };
        written.map_or_else(guess, |name| Fact::written(short(name.value), name.span))
    }

    /// Variables of the official image that stand for keys of rabbitmq.conf.
    fn lines_of_variables(&self) -> Vec<Line> {
        const KEYS: [(&str, &str); 3] = [
            ("RABBITMQ_DEFAULT_USER", "default_user"),
            ("RABBITMQ_DEFAULT_PASS", "default_pass"),
            ("RABBITMQ_DEFAULT_VHOST", "default_vhost"),
        ];
        let line = |(variable, key): (&str, &str)| {
            let text = self.variable(variable)?;
            Some(Line {
                key: Spanned::new(key.to_owned(), text.span),
                value: Spanned::new(text.masked().to_owned(), text.span),
                is_open: text.is_unresolved(),
                is_variable: true,
            })
        };
        KEYS.into_iter().filter_map(line).collect()
    }

    fn knows_settings(&self) -> bool {
        let whole = self.files.iter().all(|(file, _)| match file.tree.get() {
            Some(Parsed::Conf(conf)) => conf.is_complete() && conf.includes().len() == 0,
            Some(Parsed::Terms(terms)) => terms.is_complete(),
            Some(Parsed::Env(env)) => MOVES.iter().all(|name| env.get(name).is_none()),
            _ => true,
        });
        let whole = whole && self.lines.iter().all(|line| line.is_variable || !line.is_open);
        let Some((_, service)) = self.service else {
            return whole
                && self
                    .files
                    .iter()
                    .any(|(file, _)| matches!(file.tree.get(), Some(Parsed::Conf(_) | Parsed::Terms(_))));
        };
        whole
            && self.image.is_some_and(|image| image.is_official())
            && service.command.is_none()
            && service.entrypoint.is_none()
            && MOVES.iter().all(|name| self.variable(name).is_none_or(|path| self.has_main(name, path)))
            && self.has_all(service, CONFIGURATION)
    }

    /// Whether a variable names the main file, and the folder has it: `/config/rabbitmq` means `/config/rabbitmq.conf`.
    fn has_main(&self, variable: &str, path: &Text) -> bool {
        let named =
            |at: &Utf8Path| path.known().is_some_and(|path| at == path || at == format!("{path}.conf").as_str());
        let is_main = |file: &File| matches!(file.tree.get(), Some(Parsed::Conf(_)));
        variable == "RABBITMQ_CONFIG_FILE" && self.files.iter().any(|(file, at)| is_main(file) && at.is_some_and(named))
    }

    fn knows_plugins(&self) -> bool {
        let file = self.files.iter().any(
            |(file, _)| matches!(file.tree.get(), Some(Parsed::Plugins(plugins)) if plugins.terms().is_complete()),
        );
        let Some((_, service)) = self.service else { return file };
        let as_image = || {
            self.image.is_some_and(|image| image.is_official())
                && service.command.is_none()
                && service.entrypoint.is_none()
                && self.variable("RABBITMQ_ENABLED_PLUGINS_FILE").is_none()
                && self.has_all(service, "/etc/rabbitmq/enabled_plugins")
        };
        file || as_image()
    }

    /// Whether everything that is mounted at or below a path, or around it, is in the folder.
    fn has_all(&self, service: &Service, path: &str) -> bool {
        let path = Utf8Path::new(path);
        let has = |target: &Utf8Path| {
            let concerns = target.starts_with(path) || path.starts_with(target) && target != "/";
            !concerns || self.files.iter().any(|(_, at)| at.is_some_and(|at| at.starts_with(target)))
        };
        let mounts = service.volumes.iter().map(|mount| &mount.target);
        let files = service.configs.iter().chain(&service.secrets).filter_map(|file| file.target.as_ref());
        mounts.chain(files).all(|target| target.known().is_some_and(|target| has(Utf8Path::new(target))))
    }

    /// Its definitions, each with its path. A file in another folder is there for something else, such as an import by hand.
    pub fn definitions(&self) -> impl Iterator<Item = Used<'f>> {
        let own = |at: &Utf8Path| at.starts_with(CONFIGURATION) || self.lines.iter().any(|line| names(line, at));
        let files = self.files.iter().copied().filter(|(file, _)| file.kind == DEFINITIONS);
        files.filter(move |(_, at)| at.is_none_or(own))
    }

    /// Its plugins, as far as they are known.
    pub fn plugins(&self) -> Vec<Spanned<String>> {
        let lists = self.files.iter().filter_map(|(file, _)| match file.tree.get() {
            Some(Parsed::Plugins(plugins)) => Some(plugins),
            _ => None,
        });
        let mut lists = lists.peekable();
        if lists.peek().is_some() {
            return lists.flat_map(|list| list.names().map(|name| name.map(str::to_owned))).collect();
        }
        let Some(image) = self.image.filter(Image::is_official) else { return Vec::new() };
        let name = |name: &str| Spanned::new(name.to_owned(), image.span());
        let metrics = self.release.known().is_none_or(|version| version.at_least(3, 8, 0));
        let management = image.has_management().then(|| name("rabbitmq_management"));
        management.into_iter().chain(metrics.then(|| name("rabbitmq_prometheus"))).collect()
    }
}

/// Whether a setting loads definitions from this file, or from its folder.
fn names(line: &Line, at: &Utf8Path) -> bool {
    LOADS.contains(&line.key.value.as_str()) && at.starts_with(&line.value.value)
}

/// Whether a container has the name and the ports of its host.
pub(super) fn uses_host(service: &Service) -> bool {
    service.network_mode.as_ref().is_some_and(|mode| mode.known() == Some("host"))
}
