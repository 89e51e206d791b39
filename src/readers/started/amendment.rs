//! Commands that start a project otherwise than its files say: `up -d mq1 lb`, `up --scale worker=4`, `up "$@"`.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use camino::{Utf8Path, Utf8PathBuf};

use super::MAX_COMPARED;
use super::commands::Verb;
use super::uses::Use;
use crate::readers::among;
use crate::readers::compose::{Project, Service, Text};

/// The options of `up` that take one value.
const WITH_VALUE: &str = "--attach --exit-code-from --no-attach --pull --timeout --wait-timeout -t";

/// Words that show that a sentence goes on after a command.
const PROSE: &str = "a again all and as at first for from if in is now of on or that the then to which will with";

/// What a command does beyond its files.
#[derive(Clone, Copy, Debug)]
pub enum Effect {
    /// `scale`, or `up --scale`.
    Scales,
    /// `service update` after `stack deploy`.
    ChangesStack,
    /// `up mq1 lb`.
    SomeServices,
    /// `run web`, whose container gets neither the ports nor the restart policy of its service.
    OneOff,
    /// `up "$@"`.
    UnknownArgument,
    /// `-f` with a file that is not there.
    UnreadFile,
    /// `-f` with more or fewer files than hacc has merged.
    OtherFiles,
    /// `REPLICAS=1 docker compose up`.
    SetsVariable,
    /// `cp other.cfg haproxy.cfg` or `docker update` in the same script.
    ChangesProject,
    /// `stop db`.
    Stops,
    /// `up --abort-on-container-exit`.
    Aborts,
    /// `create` or `up --no-start`, without a `start`.
    OnlyCreates,
    /// A program, a task of Ansible with a condition, or a command in an unknown folder.
    Unfollowed,
}

impl fmt::Display for Effect {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Scales => "scales a service",
            Self::ChangesStack => "starts a stack that another command changes",
            Self::SomeServices => "starts only some services",
            Self::OneOff => "starts a one-off container",
            Self::UnknownArgument => "has an argument that hacc cannot expand",
            Self::UnreadFile => "names a Compose file that hacc has not read",
            Self::OtherFiles => "starts another set of Compose files",
            Self::SetsVariable => "can set a variable of the Compose files",
            Self::ChangesProject => "is in a script that changes files or containers of the project",
            Self::Stops => "stops a service",
            Self::Aborts => "stops all containers when one ends",
            Self::OnlyCreates => "only creates containers",
            Self::Unfollowed => "may start services in a way that hacc cannot read",
        })
    }
}

/// How a command changes a project. hacc does not follow that.
#[derive(Clone, Debug)]
pub struct Amendment {
    /// The file with the command.
    pub source: Utf8PathBuf,
    /// The line of the command.
    pub line: usize,
    /// What the command does.
    pub effect: Effect,
    /// The services that no command starts.
    pub unstarted: BTreeSet<String>,
    /// For each command, the services that it does not start.
    pub(super) left_out: Vec<BTreeSet<String>>,
    /// Whether no command shows what is started.
    pub is_uncertain: bool,
}

impl Amendment {
    /// One that shows nothing about which services start.
    pub(super) fn at(source: &Utf8Path, line: usize, effect: Effect) -> Self {
        let (unstarted, left_out) = (BTreeSet::new(), vec![BTreeSet::new()]);
        Self { source: source.to_owned(), line, effect, unstarted, left_out, is_uncertain: false }
    }

