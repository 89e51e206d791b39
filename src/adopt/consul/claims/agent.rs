//! What one agent is configured with: its files, and its command line, which wins.

use std::borrow::Cow;

use crate::adopt::compose::{Service, Text};
use crate::adopt::consul::adapter::CONFIG;
use crate::adopt::folder::{Folder, Tree};
use crate::adopt::json::{self, Value as Json};
use crate::adopt::machines::Member;
use crate::source::{SourceMap, Span};
use crate::system::{Fact, Origin, Value};

/// Options of `consul agent` without a value.
#[rustfmt::skip]
const FLAGS: [&str; 13] = [
    "bootstrap", "dev", "disable-host-node-id", "disable-keyring-file", "enable-local-script-checks",
    "enable-script-checks", "non-voting-server", "read-replica", "rejoin", "server", "syslog", "ui", "help",
];

/// Options that have another name than the key of the files.
const OPTIONS: [(&str, &str); 4] =
    [("advertise_addr", "advertise"), ("bind_addr", "bind"), ("client_addr", "client"), ("node_name", "node")];

/// The variable from which the official image writes a file of its own, `local.json`.
const LOCAL: &str = "CONSUL_LOCAL_CONFIG";

/// The configuration of an agent.
pub(super) struct Agent<'f> {
    files: Vec<Json<'f>>,
    local: Option<Local>,
    options: Vec<Argument<'f>>,
    /// Whether there may be settings that hacc does not see.
    open: bool,
    /// Whether the image chooses the command: `agent -dev -client 0.0.0.0`.
    as_image: bool,
}

/// The value of [`LOCAL`].
struct Local {
    tree: json::Tree,
    span: Span,
}

/// An option of the command line.
struct Argument<'f> {
    name: &'f str,
    value: Option<&'f str>,
    /// Whether variables of Compose that are not known are part of it.
    unresolved: bool,
    span: Span,
}

impl<'f> Agent<'f> {
    /// The agent of a member; `None` if neither a file nor a command line configures it.
    pub(super) fn of(folder: &'f Folder, member: &'f Member) -> Option<Self> {
        let files = member.files.iter().map(|used| &folder.files[used.file]).filter(|file| file.kind == CONFIG);
        let files = files.filter_map(|file| if let Tree::Json(tree) = &file.tree { Some(tree.root()) } else { None });
        let files: Vec<Json<'f>> = files.collect();
        let mut agent = Self { files, local: None, options: Vec::new(), open: false, as_image: false };
        if let Some((project, service)) = member.service {
            let service = &folder.projects[project].model.services[service];
            agent.local = Local::of(service);
            let chosen = |name: &str| {
                matches!(name, "CONSUL_BIND_INTERFACE" | "CONSUL_CLIENT_INTERFACE")
                    || (name == LOCAL && agent.local.is_none())
            };
            agent.open = service.environment.iter().any(|pair| chosen(pair.name.masked()));
            agent.as_image = service.command.is_none();
            let words = service.command.iter().flat_map(|command| &command.words);
            let mut words = words.skip_while(|word| word.masked() != "agent");
            if words.next().is_some() {
                agent.options = arguments(words);
            }
        }
        (!agent.files.is_empty() || agent.local.is_some() || !agent.options.is_empty()).then_some(agent)
    }

    /// Whether it is a server of a cluster.
    #[allow(clippy::redundant_closure_for_method_calls)] // the method is bound to one lifetime
    pub(super) fn is_server(&self) -> bool {
        let set = |name: &str| self.option(name).is_some_and(|option| option.value != Some("false"));
        let file = || self.value(&["server"], |value| value.as_bool()).is_some_and(|(server, _)| server == Some(true));
        !set("dev") && (set("server") || file())
    }

    /// A text, under its key in the files.
    pub(super) fn text(&self, key: &'static str) -> Option<Fact<String>> {
        if let Some(option) = self.option(name(key).as_str()) {
            return Some(option.fact(|text| Some(text.to_owned())));
        }
        let (text, span) = self.value(&[key], |value| value.text().to_owned())?;
        Some(Fact::written(text, span))
    }