    /// What the commands for the files `own` change: first what all their starts do, and then what each one of a script does.
    ///
    /// A start of all services shows that they are used. It completes another start only if it `is_sure` to run with it.
    /// `loose`: see [`Uses::loose`](super::uses::Uses::loose). `differs`: what a start of all services changes in their files.
    /// `is_trial`: whether a command has an overlay for development or tests.
    pub(super) fn all(
        (uses, loose): (&[&Use<'_>], &[&(Use<'_>, bool)]),
        own: &[usize],
        alone: &BTreeMap<usize, &Project>,
        differs: &dyn Fn(&Use<'_>) -> Option<Effect>,
        [is_trial, is_sure]: [&dyn Fn(&Use<'_>) -> bool; 2],
    ) -> Vec<Self> {
        let scalings: Vec<&Use<'_>> = uses.iter().copied().filter(|used| used.scales()).take(MAX_COMPARED).collect();
        let mut starts: Vec<&Use<'_>> = uses.iter().copied().filter(|used| used.may_start()).collect();
        if starts.is_empty() {
            starts = if scalings.is_empty() { without_up(uses, own) } else { scalings.clone() };
        } else if starts.iter().any(|used| used.has_all(own)) {
            starts.retain(|used| used.has_all(own));
        }
        let is_held = !uses.iter().any(|used| used.is("start"));
        let by = |start: &Use<'_>| {
            let other = if is_held && start.is("create") { Some(Effect::OnlyCreates) } else { differs(start) };
            Self::by(start, &scalings, &services(own.iter().chain(&start.files), alone), other)
        };
        let own_services = services(own.iter(), alone);
        let by_loose = |(start, is_sure): &(Use<'_>, bool)| {
            let one = Self::by(start, &[], &own_services, start.command.is_opaque.then_some(Effect::Unfollowed))?;
            Some(Self { is_uncertain: *is_sure, ..Self::at(&one.source, one.line, Effect::Unfollowed) })
        };
        let common = if starts.is_empty() {
            let each = loose.iter().map(|of| (by_loose(of), of.1)).filter(|(one, is_sure)| *is_sure || one.is_some());
            let each: Option<Vec<Self>> = each.map(|(one, _)| one).collect();
            each.into_iter().flatten().min_by_key(|one| !one.is_uncertain)
        } else {
            starts.into_iter().map(by).collect::<Option<_>>().and_then(Self::common)
        };
        let of_scripts: Vec<&Use<'_>> = uses.iter().copied().filter(|used| !used.command.is_manual).collect();
        let picked = without_up(&of_scripts, own).into_iter().filter(|used| used.is("start"));
        let scripted = of_scripts.iter().copied().filter(|used| used.may_leave_containers()).chain(picked);
        let scripted: Vec<_> = scripted.filter(|used| !is_trial(used)).map(|used| (used, by(used))).collect();
        let whole = scripted.iter().filter(|(used, one)| one.is_none() && used.is("up") && is_sure(used));
        let whole: BTreeMap<_, _> =
            whole.map(|(used, _)| ((&used.command.source, &used.command.folder, &used.files), used.line)).collect();
        // Galera's first member starts before the others.
        let is_stage = |used: &Use<'_>, one: &Self| {
            let line = whole.get(&(&used.command.source, &used.command.folder, &used.files));
            matches!(one.effect, Effect::SomeServices) && used.is_detached() && line.is_some_and(|of| *of != used.line)
        };
        let scripted = scripted.iter().filter_map(|(used, one)| one.clone().filter(|one| !is_stage(used, one)));
        let loose = loose.iter().filter(|(used, _)| !used.command.is_manual);
        let each = scripted.chain(loose.filter_map(|of| by_loose(of)));
        common.into_iter().chain(each.map(|one| Self::at(&one.source, one.line, one.effect))).collect()
    }

    /// What these starts have in common.
    fn common(mut each: Vec<Self>) -> Option<Self> {
        // Of a certain start, hacc knows more.
        each.sort_by_key(|one| one.is_uncertain);
        each.into_iter().reduce(|mut first, next| {
            if first.is_uncertain == next.is_uncertain {
                first.unstarted.retain(|name| next.unstarted.contains(name));
                first.left_out.extend(next.left_out);
            }
            first
        })
    }

    /// `other`: its effect if its arguments have none.
    fn by(start: &Use<'_>, scalings: &[&Use<'_>], services: &[&Service], other: Option<Effect>) -> Option<Self> {
        let command = start.command;
        // The name of a stack is often a variable.
        let is_stack = command.verb == Verb::Deploy;
        let unstarted = unstarted(&command.arguments, services).filter(|_| is_stack || !command.has_more);
        // An `up --scale` in another file is another way to start.
        let later = scalings.iter().copied().find(|other| {
            if other.command.source == command.source { other.line >= start.line } else { !other.starts() }
        });
        let scaling = if start.scales() { Some(start) } else { later };
        let aborts = |word: &String| word.starts_with("--abort-on-") || word == "--exit-code-from";
        let effect = match &unstarted {
            _ if scaling.is_some() => Effect::Scales,
            _ if is_stack && command.amends => Effect::ChangesStack,
            None => Effect::UnknownArgument,
            Some(names) if !names.is_empty() => Effect::SomeServices,
            _ if start.is("run") => Effect::OneOff,
            _ if command.arguments.iter().any(aborts) => Effect::Aborts,
            _ if start.is_whole => other?,
            _ => Effect::UnreadFile,
        };
        let (source, line) = scaling.map_or((&command.source, start.line), |used| (&used.command.source, used.line));
        let is_uncertain = unstarted.is_none() || !start.is_whole || matches!(other, Some(Effect::OnlyCreates));
        let unstarted = unstarted.unwrap_or_default();
        Some(Self { source: source.clone(), line, effect, left_out: vec![unstarted.clone()], unstarted, is_uncertain })
    }

    /// Whether a list of the files from the user answers it.
    pub(super) fn is_question(&self) -> bool {
        matches!(self.effect, Effect::UnknownArgument | Effect::UnreadFile | Effect::OtherFiles)
    }

    /// Whether its commands name the services that they start, or can do so.
    pub(in crate::readers) fn picks_services(&self) -> bool {
        matches!(self.effect, Effect::SomeServices | Effect::UnknownArgument)
    }
}