    /// The last value under these keys, the outermost first, and its place. `local.json` comes after most names of files.
    fn value<T>(&self, keys: &[&str], read: impl Fn(Json<'_>) -> T) -> Option<(T, Span)> {
        if let Some(local) = &self.local
            && let Some(value) = local.tree.at(keys)
        {
            return Some((read(value), local.span));
        }
        let inside = |file: &Json<'f>| keys.iter().try_fold(*file, |value, key| value.get(key));
        self.files.iter().rev().find_map(inside).map(|value| (read(value), value.span()))
    }

    /// A whole number, under its key in the files.
    pub(super) fn number(&self, key: &'static str) -> Option<Fact<i64>> {
        if let Some(option) = self.option(name(key).as_str()) {
            return Some(option.fact(|text| text.parse().ok()));
        }
        self.value(&[key], integer).map(|(number, span)| Fact { value: number, origin: Origin::Written(span) })
    }

    /// A port, under its key in `ports`.
    pub(super) fn port(&self, key: &str, option: &str) -> Option<Fact<i64>> {
        if let Some(option) = self.option(option) {
            return Some(option.fact(|text| text.parse().ok()));
        }
        let number = self.value(&["ports", key], integer);
        number.map(|(number, span)| Fact { value: number, origin: Origin::Written(span) })
    }

    /// The address of one port for clients, under its key in `addresses`. It wins over `client_addr`.
    pub(super) fn address(&self, key: &str) -> Option<Fact<String>> {
        let (text, span) = self.value(&["addresses", key], |value| value.text().to_owned())?;
        Some(Fact::written(text, span))
    }

    /// Whether ports for clients have Consul's own address if none is written.
    pub(super) const fn knows_client(&self) -> bool {
        !self.open && !self.as_image
    }

    /// The addresses that it joins on its own network.
    pub(super) fn joins(&self) -> Vec<Cow<'f, str>> {
        let keys = ["retry_join", "start_join"];
        let files = self.files.iter().flat_map(|file| keys.iter().flat_map(|key| file.each(key)));
        let options = self.options.iter().filter(|option| matches!(option.name, "retry-join" | "join"));
        let options = options.filter(|option| !option.unresolved).filter_map(|option| option.value);
        let local = self.local.iter().flat_map(|local| keys.iter().flat_map(|key| local.tree.root().each(key)));
        let local = local.filter_map(|value| Some(Cow::Owned(value.as_str()?.to_owned())));
        files.filter_map(json::Value::as_str).chain(options).map(Cow::Borrowed).chain(local).collect()
    }

    /// A setting that is not written: unknown if there may be other sources of settings.
    pub(super) fn absent(&self) -> Fact<String> {
        let fact = Fact::absent();
        if self.open { Fact { value: Value::unresolved(LOCAL), ..fact } } else { fact }
    }

    fn option(&self, name: &str) -> Option<&Argument<'f>> {
        self.options.iter().rfind(|option| option.name == name)
    }
}

impl Local {
    /// `None` if it is not there, not known, or no JSON.
    fn of(service: &Service) -> Option<Self> {
        let value = service.environment.iter().rfind(|pair| pair.name.known() == Some(LOCAL))?.value.as_ref()?;
        let mut sources = SourceMap::new();
        let text = sources.add(LOCAL, value.known()?)?;
        let (tree, problems) = json::read(sources.get(text));
        problems.is_empty().then_some(Self { tree, span: value.span })
    }
}

impl Argument<'_> {
    fn fact<T>(&self, parse: impl FnOnce(&str) -> Option<T>) -> Fact<T> {
        let text = self.value.unwrap_or_default();
        let value = match parse(text) {
            _ if self.unresolved => Value::unresolved(text),
            Some(value) => Value::Known(value),
            None => Value::invalid(text),
        };
        Fact { value, origin: Origin::Written(self.span) }
    }
}

/// The option with the meaning of a key.
fn name(key: &str) -> String {
    OPTIONS
        .iter()
        .find(|(known, _)| *known == key)
        .map_or_else(|| key.replace('_', "-"), |(_, name)| (*name).to_owned())
}

fn integer(value: Json<'_>) -> Value<i64> {
    value.as_integer().map_or_else(|| Value::invalid(value.text()), Value::Known)
}

/// The options among the words after `agent`, as Go reads them: `-name=value`, `-name value`, `--name`.
fn arguments<'f>(mut words: impl Iterator<Item = &'f Text>) -> Vec<Argument<'f>> {
    let mut found = Vec::new();
    while let Some(word) = words.next() {
        let text = word.masked();
        let Some(option) = text.strip_prefix("--").or_else(|| text.strip_prefix('-')) else { break };
        let argument = match option.split_once('=') {
            Some((name, value)) => {
                Argument { name, value: Some(value), unresolved: word.known().is_none(), span: word.span }
            }
            None if FLAGS.contains(&option) => {
                Argument { name: option, value: None, unresolved: false, span: word.span }
            }
            None => {
                let Some(value) = words.next() else { break };
                Argument {
                    name: option,
                    value: Some(value.masked()),
                    unresolved: value.known().is_none(),
                    span: value.span,
                }
            }
        };
        found.push(argument);
    }
    found
}