impl fmt::Display for Amendment {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{} {}", self.source.as_str().escape_debug(), self.line, self.effect)
    }
}

fn services<'n, 'p>(files: impl Iterator<Item = &'n usize>, alone: &BTreeMap<usize, &'p Project>) -> Vec<&'p Service> {
    files.filter_map(|n| alone.get(n).copied()).flat_map(|project| &project.services).collect()
}

/// The `run`, `create` and `start` that decide which services of the files `own` start.
fn without_up<'u, 'c>(uses: &[&'u Use<'c>], own: &[usize]) -> Vec<&'u Use<'c>> {
    let mut all: Vec<_> = uses.iter().copied().filter(|used| used.files == own).collect();
    // A `start` without a `create` follows an `up` by hand. One without names starts what was created.
    let is_created = all.iter().any(|used| used.is("create"));
    let is_bare = |used: &Use<'_>| used.command.arguments.iter().skip(1).all(|word| word.starts_with('-'));
    let picks = all.iter().filter(|used| used.is("start")).map(|used| !is_bare(used)).min() == Some(true);
    all.retain(|used| used.is("run") || (is_created && used.is(if picks { "start" } else { "create" })));
    all
}

/// The services that a plain `up` starts, and one with these arguments may not. `None`: an argument is unknown.
fn unstarted(arguments: &[String], services: &[&Service]) -> Option<BTreeSet<String>> {
    // A shell expands `mq{1,2}`, systemd `%i`, PowerShell `@names`, and `^` continues a line on Windows.
    let is_unknown = |word: &str| word.contains(['*', '{', '%', '^']) || word.starts_with('@');
    let mut needs: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for service in services {
        needs.entry(service.name.written()).or_default().extend(needed(service));
    }
    let (mut named, mut stopped): (Vec<&str>, Vec<&str>) = (Vec::new(), Vec::new());
    let mut words: Vec<&str> = arguments.iter().skip(1).map(String::as_str).collect();
    if arguments.first().is_some_and(|verb| verb == "run") {
        // It has one service, between its options and its command.
        let service = words.iter().find(|word| needs.contains_key(**word));
        words = service.or_else(|| words.iter().find(|word| is_unknown(word))).into_iter().copied().collect();
    }
    let mut words = words.into_iter();
    while let Some(word) = words.next() {
        if word == "--scale" {
            let (name, count) = (words.next().filter(|name| !is_unknown(name))?, words.next());
            stopped.extend(count.is_some_and(|count| count == "0" || is_unknown(count)).then_some(name));
        } else if among(WITH_VALUE, word) {
            words.next();
        } else if needs.contains_key(word) {
            named.push(word);
        } else if !word.starts_with('-') && !among("false true", word) {
            // Compose refuses a name that it does not know. Jinja joins lists with `+`.
            let rest = words.as_slice();
            let is_last = rest.is_empty() && word.starts_with(char::is_alphabetic) && arguments.len() > 2;
            let is_name = is_last || rest.iter().any(|next| needs.contains_key(*next) || *next == "*");
            let is_prose = among(PROSE, word) || rest.iter().any(|next| among(PROSE, next));
            if is_unknown(word) || word == "+" || (is_name && !is_prose) {
                return None;
            }
            break;
        }
    }
    let follows = !arguments.iter().any(|word| word == "--no-deps");
    let mut started: BTreeSet<&str> = BTreeSet::new();
    while let Some(name) = named.pop() {
        if started.insert(name) && follows {
            named.extend(needs.get(name).into_iter().flatten().copied());
        }
    }
    let names = services.iter().filter(|service| service.profiles.is_empty()).map(|service| service.name.written());
    let left = names.filter(|name| stopped.contains(name) || !(started.is_empty() || started.contains(name)));
    Some(left.map(str::to_owned).collect())
}

/// The services that Compose starts with this one.
fn needed(service: &Service) -> impl Iterator<Item = &str> {
    let others = service.links.iter().chain(&service.volumes_from).chain(&service.network_mode).map(Text::masked);
    let others = others.filter_map(|text| text.trim_start_matches("service:").split(':').next());
    service.depends_on.iter().map(|on| on.service.written()).chain(others)
}
